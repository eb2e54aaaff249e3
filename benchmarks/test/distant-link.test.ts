import { randomBytes } from 'node:crypto';
import net from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { openDistantLink } from '../src/clients/distant-link.js';
import { freePorts, HOST as host } from '../src/macro/millrace-process.js';

test('passes more than a window of bytes unchanged in both directions', async () => {
  const [near, far] = (await freePorts(2)).map((port) => ({ host, port }));
  const sent = randomBytes(6 << 20);
  const echo = net.createServer((socket) => {
    const chunks = [];
    let bytes = 0;
    socket.on('data', (chunk) => {
      chunks.push(chunk);
      if ((bytes += chunk.length) === sent.length) socket.end(Buffer.concat(chunks));
    });
  });
  await new Promise((resolve) => echo.listen(far.port, host, resolve));
  const link = await openDistantLink(near, far, 40);
  try {
    const client = net.connect(near);
    client.write(sent);
    expect(sent.equals(await buffer(client))).toBe(true);
  } finally {
    link.close();
    echo.close();
  }
});
