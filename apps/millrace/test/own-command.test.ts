import { expect, test } from 'vitest';
import { ownCommand } from '../src/cli/own-command.js';

test('suggests the path of the program if it is only in the cache of npx', () => {
  expect(ownCommand('/shop/node_modules/.bin/millrace')).toBe('npx millrace');
  expect(ownCommand("/o'hara/_npx/1f/node_modules/.bin/millrace")).toBe("node '/o'\\''hara/_npx/1f/node_modules/.bin/millrace'");
});
