/** The HTTP client, and OAuth through it, against servers and a proxy on loopback. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { signedTokenValidator } from '@millrace/network-client/token-validator';
import { httpClient, nodePlatform, TLS_FAILED } from '@millrace/platform';
import { httpClient as browserHttpClient } from '@millrace/platform/browser';
import { httpAgents } from '@millrace/platform/http-agents';
import { exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { Certificates, hasOpenssl } from './certificates.js';

describe.skipIf(!hasOpenssl)('the HTTP client', () => {
  const servers = [];
  /** The targets of the requests that the proxy has passed on. */
  const proxied = [];
  /** The port of the server for each connection that was accepted. */
  const accepted = [];
  let certificates, tls, plain, secure, proxy, keys, aborting;

  function serve(request, response) {
    void respond(request, response);
  }

  async function respond(request, response) {
    const { pathname, searchParams } = new URL(request.url, 'http://localhost');
    const body = await text(request);
    if (pathname === '/silent') return;
    if (pathname === '/aborted') aborting.abort(new DOMException('too late', 'TimeoutError'));
    else if (pathname === '/stalled') response.write('x');
    else if (pathname === '/large') response.end('x'.repeat(200_000));
    else if (pathname === '/gzip') response.setHeader('content-encoding', 'gzip').end(gzipSync('x'.repeat(200_000)));
    else if (pathname === '/headers') response.end(JSON.stringify(request.headers));
    else if (pathname === '/keys') response.end(JSON.stringify(keys));
    else if (pathname === '/token') {
      const token = new UnsecuredJWT({ sub: 'shop' }).setIssuedAt().setExpirationTime('1h').encode();
      response.end(JSON.stringify({ access_token: token }));
    } else if (pathname === '/status') response.writeHead(Number(searchParams.get('is')), { location: searchParams.get('to') ?? '' }).end();
    else {
      const { authorization, 'content-type': type, 'proxy-authorization': leaked } = request.headers;
      response.end(JSON.stringify({ method: request.method, body, authorization, type, leaked }));
    }
  }

  async function listen(server) {
    servers.push(server.on('connection', ({ localPort }) => accepted.push(localPort)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server.address().port;
  }

  /** It connects to loopback, whatever host a request names. */
  function proxyServer() {
    const isKnown = (request) => request.headers['proxy-authorization'] === `Basic ${btoa('ada:p@ss')}`;
    const server = http.createServer((request, response) => {
      if (!isKnown(request)) {
        response.writeHead(407).end();
        return;
      }
      proxied.push(request.url);
      const { port, pathname, search } = new URL(request.url);
      const { 'proxy-authorization': _, ...headers } = request.headers;
      const onward = http.request({ host: '127.0.0.1', port, path: pathname + search, method: request.method, headers }, (incoming) => {
        response.writeHead(incoming.statusCode, incoming.headers);
        incoming.on('error', () => {}).pipe(response);
      });
      request.pipe(onward.on('error', () => response.destroy()));
    });
    return server.on('connect', (request, socket) => {
      socket.on('error', () => {});
      if (!isKnown(request)) {
        socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
        return;
      }
      proxied.push(request.url);
      const onward = connect(Number(request.url.split(':')[1]), '127.0.0.1').on('error', () => socket.destroy());
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      socket.pipe(onward).pipe(socket);
    });
  }

  beforeAll(async () => {
    certificates = new Certificates();
    const authority = certificates.make('authority');
    const pem = ({ key, certificate }) => ({ key: readFileSync(key, 'utf8'), cert: readFileSync(certificate, 'utf8') });
    const ca = pem(authority).cert;
    tls = { ca, ...pem(certificates.make('client', { issuer: authority })) };
    const own = pem(certificates.make('server', { issuer: authority, names: ['DNS:localhost'] }));
    plain = `http://127.0.0.1:${await listen(http.createServer(serve))}`;
    secure = `https://localhost:${await listen(https.createServer({ ...own, ca, requestCert: true }, serve))}`;
    proxy = `http://ada:p%40ss@127.0.0.1:${await listen(proxyServer())}`;
  });
  beforeEach(() => {
    proxied.length = 0;
    accepted.length = 0;
    for (const name of ['http_proxy', 'https_proxy', 'no_proxy', 'node_use_env_proxy']) {
      vi.stubEnv(name, undefined);
      vi.stubEnv(name.toUpperCase(), undefined);
    }
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    for (const server of servers) server.close().closeAllConnections();
    certificates.remove();
  });

  const routes = {
    'through fetch': () => ({ base: plain, options: {} }),
    'with a CA and a client certificate': () => ({ base: secure, options: { tls } }),
    'with a timeout': () => ({ base: plain, options: { readTimeoutMs: 60_000 } }),
    'without a check of the name': () => ({ base: secure, options: { tls: { ...tls, verifiesHostName: false } } }),
    'through a proxy': () => ({ base: plain, options: { proxy } }),
    'through a tunnel': () => ({ base: secure, options: { tls, proxy } }),
  };

  describe.each(Object.entries(routes))('%s', (_, route) => {
    const send = (path, request = {}, limits = {}) => httpClient({ ...route().options, ...limits }).fetch(route().base + path, request);
    const post = { method: 'POST', headers: { authorization: 'secret' }, body: new URLSearchParams({ a: 'ü' }) };
    const echo = { method: 'POST', authorization: 'secret', body: 'a=%C3%BC', type: 'application/x-www-form-urlencoded;charset=UTF-8' };

    test('returns responses of any status', async () => {
      expect(await (await send('/', post)).json()).toEqual(echo);
      expect(proxied).toHaveLength(route().options.proxy === undefined ? 0 : 1);
      for (const status of [204, 304, 401, 404, 503])
        for (const request of [{}, post]) expect((await send(`/status?is=${status}`, request)).status).toBe(status);
    });

    test("sends the headers of the runtime's fetch", async () => {
      const expected = await (await fetch(`${plain}/headers`, post)).json();
      // Over TLS, fetch offers more encodings.
      const own = { host: new URL(route().base).host, 'accept-encoding': expect.stringContaining('gzip, deflate') };
      expect(await (await send('/headers', post)).json()).toEqual({ ...expected, ...own });
      expect(await (await send('/headers', { headers: { 'User-Agent': 'shop' } })).json()).toMatchObject({ 'user-agent': 'shop' });
    });

    test('decodes gzip, and limits the decoded size', async () => {
      expect(await (await send('/gzip')).text()).toHaveLength(200_000);
      await expect(send('/gzip', {}, { maxResponseBytes: 1000 })).rejects.toThrow('the response has more than 1000 bytes');
    });

    test('keeps its connections', async () => {
      const { base, options } = route();
      const client = httpClient(options);
      for (let count = 0; count < 20; count++) await client.fetch(base);
      // A connection is free only in the next turn of the event loop, so two take turns.
      const firstHop = Number(new URL(options.proxy ?? base).port);
      expect(accepted.filter((port) => port === firstHop).length).toBeLessThanOrEqual(2);
    });

    test('follows redirects as fetch does', async () => {
      expect(await (await send('/status?is=307&to=/', post)).json()).toEqual(echo);
      expect(await (await send('/status?is=302&to=/', post)).json()).toEqual({ method: 'GET', body: '', authorization: 'secret' });
      const elsewhere = plain.replace('127.0.0.1', 'localhost');
      expect(await (await send(`/status?is=303&to=${elsewhere}`, post)).json()).toEqual({ method: 'GET', body: '' });
      await expect(send('/status?is=307&to=/', { redirect: 'error' })).rejects.toThrow('unexpected redirect');
    });

    test('limits time and size, and supports a signal', async () => {
      for (const path of ['/silent', '/stalled'])
        await expect(send(path, {}, { timeoutMs: 60 })).rejects.toMatchObject({ code: 'ETIMEDOUT', message: 'no response within 60 ms' });
      await expect(send('/large', {}, { maxResponseBytes: 1000 })).rejects.toThrow('the response has more than 1000 bytes');
      // After an earlier abort, the request could reach the proxy during the next test.
      aborting = new AbortController();
      await expect(send('/aborted', { signal: aborting.signal })).rejects.toMatchObject({ name: 'TimeoutError' });
    });
  });

  test.each([false, true])("checks the server's certificate (proxy: %s)", async (hasProxy) => {
    const client = (changes) => httpClient({ tls: { ...tls, ...changes }, proxy: hasProxy ? proxy : undefined });
    const byAddress = secure.replace('localhost', '127.0.0.1');
    await expect(client({ ca: undefined }).fetch(secure)).rejects.toMatchObject({
      code: TLS_FAILED,
      message: expect.stringContaining('not trusted'),
    });
    await expect(client({}).fetch(byAddress)).rejects.toThrow('is not for the host name 127.0.0.1');
    expect((await client({ verifiesHostName: false }).fetch(byAddress)).status).toBe(200);
  });

  test('names a proxy that fails, without its password', async () => {
    const { host } = new URL(proxy);
    for (const url of [plain, secure]) {
      const refused = httpClient({ proxy: `http://ada:wrong@${host}` }).fetch(url);
      await expect(refused).rejects.toThrow(`proxy ${host} refused the connection to ${new URL(url).host} with status 407`);
    }
    const down = `127.0.0.1:${await freePort()}`;
    await expect(httpClient({ proxy: down }).fetch(secure)).rejects.toThrow(`proxy ${down}: connect ECONNREFUSED`);
    expect(() => httpClient({ proxy: 'socks5://ada:secret@localhost' })).toThrow(/^proxy: expected a URL such as [^@]+$/);
  });

  test.each([
    ['', 1],
    ['*', 0],
    ['other, LOCALHOST', 0],
    ['.localhost', 0],
    ['localhost:PORT', 0],
    ['localhost:1', 1],
    ['host', 1],
  ])('uses HTTPS_PROXY with NO_PROXY=%j %i times', async (exceptions, count) => {
    vi.stubEnv('NODE_USE_ENV_PROXY', '1');
    vi.stubEnv('HTTPS_PROXY', proxy);
    vi.stubEnv('NO_PROXY', exceptions.replace('PORT', new URL(secure).port));
    expect((await httpClient({ tls }).fetch(secure)).status).toBe(200);
    expect(proxied).toHaveLength(count);
  });

  test.each([
    ['127.0.0.1-127.0.0.1', 0],
    ['other,127.0.0.0-127.0.1.0', 0],
    ['127.0.0.2-127.0.0.9', 1],
    ['127.0.0.9-127.0.0.0', 1],
    ['127.0.0.1-', 1],
  ])('uses HTTP_PROXY with the range NO_PROXY=%j %i times', async (exceptions, count) => {
    vi.stubEnv('NODE_USE_ENV_PROXY', '1');
    vi.stubEnv('HTTP_PROXY', proxy);
    vi.stubEnv('NO_PROXY', exceptions);
    expect((await httpClient().fetch(plain)).status).toBe(200);
    expect(proxied).toHaveLength(count);
  });

  test('passes on requests that fetch would refuse or change', async () => {
    const { fetch: send } = httpClient({ proxy: false });
    expect(await (await send(plain, { method: 'GET', body: '' })).json()).toEqual({ method: 'GET', body: '' });
    expect(await (await send(plain, { method: 'PUT', body: 'ü' })).json()).toEqual({ method: 'PUT', body: 'ü' });
    expect(await (await send(plain.replace('//', '//ada:secret@'))).json()).toEqual({ method: 'GET', body: '' });
  });

  test('reaches a port that fetch blocks', async () => {
    // This proxy responds itself, so the port need not be free.
    const port = await listen(http.createServer((request, response) => response.end(`${request.url} ${request.headers.host}`)));
    const response = await httpClient({ proxy: `127.0.0.1:${port}` }).fetch('http://127.0.0.1:10080/a');
    expect(await response.text()).toBe('http://127.0.0.1:10080/a 127.0.0.1:10080');
  });

  test.each(['handshake', 'tunnel'])('closes the connection of a request that is aborted during its %s', async (step) => {
    const silent = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void silent.close());
    await once(silent, 'listening');
    const address = `127.0.0.1:${silent.address().port}`;
    const ending = new AbortController();
    const failure = httpClient({ proxy: step === 'tunnel' && address })
      .fetch(`https://${address}`, { signal: ending.signal })
      .catch((error) => error);
    const [socket] = await once(silent, 'connection');
    await once(socket, 'data');
    ending.abort();
    await once(socket, 'close');
    expect(await failure).toMatchObject({ name: 'AbortError' });
  });

  test('fails after one attempt if the proxy closes the connection of a tunnel', async () => {
    const port = await listen(http.createServer().on('connect', (_request, socket) => socket.end()));
    const failed = httpClient({ proxy: `127.0.0.1:${port}` }).fetch(secure);
    await expect(failed).rejects.toMatchObject({ code: 'ECONNRESET', message: expect.stringContaining(`proxy 127.0.0.1:${port}: `) });
    expect(accepted.filter((one) => one === port)).toHaveLength(1);
  });

  test('gives libraries agents that keep a tunnel, with and without TLS', async () => {
    const { httpAgent, httpsAgent } = httpAgents({ tls, proxy });
    for (const [module, url, agent] of [
      [http, plain, httpAgent],
      [https, secure, httpsAgent],
    ]) {
      onTestFinished(() => agent.destroy());
      for (let count = 0; count < 3; count++) {
        const [response] = await once(module.get(`${url}/large`, { agent }), 'response');
        expect(await text(response)).toHaveLength(200_000);
      }
    }
    expect(proxied).toEqual([plain, secure].map((url) => new URL(url).host));
  });

  test('names the switch for a proxy of the environment when a direct request fails', async () => {
    vi.stubEnv('HTTP_PROXY', proxy);
    const failed = httpClient().fetch(`http://127.0.0.1:${await freePort()}`);
    await expect(failed).rejects.toThrow(/ECONNREFUSED.*To use the proxy in HTTP_PROXY, set NODE_USE_ENV_PROXY=1$/);
    expect(proxied).toEqual([]);
  });

  test('sends requests in a browser, and refuses the options that cannot work there', async () => {
    expect(await (await browserHttpClient().fetch(plain)).json()).toEqual({ method: 'GET', body: '' });
    expect(() => browserHttpClient({ proxy })).toThrow('in a browser');
    expect(() => browserHttpClient({ tls })).toThrow('in a browser');
  });

  test('gets the token of a client through a proxy, from a provider with a private CA', async () => {
    const port = await freePort();
    await using broker = await startBroker({
      port,
      logLevel: 'silent',
      properties: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
        'listener.name.plaintext.oauthbearer.sasl.jaas.config':
          'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";',
      },
    });
    const ssl = { truststoreCertificates: tls.ca, keystoreKey: tls.key, keystoreCertificateChain: tls.cert };
    const sasl = { mechanism: 'OAUTHBEARER', tokenEndpointUrl: `${secure}/token`, clientId: 'shop', clientSecret: 'made-up', ssl, proxy };
    await using admin = new Kafka({ bootstrapServers: broker.bootstrapServers, sasl }).admin();
    expect(await admin.listTopics()).toEqual([]);
    expect(proxied).toEqual([new URL(secure).host]);
  });

  test('gets the keys that verify tokens through the proxy of the environment', async () => {
    vi.stubEnv('NODE_USE_ENV_PROXY', '1');
    vi.stubEnv('http_proxy', proxy);
    const { publicKey, privateKey } = await generateKeyPair('ES256');
    keys = { keys: [await exportJWK(publicKey)] };
    const rules = { jwksUrl: `${plain}/keys`, audience: [], issuer: null, subClaimName: 'sub', clockSkewSeconds: 30, refreshMs: 3_600_000 };
    const token = new SignJWT({ sub: 'shop' }).setProtectedHeader({ alg: 'ES256' }).setIssuedAt().setExpirationTime('1h');
    const validate = signedTokenValidator(nodePlatform(), { ...rules, retryBackoffMs: 100, retryBackoffMaxMs: 1000 });
    expect(await validate(await token.sign(privateKey))).toMatchObject({ principal: 'shop' });
    expect(proxied).toEqual([`${plain}/keys`]);
  });
});
