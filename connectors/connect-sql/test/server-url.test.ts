import { expect, test } from 'vitest';
import { parseServerUrl } from '../src/server-url.js';

test.each([
  ['jdbc:mysql://db/shop', { host: 'db', port: 3306, database: 'shop', sslMode: 'prefer' }],
  ['mysql://db', { database: '' }],
  ['mysql://db/?password=a#b&sslMode=REQUIRED', { password: 'a#b', sslMode: 'require' }],
  ['mysql://ada:p%40ss@[::1]:7/shop', { host: '::1', user: 'ada', password: 'p@ss', place: '[::1]:7/shop' }],
  [
    'mysql://db/shop?user=ada&password=p&sslMode=VERIFY_IDENTITY',
    { user: 'ada', password: 'p', sslMode: 'verify-full', place: 'db:3306/shop' },
  ],
])('parses %s', (url, server) => {
  expect(parseServerUrl(url, ['mysql'], 3306)).toMatchObject(server);
});

test.each([
  ['jdbc:oracle://db/shop', 'expected jdbc:mysql://host:3306/database'],
  ['mysql://one,two/shop', 'expected jdbc:mysql'],
  ['mysql://db/shop?useSSL=true', 'unsupported parameter useSSL'],
  ['mysql://db/shop?sslmode=maybe', 'sslmode=maybe: expected disable, allow, prefer'],
])('rejects %s', (url, message) => {
  expect(() => parseServerUrl(url, ['mysql'], 3306)).toThrow(message);
});
