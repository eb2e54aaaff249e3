/** Compresses the batches of a request: small amounts at once, and larger ones in steps between which the application's event loop turns. */
import type { NetworkClient } from '@millrace/network-client';
import { loadOnDemand, type Platform } from '@millrace/platform';
import type * as Codecs from '@millrace/protocol/internal/compression';
import type { ProducerBatch } from './producer-batch.js';

/** The slowest codec needs a few milliseconds for this. */
const BYTES_PER_TURN = 128 * 1024;

interface CompressorOwner {
  onCompressed(): void;
  onFailed(batch: ProducerBatch, error: Error): void;
}

export function loadCodecs(platform: Platform): Promise<typeof Codecs> {
  return loadOnDemand(platform, async () => await import('@millrace/protocol/internal/compression'));
}

export class Compressor {
  readonly #client: NetworkClient;
  readonly #owner: CompressorOwner;
  readonly #inProgress = new Set<ProducerBatch>();
  #bytesLeft = BYTES_PER_TURN;
  #codecs: typeof Codecs | null = null;

  constructor(client: NetworkClient, owner: CompressorOwner) {
    this.#client = client;
    this.#owner = owner;
  }

  beginTurn(): void {
    this.#bytesLeft = BYTES_PER_TURN;
  }

  /** Returns false if the request must wait. It waits for all its batches, or it would be split into many small ones. */
  prepare(batches: readonly ProducerBatch[]): boolean {
    const raw = batches.filter((batch) => batch.needsCompression);
    if (raw.length === 0) return true;
    if (raw.some((batch) => this.#inProgress.has(batch))) return false;
    for (const batch of raw) {
      batch.isClosed = true;
      this.#inProgress.add(batch);
      this.#bytesLeft -= batch.sizeInBytes;
    }
    if (this.#codecs === null) void this.#loadAndCompress(raw);
    else this.#start(raw, this.#codecs);
    return raw.every((batch) => !batch.needsCompression);
  }

  async #loadAndCompress(batches: readonly ProducerBatch[]): Promise<void> {
    try {
      this.#codecs = await loadCodecs(this.#client.platform);
      this.#start(batches, this.#codecs);
    } catch (error) {
      for (const batch of batches) if (this.#inProgress.delete(batch)) this.#owner.onFailed(batch, error as Error);
    }
    this.#owner.onCompressed();
  }

  #start(batches: readonly ProducerBatch[], codecs: typeof Codecs): void {
    const steps = this.#compress(batches, codecs);
    if (this.#bytesLeft >= 0) while (steps.next().done !== true);
    else void this.#client.platform.timers.runStepped(steps).then(() => this.#owner.onCompressed());
  }

  *#compress(batches: readonly ProducerBatch[], { compressInSteps }: typeof Codecs): Generator<void, void, void> {
    for (const batch of batches) {
      try {
        if (!this.#client.isClosed) yield* batch.compress(compressInSteps);
      } catch (error) {
        this.#owner.onFailed(batch, error as Error);
      }
      this.#inProgress.delete(batch);
      yield;
    }
  }
}
