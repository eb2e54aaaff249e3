/** V8's heap without its young generation, which is what `--max-old-space-size` limits. */
import type * as V8 from 'node:v8';
import type { Heap } from '../heap.js';

const MEBIBYTE = 1_048_576;

/** Null in Bun, whose engine has no such limit. */
export function nodeHeap(): Heap | null {
  if ('bun' in process.versions) return null;
  // Clients never use the heap's figures, and loading this module would slow down their start.
  const v8 = (): typeof V8 => process.getBuiltinModule('node:v8');
  return {
    limitBytes: () => Math.min(v8().getHeapStatistics().heap_size_limit, givenOldSpaceBytes(process.env['NODE_OPTIONS'], process.execArgv)),
    residentBytes: () => process.memoryUsage.rss(),
    memoryBytes: () => Math.min(process.getBuiltinModule('node:os').totalmem(), process.constrainedMemory() || Infinity),
    usedBytes: () => {
      const young = v8()
        .getHeapSpaceStatistics()
        .filter((space) => space.space_name.startsWith('new_'));
      return young.reduce((bytes, space) => bytes - space.space_used_size, v8().getHeapStatistics().used_heap_size);
    },
  };
}

/**
 * V8 reports only the limit of both generations together. The flag does not shrink the young one, so a small heap would crash far below
 * that sum. Returns Infinity without the flag.
 */
export function givenOldSpaceBytes(nodeOptions: string | undefined, execArgv: readonly string[]): number {
  const flags = [nodeOptions ?? '', ...execArgv].join(' ').matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g);
  return Number([...flags].at(-1)?.[1]) * MEBIBYTE || Infinity;
}
