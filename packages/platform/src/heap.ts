/** The JavaScript heap of the process. The process crashes when its live objects reach the limit. */
export interface Heap {
  limitBytes(): number;
  /** Includes garbage that has not been collected yet. */
  usedBytes(): number;
  /** The memory that the whole process uses, with its buffers. */
  residentBytes(): number;
  /** The memory of the container, or of the machine if that is less. */
  memoryBytes(): number;
}
