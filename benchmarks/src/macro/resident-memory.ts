/** Memory and processor time of another process. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** Resident memory in bytes. NaN if the system does not tell, which the tables show as unknown. */
export function residentBytes(pid: number): number {
  const kibibytes = process.platform === 'win32' ? kibibytesOnWindows(pid) : Number(outputOf('ps', ['-o', 'rss=', '-p', String(pid)]));
  return kibibytes > 0 ? kibibytes * 1024 : NaN;
}

function kibibytesOnWindows(pid: number): number {
  // The last column is such as "12,345 K", with the separator of the user's language.
  const row = outputOf('tasklist', ['/fi', `PID eq ${pid}`, '/fo', 'csv', '/nh']);
  return Number(/"([^"]*)"$/.exec(row)?.[1]?.replaceAll(/\D/g, ''));
}

/** Empty if the program is missing, as `ps` is in slim containers. */
function outputOf(program: string, args: readonly string[]): string {
  return spawnSync(program, args, { encoding: 'utf8' }).stdout?.trim() ?? '';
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
