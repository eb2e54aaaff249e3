/** Reads a password from the terminal itself, because standard input may have records. */
import { openSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { ReadStream } from 'node:tty';
import { ToolError } from './tool.js';

const INTERRUPTED_EXIT_CODE = 130;
const [KEYBOARD, SCREEN] = process.platform === 'win32' ? ['\\\\.\\CONIN$', '\\\\.\\CONOUT$'] : ['/dev/tty', '/dev/tty'];

/** Returns null if there is no terminal. */
export async function askSecret(prompt: string): Promise<string | null> {
  const input = openKeyboard();
  if (input === null) return null;
  const show = (text: string): void => writeFileSync(SCREEN, text, { flag: 'r+' });
  // Without an output, readline edits the line and shows nothing. It turns the echo off before the prompt invites typing.
  const lines = createInterface({ input, terminal: true, historySize: 0 });
  try {
    show(prompt);
    return await new Promise<string>((resolve, reject) => {
      lines.once('line', resolve).once('close', () => reject(new ToolError('No password was entered.', INTERRUPTED_EXIT_CODE)));
    });
  } finally {
    lines.close();
    input.destroy();
    show('\n');
  }
}

function openKeyboard(): ReadStream | null {
  // A program that has redirected both streams does not expect a prompt, and would hang.
  if (!process.stdin.isTTY && !process.stderr.isTTY) return null;
  try {
    return new ReadStream(openSync(KEYBOARD, 'r+'));
  } catch {
    return null;
  }
}
