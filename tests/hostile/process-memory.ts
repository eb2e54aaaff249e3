/** The memory of a process, from Linux's /proc. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

export const MEBIBYTE: number = 1024 * 1024;

/** Peak memory since the start or since `forgetPeak`. Null without /proc. */
export function peakMemory(pid: number): number | null {
  return statusOf(pid, 'VmHWM');
}

/** The memory that the process has now. Null without /proc. */
export function residentMemory(pid: number): number | null {
  return statusOf(pid, 'VmRSS');
}

/** Resets the peak to the current memory. */
export function forgetPeak(pid: number): void {
  const path = `/proc/${pid}/clear_refs`;
  if (existsSync(path)) writeFileSync(path, '5');
}

function statusOf(pid: number, name: string): number | null {
  const path = `/proc/${pid}/status`;
  if (!existsSync(path)) return null;
  const found = new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(readFileSync(path, 'utf8'));
  return found === null ? null : Number(found[1]) * 1024;
}
