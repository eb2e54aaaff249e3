/** Memory and processor time of another process. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** Resident memory in bytes. @throws Error if the process does not exist */
export function residentBytes(pid: number): number {
  const kibibytes = process.platform === 'win32' ? kibibytesOnWindows(pid) : Number(outputOf('ps', ['-o', 'rss=', '-p', String(pid)]));
  if (!(kibibytes > 0)) throw new Error(`cannot read the memory of process ${pid}`);
  return kibibytes * 1024;
}

function kibibytesOnWindows(pid: number): number {
  // The last column is such as "12,345 K", with the separator of the user's language.
  const row = outputOf('tasklist', ['/fi', `PID eq ${pid}`, '/fo', 'csv', '/nh']);
  return Number(/"([^"]*)"$/.exec(row)?.[1]?.replaceAll(/\D/g, ''));
}

function outputOf(program: string, args: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'utf8' }).trim();
}

/** Linux counts in ticks of a hundredth of a second. */
const TICK_MS = 10;
/** Index among the fields after the program's name in parentheses. */
const USER = 11;
const SYSTEM = 12;

/** In milliseconds, rounded to ten. Null without /proc. */
export function processorMs(pid: number): number | null {
  const file = `/proc/${pid}/stat`;
  if (!existsSync(file)) return null;
  const text = readFileSync(file, 'latin1');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[USER]) + Number(fields[SYSTEM])) * TICK_MS;
}
