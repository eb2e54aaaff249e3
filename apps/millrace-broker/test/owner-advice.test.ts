import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { withOwnerAdvice } from '../src/owner-advice.js';

const volume = mkdtempSync(join(tmpdir(), 'millrace-owner-'));
afterAll(() => rmSync(volume, { recursive: true }));
const [absent, formatted] = [join(volume, 'kafka', 'data'), join(volume, 'formatted')];
mkdirSync(formatted);
writeFileSync(join(formatted, '.lock'), '');
const owner = statSync(volume).uid;
const other = { uid: owner + 1, gid: 7 };
const denied = (path: string): string => `open ${path}: permission denied (EACCES)`;

test.each([
  ['the nearest directory that exists', absent, volume],
  ['the lock of a formatted directory', formatted, join(formatted, '.lock')],
])('names the user, chown, and the owner of %s', (_, directory, path) => {
  expect(withOwnerAdvice(denied(directory), [absent, formatted], other)).toContain(
    `${denied(directory)}. The broker runs as user ${other.uid}, but ${path} belongs to user ${owner}. Run \`chown -R ${other.uid}:7\``,
  );
});

test.each([
  ['the user owns the directory', denied(absent), { uid: owner, gid: 7 }],
  ['the system has no user IDs', denied(absent), null],
  ['the error is about something else', 'Cannot open listener PLAINTEXT on 127.0.0.1:80: permission denied (EACCES)', other],
  ['the error is not a denial', `open ${absent}: the file system is read-only (EROFS)`, other],
])('adds nothing if %s', (_, message, user) => {
  expect(withOwnerAdvice(message, [absent, formatted], user)).toBe(message);
});
