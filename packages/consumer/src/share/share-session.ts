/**
 * The share session with one broker (KIP-932). The first request opens it with all partitions, later ones name only those that come or
 * go. Every request has the next epoch, so that the broker notices a lost one. When a session ends, the broker releases its records.
 */
import { ErrorCode } from '@millrace/protocol/internal';

export interface SharePartition {
  readonly topicId: string;
  readonly partition: number;
}

const INITIAL_EPOCH = 0;

export class ShareSession {
  #epoch = INITIAL_EPOCH;
  /** The partitions that the broker has in this session. */
  #kept: ReadonlyMap<string, SharePartition> = new Map();

  get epoch(): number {
    return this.#epoch;
  }

  get isOpen(): boolean {
    return this.#epoch !== INITIAL_EPOCH;
  }

  /** What a request must name to make the session fetch exactly these partitions. */
  change(wanted: ReadonlyMap<string, SharePartition>): { added: SharePartition[]; forgotten: SharePartition[] } {
    const old = this.isOpen ? this.#kept : new Map<string, SharePartition>();
    this.#kept = wanted;
    return {
      added: [...wanted].filter(([key]) => !old.has(key)).map(([, partition]) => partition),
      forgotten: [...old].filter(([key]) => !wanted.has(key)).map(([, partition]) => partition),
    };
  }

  /** Call after each response. Returns false if the session is over: the next fetch opens another one. */
  onResponse(errorCode: number): boolean {
    if (errorCode !== ErrorCode.NONE) {
      this.end();
      return false;
    }
    // After 2^31-1 the epoch continues with 1.
    this.#epoch = this.#epoch === 0x7fff_ffff ? 1 : this.#epoch + 1;
    return true;
  }

  /** Call also if no response came: the broker may or may not have seen the request. */
  end(): void {
    this.#epoch = INITIAL_EPOCH;
  }
}
