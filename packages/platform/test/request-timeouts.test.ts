import { once } from 'node:events';
import http from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { httpClient } from '../src/index.js';

/** A request to a server that the test responds for, with timers that run only when the test says so. */
async function begin({ isConnectionLate = false } = {}) {
  const server = http.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const running = new Set<{ delayMs: number; run: () => void }>();
  const schedule = (delayMs: number, run: () => void) => {
    const timer = { delayMs, run };
    running.add(timer);
    if (isConnectionLate) queueMicrotask(run);
    return { cancel: () => running.delete(timer) };
  };
  const received = once(server, 'request').then(([, response]) => response);
  const result = httpClient({ timers: { schedule }, timeoutMs: Infinity, connectTimeoutMs: 1, readTimeoutMs: 2 })
    .fetch(`http://127.0.0.1:${server.address().port}`, { rawPath: '/a/%2e%2e' })
    .then(async (response) => ({ status: response.status, text: await response.text() }));
  return { result, received, timers: () => [...running] };
}

test('gives up a connection that does not come', async () => {
  const { result, timers } = await begin({ isConnectionLate: true });
  await expect(result).rejects.toThrow('no connection within 1 ms');
  await expect.poll(timers).toEqual([]);
});

test('gives up a response that does not begin', async () => {
  const { result, received, timers } = await begin();
  const closed = once(await received, 'close');
  expect(timers()).toMatchObject([{ delayMs: 2 }]);
  timers()[0].run();
  await expect(result).rejects.toThrow('no response within 2 ms');
  await closed;
});

test.each([true, false])('waits again after each part of a response, and leaves no timer (it ends: %s)', async (ends) => {
  const { result, received, timers } = await begin();
  const response = await received;
  expect(response.req.url).toBe('/a/%2e%2e');
  for (const part of 'abc') {
    const [before] = timers();
    response.write(part);
    await expect.poll(() => timers().map((timer) => timer === before)).toEqual([false]);
  }
  if (ends) response.end();
  else timers()[0].run();
  expect(await result.catch(({ message }) => message)).toEqual(ends ? { status: 200, text: 'abc' } : 'no response within 2 ms');
  await expect.poll(timers).toEqual([]);
});
