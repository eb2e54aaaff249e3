/** The servers that an HTTP client can meet, on the loopback address. Each stops with the test that started it. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect, createServer, Socket } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { createCertificate } from '@millrace/key-stores';
import { addressOf, addressText } from '@millrace/text/address';
import { onTestFinished, vi } from 'vitest';

// Containers often have no IPv6.
const hasIpv6 = Object.values(networkInterfaces()).some((addresses) => addresses.some(({ address }) => address === '::1'));
export const host = hasIpv6 ? '::1' : '127.0.0.1';

export const SHORT_TIMEOUT_MS = 50;
/** Far below every caller's default timeout. */
const PATIENCE_MS = 2000;

/** Returns the port. */
async function listen(server) {
  const sockets = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return server.address().port;
}

/** A CA, the settings of a client with one of its certificates, and services that require such a certificate. */
export function privateAuthority() {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-http-'));
  const validity = { validFromMs: Date.now() - 60_000, validForDays: 1 };
  const authority = createCertificate({ commonName: 'authority', issuer: null, ...validity });
  const server = createCertificate({ commonName: 'service', issuer: authority, hosts: [host], ...validity });
  const client = createCertificate({ commonName: 'client', issuer: authority, ...validity });
  writeFileSync(join(directory, 'ca.pem'), authority.cert);
  const tlsSettings = {
    'ssl.truststore.location': join(directory, 'ca.pem'),
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': client.key,
    'ssl.keystore.certificate.chain': client.cert,
  };
  async function startService() {
    const calls = [];
    const service = https.createServer({ ...server, ca: authority.cert, requestCert: true }, (incoming, response) => {
      calls.push(`${incoming.socket.getPeerCertificate().subject.CN} ${incoming.url.split('?')[0]}`);
      response.end('[]');
    });
    return { url: `https://${addressText({ host, port: await listen(service) })}`, calls };
  }
  return { directory, tlsSettings, startService, remove: () => rmSync(directory, { recursive: true }) };
}

export async function startProxy() {
  const tunnels = [];
  const proxy = http.createServer().on('connect', (incoming, socket) => {
    tunnels.push(incoming.url);
    const onward = connect(addressOf(incoming.url).port, host).on('error', () => socket.destroy());
    socket.on('close', () => onward.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(onward).pipe(socket);
  });
  const port = await listen(proxy);
  return { url: `http://${addressText({ host, port })}`, tunnels, settings: { 'proxy.host': host, 'proxy.port': String(port) } };
}

/** It accepts connections, and never responds. Returns its URL. */
export async function startSilentServer() {
  return `http://${addressText({ host, port: await listen(createServer()) })}`;
}

/** Its thread accepts nothing and its backlog is full, so Linux leaves further connections unanswered. Returns its URL. */
export async function startFullServer() {
  const program = `
    const { parentPort, workerData: { host, gate } } = require('node:worker_threads');
    const server = require('node:net').createServer().listen({ host, port: 0, backlog: 1 }, () => {
      parentPort.postMessage(server.address().port);
      Atomics.wait(gate, 0, 0);
    });`;
  const thread = new Worker(program, { eval: true, execArgv: [], workerData: { host, gate: new Int32Array(new SharedArrayBuffer(4)) } });
  const [port] = await once(thread, 'message');
  // Linux queues one connection more than the backlog.
  const queued = [connect(port, host), connect(port, host)];
  await Promise.all(queued.map((socket) => once(socket, 'connect')));
  onTestFinished(async () => {
    for (const socket of queued) socket.destroy();
    await thread.terminate();
  });
  return `http://${addressText({ host, port })}`;
}

/**
 * Whether the first connection of this process to `url` is closed before a much longer timer fires. Timers fire in the order of their
 * times, so a busy machine does not change the result.
 */
export async function givesUp(url, call) {
  const { connect: original } = Socket.prototype;
  const verdict = new Promise((resolve) => {
    const watch = (socket) => {
      const judge = () => resolve(socket.destroyed);
      let timer = setTimeout(() => setImmediate(judge), PATIENCE_MS);
      socket.once('connect', () => {
        clearTimeout(timer);
        timer = setTimeout(() => setImmediate(judge), PATIENCE_MS);
      });
      socket.once('close', judge);
    };
    const spy = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (...args) {
      const [options] = args.flat();
      if (String(options.port) === new URL(url).port) watch(this);
      return original.apply(this, args);
    });
    onTestFinished(() => spy.mockRestore());
  });
  await call();
  return verdict;
}
