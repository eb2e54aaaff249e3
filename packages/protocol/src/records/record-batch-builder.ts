import { atOnce } from '../compression/encoding.js';
import { compressInSteps } from '../compression/index.js';
import { PlainBatchBuilder } from './plain-batch-builder.js';

/** Builds one record batch. `build` adds the header, compression and checksum to the records of `append`. */
export class RecordBatchBuilder extends PlainBatchBuilder {
  override build(withCrc: boolean = true): Uint8Array {
    return (this.options.codec ?? 0) === 0 ? super.build(withCrc) : atOnce(this.buildInSteps(withCrc));
  }

  /** Like `build`, but yields between the blocks of the compression. Do not append or reuse the buffer until it ends. */
  buildInSteps(withCrc: boolean = true): Generator<void, Uint8Array, void> {
    return this.buildWith(compressInSteps, withCrc);
  }
}
