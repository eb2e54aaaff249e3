/** Checks compressed batches before their append, which must not take long. */
import { batchCodec, type Decoded } from '@millrace/protocol/internal';
import type { ProduceRequest } from '@millrace/protocol/messages/produce';
import { type CheckedBatch, mayBeLarge } from '@millrace/storage';
import { type RecordsRefused, validateLargeRecords } from '../../record-validation/validate-records.js';
import type { RequestContext } from '../handler.js';
import type { BrokerServices } from '../services.js';
import { batchOf, findProduced, type PartitionData } from './append.js';

/** Decompressing this much and walking the records takes about 5 ms. */
const MAX_CHECKED_IN_ONE_TURN = 262_144;
/** The results for batches that were checked before their append. */
export type Checked = ReadonlyMap<PartitionData, CheckedAhead>;
const noneChecked: Checked = new Map();

interface CheckedAhead {
  readonly batch: CheckedBatch;
  /** The result of `validateRecords`, or undefined if that is left to the append. */
  readonly refusal?: RecordsRefused | null;
}

/** Checks compressed batches so that they do not delay other connections: large ones in another thread, many in several turns. */
export function checkAhead(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): Checked | Promise<Checked> {
  let bytes = 0;
  for (const topic of request.topicData) {
    for (const { index, records } of topic.partitionData) {
      if (records === null || !mayBeLarge(records)) continue;
      const partition = findProduced(node, topic, index, context);
      const keepsCodec = typeof partition === 'number' || partition.log.config.compressionType === 'producer';
      if (batchCodec(records, 0) !== 0 || !keepsCodec) bytes += records.length;
    }
  }
  if (bytes === 0) return noneChecked;
  const checked = new Map<PartitionData, CheckedAhead>();
  const running: Promise<unknown>[] = [];
  const steps = checkSteps(node, request, context, checked, running);
  const isMuch = bytes > MAX_CHECKED_IN_ONE_TURN;
  if (!isMuch) {
    while (steps.next().done !== true);
    if (running.length === 0) return checked;
  }
  const { clock, timers } = node.platform;
  const begunMs = clock.monotonic();
  return (isMuch ? timers.runStepped(steps) : Promise.resolve())
    .then(() => Promise.all(running))
    .then(() => {
      context.computeMs = clock.monotonic() - begunMs;
      return checked;
    });
}

/** Adds the checks of other threads to `running`. */
function* checkSteps(
  node: BrokerServices,
  request: Decoded<ProduceRequest>,
  context: RequestContext,
  checked: Map<PartitionData, CheckedAhead>,
  running: Promise<unknown>[],
): Generator<void, void, void> {
  for (const topic of request.topicData) {
    for (const data of topic.partitionData) {
      if (data.records === null || !mayBeLarge(data.records)) continue;
      const batch = batchOf(data, context.apiVersion);
      const partition = findProduced(node, topic, data.index, context);
      if (!(batch instanceof Uint8Array) || typeof partition === 'number') continue;
      const result = partition.checkAhead(batch, node.platform.clock.now());
      if (result instanceof Promise) {
        const both = Promise.all([result, validateLargeRecords(node, partition.topic, batch)]);
        const noted = both.then(([done, refusal]) => checked.set(data, { batch: done, refusal }));
        // It may fail before the last step, when nobody waits for it yet.
        noted.catch(() => {});
        running.push(noted);
      } else if (result !== null) checked.set(data, { batch: result });
      yield;
    }
  }
}
