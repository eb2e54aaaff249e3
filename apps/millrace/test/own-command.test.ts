import { expect, test } from 'vitest';
import { ownCommand } from '../src/cli/own-command.js';

test('suggests the path of the program if it is only in the cache of npx', () => {
  expect(ownCommand('/shop/node_modules/.bin/millrace')).toBe('npx millrace');
  const script = "/o'hara/_npx/1f/node_modules/.bin/millrace";
  expect(ownCommand(script)).toBe(
    process.platform === 'win32' ? `node "${script}"` : "node '/o'\\''hara/_npx/1f/node_modules/.bin/millrace'",
  );
});
