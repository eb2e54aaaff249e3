/** Makes each log directory of a machine report a small disk of its own, which another program can fill. */
import type { Platform } from '@millrace/platform';
import type { SimulatedNode } from '@millrace/platform/simulated';
import { over } from './lying-files.js';

const DISK_BYTES = 3_000_000;

type Inode = NonNullable<ReturnType<SimulatedNode['disk']['tree']['find']>>;

export class SmallDisks {
  readonly #node: SimulatedNode;
  readonly #foreignBytes = new Map<string, number>();

  constructor(node: SimulatedNode) {
    this.#node = node;
  }

  wrap(platform: Platform): Platform {
    const freeBytes = (path: string): { total: number; usable: number } => ({
      total: DISK_BYTES,
      usable: Math.max(0, DISK_BYTES - this.#usedBytes(path)),
    });
    return { ...platform, files: over(platform.files, { freeBytes }) };
  }

  usedShare(path: string): number {
    return this.#usedBytes(path) / DISK_BYTES;
  }

  fillTo(path: string, share: number): void {
    this.#foreignBytes.set(path, Math.round(share * DISK_BYTES) - this.#usedBytes(path));
  }

  #usedBytes(path: string): number {
    const inode = this.#node.disk.tree.find('freeBytes', path);
    return (inode === undefined ? 0 : bytesOf(inode)) + (this.#foreignBytes.get(path) ?? 0);
  }
}

function bytesOf(inode: Inode): number {
  return inode.isDirectory ? [...inode.entries.values()].reduce((sum, entry) => sum + bytesOf(entry), 0) : inode.content.size;
}
