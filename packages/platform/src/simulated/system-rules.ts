/** What a disk refuses on Windows. Names that ignore case, as on Windows and macOS, are a matter of the tree. */
import { FileError } from '../file-error.js';
import type { FileTree } from '../memory/file-tree.js';
import type { FileInode, Inode } from '../memory/inode.js';
import type { Random } from '../random.js';

export type OperatingSystem = 'linux' | 'macos' | 'windows';

/** Share of closed files that a virus scanner opens. */
const SCANNED_SHARE = 0.05;
const LONGEST_SCAN_MS = 50;

export class WindowsRules {
  readonly #tree: FileTree;
  readonly #random: Random;
  readonly #scannedUntilMs = new WeakMap<FileInode, number>();

  constructor(tree: FileTree, random: Random) {
    this.#tree = tree;
    this.#random = random;
  }

  noteClosed(file: FileInode): void {
    if (this.#random.float() >= SCANNED_SHARE) return;
    this.#scannedUntilMs.set(file, this.#tree.now() + 1 + this.#random.below(LONGEST_SCAN_MS));
  }

  /** Node.js opens files so that they can be renamed themselves. A scanner does not. */
  checkRename(from: string, to: string): void {
    const source = this.#tree.find('rename', from);
    const target = this.#tree.find('rename', to);
    const moved = filesIn(source);
    const replaced = filesIn(target);
    const mustBeClosed = source?.isDirectory === true ? moved : replaced;
    if (mustBeClosed.some(isOpen) || this.#isScanning([...moved, ...replaced])) throw new FileError('EPERM', 'rename', from);
  }

  checkRemoval(operation: string, path: string): void {
    if (this.#isScanning(filesIn(this.#tree.find(operation, path)))) throw new FileError('EBUSY', operation, path);
  }

  #isScanning(files: readonly FileInode[]): boolean {
    return files.some((file) => {
      const leftMs = (this.#scannedUntilMs.get(file) ?? 0) - this.#tree.now();
      // A clock that was set back must not prolong a scan.
      return leftMs > 0 && leftMs <= LONGEST_SCAN_MS;
    });
  }
}

/** One holder is the name. */
const isOpen = (file: FileInode): boolean => file.holders > 1;

function filesIn(inode: Inode | undefined): FileInode[] {
  if (inode === undefined) return [];
  return inode.isDirectory ? [...inode.entries.values()].flatMap(filesIn) : [inode];
}
