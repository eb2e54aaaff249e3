/**
 * A committed record must survive the power failure of any one machine. While the in-sync replicas are on several machines, the copies
 * ensure that. While they are on one, each of them counts only synced records, because any of them may lead after the power failure.
 */
import { machineIdOf, type MetadataImage } from '@millrace/metadata';
import type { Log } from '@millrace/storage';

/** Returns whether a replica on this node must sync its records while these brokers are in sync. */
export type NeedsSync = (isr: readonly number[]) => boolean;

interface InSyncSets {
  readonly isr: readonly number[];
  readonly requestedIsr?: readonly number[] | null;
}

export function areOnOneMachine({ brokers }: MetadataImage, nodeId: number, brokerIds: readonly number[]): boolean {
  const machineOf = (id: number): number => {
    const broker = brokers.get(id);
    return broker === undefined ? id : machineIdOf(broker);
  };
  return brokerIds.every((id) => id === nodeId || machineOf(id) === machineOf(nodeId));
}

export class UnreplicatedSync {
  /** Whether only the synced records of this replica count for the high watermark. */
  isRequired = false;
  readonly #needsSync: NeedsSync;

  constructor(needsSync: NeedsSync = () => false) {
    this.#needsSync = needsSync;
  }

  /** Call it whenever one of the sets changes. Both count, because the leader does not know which one the controller has. */
  update(log: Log, { isr, requestedIsr = null }: InSyncSets): void {
    const isRequired = this.#needsSync(isr) || (requestedIsr !== null && this.#needsSync(requestedIsr));
    if (isRequired === this.isRequired) return;
    this.isRequired = isRequired;
    log.durability.syncEveryWrite(isRequired);
  }

  /**
   * Returns the sync that must end before the leader sends its requested set, or null. Once the controller has removed the last replica on
   * another machine, that replica cannot be elected, so its copy protects nothing.
   */
  beforeChange(log: Log, isr: readonly number[]): Promise<void> | null {
    const leavesOneMachine = this.isRequired && !this.#needsSync(isr);
    return leavesOneMachine && log.durableOffset < log.writtenOffset ? log.durability.whenDurable(log.writtenOffset) : null;
  }
}
