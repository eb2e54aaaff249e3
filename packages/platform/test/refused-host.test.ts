import type { IncomingMessage } from 'node:http';
import { expect, test } from 'vitest';
import { refusedHost } from '../src/node/refused-host.js';

const browser = { 'user-agent': 'Mozilla/5.0' };
const requestOf = (headers: object, localAddress = '127.0.0.1') => ({ headers, socket: { localAddress } }) as IncomingMessage;

test.each([
  ['localhost:80', null],
  ['LOCALHOST', null],
  ['127.0.0.1:80', null],
  ['[::1]:80', null],
  ['own.example:80', null],
  ['page.example:80', 'page.example'],
  ['localhost.page.example', 'localhost.page.example'],
  ['127.0.0.1.page.example', '127.0.0.1.page.example'],
  [undefined, ''],
])('for the host %s, refuses %j', (host, refused) => {
  const allowedHosts = ['Own.example'];
  expect(refusedHost(requestOf({ host }), { allowedHosts })).toBe(refused);
  expect(refusedHost(requestOf({ host, ...browser }), { allowedHosts, listenerHost: '127.0.0.1' })).toBe(refused);
});

test.each([
  [browser, 'localhost', '::1', true],
  [browser, 'machine', '127.0.1.1', true],
  [{ origin: 'http://page.example' }, '127.0.0.1', '127.0.0.1', true],
  [{ 'user-agent': 'curl', 'accept-language': '' }, '127.0.0.1', '127.0.0.1', true],
  [{ 'user-agent': 'node', 'accept-language': '*', 'sec-fetch-mode': 'cors' }, '127.0.0.1', '127.0.0.1', false],
  [{}, '127.0.0.1', '127.0.0.1', false],
  [browser, 'page.example', '127.0.1.1', false],
  [browser, '0.0.0.0', '127.0.0.1', false],
  [browser, '::', '::ffff:127.0.0.1', false],
  [browser, '192.0.2.1', '192.0.2.1', false],
])('an API checks only browsers on a loopback listener: %j to %s at %s', (headers, listenerHost, localAddress, isRefused) => {
  const request = requestOf({ host: 'page.example', ...headers }, localAddress);
  expect(refusedHost(request, { allowedHosts: [], listenerHost })).toBe(isRefused ? 'page.example' : null);
});
