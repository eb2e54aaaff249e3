/** The kinds of state that clients leave on a broker. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { Producer } from '@millrace/producer';
import { RecordBatchBuilder } from '@millrace/protocol';
import { produceApi } from '@millrace/protocol/messages/produce';
import { addressText } from '@millrace/text/address';
import type { Address } from '../arguments.js';
import { call, createTopic, isServed } from '../macro/broker-calls.js';

export interface State {
  /** What `count` counts. */
  readonly unit: string;
  readonly count: number;
  build(address: Address, count: number): Promise<void>;
  /** Resolves when a restarted broker serves the state. */
  untilServed(address: Address, count: number): Promise<void>;
}

const TOPIC_PARTITIONS = 100;
const GROUP_OFFSETS = 20;
/** Enough groups to meet each partition of `__consumer_offsets`. */
const CHECKED_GROUPS = 500;
const LANES = 4;
const LIMIT_MS = 300_000;
const POLL_MS = 20;
const value = new Uint8Array(100);

const producers: State = {
  unit: 'producers',
  count: 1_000_000,
  async build(address, count) {
    await createTopic(address, 'written', TOPIC_PARTITIONS);
    await inLanes(count / TOPIC_PARTITIONS, async (request) => {
      const partitionData = Array.from({ length: TOPIC_PARTITIONS }, (_, index) => {
        const builder = new RecordBatchBuilder({ producerId: request * TOPIC_PARTITIONS + index, producerEpoch: 0, baseSequence: 0 });
        builder.append(Date.now(), null, value);
        return { index, records: builder.build() };
      });
      const message = { acks: -1, timeoutMs: LIMIT_MS, topicData: [{ name: 'written', partitionData }] };
      const { responses } = await call(address, { ...produceApi, version: 9, message });
      const failed = responses[0]!.partitionResponses.find(({ errorCode }) => errorCode !== 0);
      if (failed !== undefined) throw new Error(`Produce returned error code ${failed.errorCode}`);
    });
  },
  untilServed: (address) => untilTopicsServed(address, ['written']),
};

const groups: State = {
  unit: 'groups',
  count: 50_000,
  async build(address, count) {
    await createTopic(address, 'read', GROUP_OFFSETS);
    const offsets = Array.from({ length: GROUP_OFFSETS }, (_, partition) => ({ topic: 'read', partition, offset: 1 }));
    await withAdmin(address, (admin) => inLanes(count, (index) => admin.alterConsumerGroupOffsets(`group-${index}`, offsets)));
  },
  untilServed: (address, count) =>
    withAdmin(address, (admin) =>
      inLanes(Math.min(count, CHECKED_GROUPS), async (index) => {
        const { length } = await admin.listConsumerGroupOffsets(`group-${index}`);
        if (length !== GROUP_OFFSETS) throw new Error(`group-${index} has ${length} offsets after the restart, expected ${GROUP_OFFSETS}`);
      }),
    ),
};

const partitions: State = {
  unit: 'partitions',
  count: 15_000,
  async build(address, count) {
    for (const topic of topicsOf(count)) await createTopic(address, topic, TOPIC_PARTITIONS);
    const producer = new Producer({ bootstrapServers: addressText(address), deliveryTimeoutMs: LIMIT_MS });
    const records = Array.from({ length: TOPIC_PARTITIONS }, (_, partition) => ({ partition, value }));
    try {
      await Promise.all(topicsOf(count).map((topic) => producer.sendBatch(topic, records)));
    } finally {
      await producer.close();
    }
  },
  untilServed: (address, count) => untilTopicsServed(address, topicsOf(count)),
};

export const states: readonly State[] = [producers, groups, partitions];

function topicsOf(partitionCount: number): string[] {
  return Array.from({ length: Math.ceil(partitionCount / TOPIC_PARTITIONS) }, (_, index) => `tenant-${index}`);
}

async function untilTopicsServed(address: Address, topics: readonly string[]): Promise<void> {
  const deadlineMs = performance.now() + LIMIT_MS;
  for (const topic of topics) {
    while (!(await isServed(address, topic, TOPIC_PARTITIONS))) {
      if (performance.now() > deadlineMs) throw new Error(`topic ${topic} is not served ${LIMIT_MS} ms after the restart`);
      await sleep(POLL_MS);
    }
  }
}

async function inLanes(count: number, step: (index: number) => Promise<void>): Promise<void> {
  await mapConcurrently(Array.from({ length: count }).keys(), step, { concurrency: LANES });
}

async function withAdmin(address: Address, work: (admin: Admin) => Promise<void>): Promise<void> {
  const retries = { defaultApiTimeoutMs: LIMIT_MS, retryBackoffMs: POLL_MS, retryBackoffMaxMs: POLL_MS };
  const admin = new Admin({ bootstrapServers: addressText(address), logLevel: 'error', ...retries });
  try {
    await work(admin);
  } finally {
    await admin.close();
  }
}
