import { once } from 'node:events';
import http from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { sendRequest } from '../src/http/send-request.js';

/** A request to a server that the test responds for, with timers that run only when the test says so. */
async function begin() {
  const server = http.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const running = new Set<{ delayMs: number; run: () => void }>();
  const schedule = (delayMs: number, run: () => void) => {
    const timer = { delayMs, run };
    running.add(timer);
    return { cancel: () => running.delete(timer) };
  };
  const outgoing = http.request({ host: '127.0.0.1', port: server.address().port });
  const received = once(server, 'request').then(([, response]) => response);
  const result = sendRequest(outgoing, undefined, { timers: { schedule }, connectTimeoutMs: 1, readTimeoutMs: 2 });
  return { outgoing, result, received, timers: () => [...running] };
}

test('gives up a connection that does not come', async () => {
  const { outgoing, result, timers } = await begin();
  timers()[0].run();
  await expect(result).rejects.toThrow('no connection within 1 ms');
  expect([outgoing.destroyed, timers()]).toEqual([true, []]);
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
  for (const part of 'abc') {
    const [before] = timers();
    response.write(part);
    await expect.poll(() => timers().map((timer) => timer === before)).toEqual([false]);
  }
  if (ends) response.end();
  else timers()[0].run();
  expect(await result.catch(String)).toEqual(ends ? { status: 200, text: 'abc' } : 'Error: no response within 2 ms');
  expect(timers()).toEqual([]);
});
