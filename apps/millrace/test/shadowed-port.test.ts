import { NetworkError } from '@millrace/platform';
import { expect, test } from 'vitest';
import { refuseShadowedPort } from '../src/tools/shadowed-port.js';

test.each([
  [
    'refuses a port that another program has on all addresses',
    'darwin',
    9092,
    true,
    true,
    ['listen', 'close', 'connect', 'destroy', 'EADDRINUSE'],
  ],
  ['accepts a free port', 'darwin', 9092, true, false, ['listen', 'close', 'connect']],
  ['leaves a port that cannot be bound to the server', 'win32', 9092, false, true, ['listen']],
  ['does not check port 0', 'darwin', 0, true, true, []],
  ['does not check on Linux, which refuses such a port itself', 'linux', 9092, true, true, []],
])('%s', async (_, system, port, canListen, canConnect, expected) => {
  const events = [];
  const network = {
    async listen() {
      events.push('listen');
      if (!canListen) throw new NetworkError('EADDRINUSE', 'address already in use');
      return { close: async () => events.push('close') };
    },
    async connect() {
      events.push('connect');
      if (!canConnect) throw new NetworkError('ECONNREFUSED', 'connection refused');
      return { destroy: () => events.push('destroy') };
    },
  };
  await refuseShadowedPort({ host: '127.0.0.1', port }, network, system).catch((error) => events.push(error.code));
  expect(events).toEqual(expected);
});
