/**
 * The block counts of `statfs` are in units of `frsize`, which Node.js 20 and 22 do not report. That equals `bsize` on most file systems,
 * but not with FUSE: on a bind mount of Docker Desktop, `bsize` is 256 times as large.
 */
import type { StatsFs } from 'node:fs';

type Volume = Pick<StatsFs, 'type' | 'bsize' | 'blocks' | 'bavail'> & { readonly frsize?: number };

/** Linux reports this type for virtiofs too. */
const FUSE_TYPE = 0x6573_5546;
const COMMAND_TIMEOUT_MS = 5000;
const MAX_KNOWN_DIRECTORIES = 256;
const knownUnits = new Map<string, number>();

export function volumeSize(directory: string, volume: Volume): { total: number; usable: number } {
  const reported = volume.frsize ?? (volume.type === FUSE_TYPE ? unitFromCommand(directory) : 0);
  const unitBytes = reported > 0 ? reported : volume.bsize;
  return { total: volume.blocks * unitBytes, usable: volume.bavail * unitBytes };
}

/** Runs `stat` once for each directory. Returns 0 if that fails. */
function unitFromCommand(directory: string): number {
  const known = knownUnits.get(directory);
  if (known !== undefined) return known;
  const { status, stdout } = process
    .getBuiltinModule('node:child_process')
    .spawnSync('stat', ['-f', '-c', '%S', '--', directory], { encoding: 'utf8', timeout: COMMAND_TIMEOUT_MS });
  const unitBytes = status === 0 ? Number(stdout) : 0;
  if (knownUnits.size >= MAX_KNOWN_DIRECTORIES) knownUnits.clear();
  knownUnits.set(directory, unitBytes);
  return unitBytes;
}
