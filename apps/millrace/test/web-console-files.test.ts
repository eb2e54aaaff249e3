import { expect, test } from 'vitest';
import { webConsoleTool } from '../src/tools/web-console.js';
import { fakeIo } from './fake-io.js';

test.each([
  ['--users', 'ada:', 'the users in my.txt, line 1: user ada has no password'],
  ['--masks', '[\n,]', 'the masks in my.txt, line 2: not valid JSON'],
  ['--openid', 'clientid=x', 'the settings of OpenID Connect in my.txt: line 1'],
])('names the wrong file of %s', async (flag, text, message) => {
  await expect(webConsoleTool.run([flag, 'my.txt', '--port', '0'], fakeIo({ files: { 'my.txt': text } }))).rejects.toThrow(message);
});
