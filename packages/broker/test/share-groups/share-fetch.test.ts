/** ShareFetch and ShareAcknowledge over the network: who gets which records, and what becomes of them. */
import { ErrorCode, RecordReader } from '@millrace/protocol';
import {
  type AcknowledgementDetails,
  acknowledgementTags,
  hasTag,
  recordLocksOf,
  refusedRecordsOf,
  shareWorkerTags,
} from '@millrace/protocol/internal';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { shareAcknowledgeApi } from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi } from '@millrace/protocol/messages/share-fetch';
import { expect, test } from 'vitest';
import { initializeShareState } from '../../src/coordinators/share-state.js';
import { findCoordinator, incrementalAlterConfigs } from '../apis.js';
import { batch, type Properties, type Story, valuesIn, withBroker } from '../story.js';

const GROUP = 32;
const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4] as const;

interface Fetched {
  readonly errorCode: number;
  readonly values: string[];
  /** As `first-last×deliveries`. */
  readonly acquired: string[];
  readonly acknowledgeErrorCode: number;
  readonly recordLocks?: number | null;
  readonly isFull?: boolean;
}

/** A member with its own connection. If its ID begins with `worker`, it sends the tagged fields of our client. */
class Member {
  readonly #story: Story;
  readonly #topicId: string;
  readonly #memberId: string;
  #connection: Awaited<ReturnType<Story['connect']>> | null = null;
  #epoch = 0;

  constructor(story: Story, topicId: string, memberId: string) {
    this.#story = story;
    this.#topicId = topicId;
    this.#memberId = memberId;
  }

  async fetch(
    options: { maxWaitMs?: number; maxRecords?: number; acknowledge?: [number, number, number]; isStrict?: boolean } = {},
  ): Promise<Fetched> {
    const { maxWaitMs = 100, maxRecords = 500, acknowledge, isStrict = false } = options;
    const batches =
      acknowledge === undefined ? [] : [{ firstOffset: acknowledge[0], lastOffset: acknowledge[1], acknowledgeTypes: [acknowledge[2]] }];
    const response = await (
      await this.#connect()
    ).sendVersion(
      shareFetchApi,
      {
        groupId: 'g',
        memberId: this.#memberId,
        shareSessionEpoch: this.#epoch,
        maxWaitMs,
        minBytes: 1,
        maxRecords,
        batchSize: 500,
        shareAcquireMode: isStrict ? 1 : 0,
        topics: [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: batches }] }],
        forgottenTopicsData: [],
        unknownTags: this.#memberId.startsWith('worker') ? shareWorkerTags() : [],
      },
      2,
    );
    if (response.errorCode !== 0) return { errorCode: response.errorCode, values: [], acquired: [], acknowledgeErrorCode: 0 };
    this.#epoch++;
    const partition = response.responses[0]?.partitions[0];
    return {
      errorCode: partition?.errorCode ?? 0,
      values: valuesIn(partition?.records ?? null),
      acquired: (partition?.acquiredRecords ?? []).map((one) => `${one.firstOffset}-${one.lastOffset}×${one.deliveryCount}`),
      acknowledgeErrorCode: partition?.acknowledgeErrorCode ?? 0,
      recordLocks: recordLocksOf(response),
      isFull: hasTag(partition ?? {}, 'windowFull'),
    };
  }

  async acknowledge(
    firstOffset: number,
    lastOffset: number,
    type: number,
    options: { epoch?: number; version?: number } = {},
  ): Promise<number> {
    const { epoch = this.#epoch, version = 2 } = options;
    const acknowledgementBatches = [{ firstOffset, lastOffset, acknowledgeTypes: [type] }];
    const response = await (
      await this.#connect()
    ).sendVersion(
      shareAcknowledgeApi,
      {
        groupId: 'g',
        memberId: this.#memberId,
        shareSessionEpoch: epoch,
        isRenewAck: type === RENEW && version >= 2,
        topics: [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      },
      version,
    );
    if (response.errorCode !== 0) return response.errorCode;
    this.#epoch++;
    return response.responses[0]!.partitions[0]!.errorCode;
  }

  /** Acknowledges the records from `firstOffset` on as a worker. Returns the error code, and the records that it applies to. */
  async acknowledgeEach(firstOffset: number, acknowledgeTypes: number[], details: Partial<AcknowledgementDetails> = {}, isLast = false) {
    const acknowledgementBatches = [{ firstOffset, lastOffset: firstOffset + acknowledgeTypes.length - 1, acknowledgeTypes }];
    const unknownTags = acknowledgementTags({ uncounted: [], failures: [], ...details });
    const request = {
      groupId: 'g',
      memberId: this.#memberId,
      shareSessionEpoch: isLast ? -1 : this.#epoch,
      topics: [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches, unknownTags }] }],
      unknownTags: shareWorkerTags(isLast),
    };
    const { responses } = await (await this.#connect()).sendVersion(shareAcknowledgeApi, request, 2);
    this.#epoch++;
    const partition = responses[0]!.partitions[0]!;
    return { errorCode: partition.errorCode, refused: refusedRecordsOf(partition) };
  }

  leave(): void {
    this.#connection?.close();
    this.#connection = null;
    this.#epoch = 0;
  }

  async #connect() {
    return (this.#connection ??= await this.#story.connect(this.#memberId));
  }
}

async function withGroup(
  settings: Properties,
  run: (story: Story, member: (id: string) => Member) => Promise<void>,
  startOffset = 0,
): Promise<void> {
  await withBroker({ 'share.coordinator.state.topic.num.partitions': '2' }, async (story) => {
    const topicId = await story.createTopic('t');
    const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value }));
    if (configs.length > 0)
      await story.request(incrementalAlterConfigs, {
        resources: [{ resourceType: GROUP, resourceName: 'g', configs }],
        validateOnly: false,
      });
    const topics = [{ topicId, partitions: [{ partition: 0, stateEpoch: 0, startOffset }] }];
    for (;;) {
      // The first request creates the topic of the share coordinator.
      await story.request(findCoordinator, { keyType: 2, coordinatorKeys: [`g:${topicId}:0`] });
      const { results } = await story.request(initializeShareState.api, { groupId: 'g', topics });
      if (results[0]!.partitions[0]!.errorCode === 0) break;
      await story.wait(10);
    }
    await run(story, (id) => new Member(story, topicId, id));
  });
}

test('delivers each record to one member, and again when it is released', () =>
  withGroup({}, async (story, member) => {
    const [a, b] = [member('a'), member('b')];
    await story.produceTo('t', 0, batch(['one', 'two']));
    await story.produceTo('t', 0, batch(['three']));
    expect(await a.fetch({ maxRecords: 1 })).toMatchObject({ values: ['0:one', '1:two'], acquired: ['0-1×1'] });
    expect(await b.fetch()).toMatchObject({ values: ['2:three'], acquired: ['2-2×1'] });
    expect(await a.acknowledge(0, 0, ACCEPT)).toBe(0);
    expect(await b.acknowledge(1, 1, ACCEPT)).toBe(ErrorCode.INVALID_RECORD_STATE);
    expect(await a.fetch({ acknowledge: [1, 1, RELEASE], maxWaitMs: 0 })).toMatchObject({ acknowledgeErrorCode: 0 });
    expect(await b.fetch()).toMatchObject({ values: ['0:one', '1:two'], acquired: ['1-1×2'] });
    expect(await b.acknowledge(1, 2, REJECT)).toBe(0);
    expect(await a.fetch()).toMatchObject({ values: [], acquired: [] });
  }));

test('wakes a waiting member when a record is produced or released', () =>
  withGroup({}, async (story, member) => {
    const [a, b] = [member('a'), member('b')];
    const waiting = a.fetch({ maxWaitMs: 60_000 });
    await story.wait(10);
    await story.produceTo('t', 0, batch(['one']));
    expect(await waiting).toMatchObject({ values: ['0:one'] });
    const next = b.fetch({ maxWaitMs: 60_000 });
    await story.wait(10);
    await a.acknowledge(0, 0, RELEASE);
    expect(await next).toMatchObject({ values: ['0:one'], acquired: ['0-0×2'] });
  }));

test('delivers records again when their lock expires, or the connection of the member is lost', () =>
  withGroup({ 'share.record.lock.duration.ms': '15000' }, async (story, member) => {
    const [a, b] = [member('a'), member('b')];
    await story.produceTo('t', 0, batch(['one']));
    await a.fetch();
    const start = story.nowMs;
    expect(await b.fetch({ maxWaitMs: 60_000 })).toMatchObject({ values: ['0:one'], acquired: ['0-0×2'] });
    expect(story.nowMs - start).toBeGreaterThanOrEqual(14_000);
    expect(await a.acknowledge(0, 0, ACCEPT)).toBe(ErrorCode.INVALID_RECORD_STATE);
    expect(await b.acknowledge(0, 0, RENEW, { version: 1 })).toBe(ErrorCode.INVALID_REQUEST);
    await story.wait(10_000);
    expect(await b.acknowledge(0, 0, RENEW)).toBe(0);
    await story.wait(10_000);
    expect(await a.fetch()).toMatchObject({ values: [] });
    b.leave();
    expect(await a.fetch({ maxWaitMs: 1_000 })).toMatchObject({ acquired: ['0-0×3'] });
  }));

test('writes rejected records to the dead-letter topic', () =>
  withGroup(
    { 'errors.deadletterqueue.topic.name': 'dlq.t', 'errors.deadletterqueue.copy.record.enable': 'true' },
    async (story, member) => {
      await story.createTopic('dlq.t', { 'errors.deadletterqueue.group.enable': 'true' });
      await story.produceTo('t', 0, batch(['one', 'two', 'three']));
      const a = member('a');
      await a.fetch();
      expect(await a.acknowledge(1, 1, REJECT)).toBe(0);
      while (story.partition('dlq.t', 0)!.log.highWatermark === 0) await story.wait(10);
      const reader = new RecordReader((await story.fetchFrom('dlq.t', 0, 0)).records!);
      reader.nextBatch();
      const { value, headers } = reader.nextRecord()!;
      const text = (bytes: Uint8Array | null) => new TextDecoder().decode(bytes!);
      expect(text(value)).toBe('two');
      expect(headers.map((header) => `${header.key}=${text(header.value)}`)).toEqual([
        '__dlq.errors.topic=t',
        '__dlq.errors.partition=0',
        '__dlq.errors.offset=1',
        '__dlq.errors.group=g',
        '__dlq.errors.delivery.count=1',
        '__dlq.errors.message=Offset rejected by client.',
        '__dlq.errors.copy=whole',
      ]);
      expect(reader.nextRecord()).toBeUndefined();
      expect(await a.acknowledge(0, 0, ACCEPT)).toBe(0);
      a.leave();
      expect(await member('b').fetch({ maxWaitMs: 1_000 })).toMatchObject({ acquired: ['2-2×2'] });
    },
  ));

test('the dead-letter topic distinguishes the last delivery of a record from its rejection', () =>
  withGroup({ 'errors.deadletterqueue.topic.name': 'dlq.t', 'share.delivery.count.limit': '2' }, async (story, member) => {
    await story.createTopic('dlq.t', { 'errors.deadletterqueue.group.enable': 'true' });
    await story.produceTo('t', 0, batch(['one', 'two']));
    const a = member('a');
    await a.fetch();
    await a.acknowledge(0, 1, RELEASE);
    expect(await a.fetch({ maxWaitMs: 1_000 })).toMatchObject({ acquired: ['0-1×2'] });
    for (const [offset, type] of [REJECT, RELEASE].entries()) {
      await a.acknowledge(offset, offset, type);
      while (story.partition('dlq.t', 0)!.log.highWatermark <= offset) await story.wait(10);
    }
    const reasons: string[] = [];
    const reader = new RecordReader((await story.fetchFrom('dlq.t', 0, 0)).records!);
    while (reader.nextBatch())
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord())
        reasons.push(new TextDecoder().decode(record.headers.at(-2)!.value!));
    expect(reasons).toEqual(['Offset rejected by client.', 'Offset delivery count exceeded the threshold.']);
  }));

test('keeps acknowledgements through a crash, and delivers the rest again', () =>
  withGroup({}, async (story, member) => {
    await story.produceTo('t', 0, batch(['one', 'two', 'three']));
    const a = member('a');
    await a.fetch();
    await a.acknowledge(1, 1, ACCEPT);
    await story.killAndStart();
    expect(await member('b').fetch({ maxWaitMs: 5_000 })).toMatchObject({ acquired: ['0-0×1', '2-2×1'] });
  }));

test.each([
  ['latest', 'produced'],
  ['earliest', 'old'],
  ['by_duration:PT1H', 'recent'],
])('begins at share.auto.offset.reset=%s', (reset, first) =>
  withGroup(
    { 'share.auto.offset.reset': reset },
    async (story, member) => {
      await story.produceTo('t', 0, batch([{ value: 'old', timestamp: story.nowMs - 7_200_000 }]));
      await story.produceTo('t', 0, batch([{ value: 'recent', timestamp: story.nowMs }]));
      const a = member('a');
      const fetched = a.fetch({ maxWaitMs: 1_000, maxRecords: 1 });
      await story.wait(100);
      await story.produceTo('t', 0, batch([{ value: 'produced', timestamp: story.nowMs }]));
      expect((await fetched).values.map((value) => value.slice(2))).toEqual([first]);
    },
    -1,
  ),
);

test('a group that starts at the end keeps that position while it has no members', () =>
  withGroup(
    { 'share.auto.offset.reset': 'latest' },
    async (story, member) => {
      await story.produceTo('t', 0, batch(['old']));
      const a = member('a');
      expect(await a.fetch({ maxWaitMs: 1_000 })).toMatchObject({ values: [] });
      a.leave();
      await story.wait(100);
      await story.produceTo('t', 0, batch(['new']));
      expect(await member('b').fetch({ maxWaitMs: 1_000 })).toMatchObject({ values: ['1:new'] });
    },
    -1,
  ));

test('keeps a session in the order of its epochs', () =>
  withGroup({}, async (story, member) => {
    const a = member('a');
    expect(await a.acknowledge(0, 0, ACCEPT, { epoch: 1 })).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
    expect(await a.acknowledge(0, 0, ACCEPT, { epoch: 0 })).toBe(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
    await story.produceTo('t', 0, batch(['one']));
    await a.fetch();
    expect(await a.acknowledge(0, 0, ACCEPT, { epoch: 5 })).toBe(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
    expect(await a.acknowledge(0, 0, ACCEPT, { epoch: -1 })).toBe(0);
    expect(await a.acknowledge(0, 0, ACCEPT, { epoch: 1 })).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
  }));

const values = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

/** Waits for the dead letters of the group, and returns their headers, by batch. */
async function deadLetters(story: Story, count: number): Promise<Record<string, string>[][]> {
  while ((story.partition('dlq.g', 0)?.log.highWatermark ?? 0) < count) await story.wait(10);
  const found: Record<string, string>[][] = [];
  for (const reader = new RecordReader((await story.fetchFrom('dlq.g', 0, 0)).records!); reader.nextBatch();) {
    found.push([]);
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
      const headers = record.headers.map(({ key, value }) => [key.replace('__dlq.errors.', ''), new TextDecoder().decode(value!)]);
      found.at(-1)!.push(Object.fromEntries(headers));
    }
  }
  return found;
}

test('reports a full window to a worker, and counts only unfinished records', () =>
  withGroup({ 'share.partition.max.record.locks': '100' }, async (story, member) => {
    await story.produceTo('t', 0, batch(values(250)));
    const [worker, other] = [member('worker'), member('other')];
    expect(await worker.fetch({ isStrict: true })).toMatchObject({ acquired: ['0-99×1'], recordLocks: 100, isFull: true });
    expect(await worker.fetch({ isStrict: true })).toMatchObject({ acquired: [], isFull: true });
    expect(await other.fetch()).toMatchObject({ acquired: [], recordLocks: null, isFull: false });
    await worker.acknowledge(1, 99, ACCEPT);
    expect(await worker.fetch({ isStrict: true })).toMatchObject({ acquired: ['100-198×1'], isFull: true });
    await worker.acknowledge(100, 198, ACCEPT);
    expect(await worker.fetch({ isStrict: true })).toMatchObject({ acquired: ['199-249×1'], isFull: false });
  }));

test('counts only the deliveries that a closing worker releases as failed, and wakes the next member', () =>
  withGroup({}, async (story, member) => {
    await story.produceTo('t', 0, batch(values(3)));
    const [worker, next] = [member('worker'), member('next')];
    await worker.fetch();
    const waiting = next.fetch({ maxWaitMs: 20_000 });
    await story.wait(10);
    const startMs = story.nowMs;
    await worker.acknowledgeEach(0, [RELEASE], { uncounted: [{ firstOffset: 0, lastOffset: 0 }] });
    expect(await waiting).toMatchObject({ acquired: ['0-0×1'] });
    expect(story.nowMs - startMs).toBeLessThan(1_000);
    await worker.acknowledgeEach(1, [RELEASE], {}, true);
    expect(await next.fetch()).toMatchObject({ acquired: ['1-1×2', '2-2×1'] });
  }));

test('stores a late accept of a worker, and confirms the acknowledgement that the present holder sends meanwhile', () =>
  withGroup({ 'share.record.lock.duration.ms': '15000' }, async (story, member) => {
    await story.produceTo('t', 0, batch(values(3)));
    const [worker, holder] = [member('worker'), member('holder')];
    await worker.fetch();
    expect(await holder.fetch({ maxWaitMs: 60_000 })).toMatchObject({ acquired: ['0-2×2'] });
    const [late, accepted] = await Promise.all([worker.acknowledgeEach(0, [RELEASE, ACCEPT, ACCEPT]), holder.acknowledge(2, 2, ACCEPT)]);
    expect(late).toEqual({ errorCode: ErrorCode.INVALID_RECORD_STATE, refused: [{ firstOffset: 0, lastOffset: 0 }] });
    expect([accepted, await holder.acknowledge(0, 1, RENEW), await holder.acknowledge(1, 1, REJECT)]).toEqual([0, 0, 0]);
    await story.killAndStart();
    expect(await member('next').fetch({ maxWaitMs: 5_000 })).toMatchObject({ acquired: ['0-0×2'] });
  }));

test('stores a late accept in a new session, after the group has had no member', () =>
  withGroup({}, async (story, member) => {
    await story.produceTo('t', 0, batch(values(2)));
    const worker = member('worker');
    await worker.fetch();
    worker.leave();
    await story.wait(100);
    await worker.fetch({ maxRecords: 0 });
    expect(await worker.acknowledgeEach(0, [ACCEPT])).toEqual({ errorCode: 0, refused: null });
    expect(await worker.fetch()).toMatchObject({ acquired: ['1-1×2'] });
  }));

test('refuses malformed tagged fields, and keeps the locks', () =>
  withGroup({}, async (story, member) => {
    await story.produceTo('t', 0, batch(values(1)));
    const worker = member('worker');
    await worker.fetch();
    const uncounted = [{ firstOffset: 5, lastOffset: 0 }];
    expect(await worker.acknowledgeEach(0, [RELEASE], { uncounted })).toEqual({ errorCode: ErrorCode.INVALID_REQUEST, refused: null });
    expect(await worker.acknowledge(0, 0, ACCEPT)).toBe(0);
  }));

const failure = { attempts: 19, exception: 'TypeError', message: 'no such user', stack: 'at send' };

test('writes scattered dead letters in one batch, with the errors of their handlers', () =>
  withGroup({}, async (story, member) => {
    // More than one read of the log is needed.
    for (let count = 0; count < 5; count++) await story.produceTo('t', 0, batch(values(20).map((value) => value.padEnd(2_000))));
    const worker = member('worker');
    await worker.fetch();
    const types = values(100).map((_, offset) => (offset % 2 === 1 && (offset < 40 || offset > 80) ? REJECT : ACCEPT));
    await worker.acknowledgeEach(0, types, { failures: [3, 2].map((offset) => ({ offset, ...failure })) });
    const [letters, ...others] = await deadLetters(story, 30);
    expect(others).toEqual([]);
    expect(letters!.map(({ offset }) => Number(offset))).toEqual(types.flatMap((type, offset) => (type === REJECT ? offset : [])));
    const origin = { topic: 't', partition: '0', group: 'g', 'delivery.count': '1', copy: 'whole' };
    const error = { message: 'no such user', attempts: '19', exception: 'TypeError', stacktrace: 'at send' };
    expect(letters!.slice(0, 2)).toEqual([
      { ...origin, offset: '1', message: 'Offset rejected by client.' },
      { ...origin, offset: '3', reason: 'Offset rejected by client.', ...error },
    ]);
  }));

test.each([
  ['the group does not copy records', { 'errors.deadletterqueue.copy.record.enable': 'false' }, {}],
  ['it would not fit', {}, { 'max.message.bytes': '400' }],
])("leaves the handler's error out of a dead letter if %s", (_, ofGroup, ofTopic) =>
  withGroup(ofGroup, async (story, member) => {
    await story.createTopic('dlq.g', { 'errors.deadletterqueue.group.enable': 'true', ...ofTopic });
    await story.produceTo('t', 0, batch(values(1)));
    const worker = member('worker');
    await worker.fetch();
    await worker.acknowledgeEach(0, [REJECT], { failures: [{ offset: 0, ...failure, stack: 'x'.repeat(500) }] });
    const [letter] = (await deadLetters(story, 1)).flat();
    expect([letter!['message'], letter!['stacktrace']]).toEqual(['Offset rejected by client.', undefined]);
  }),
);

test('describes the first unfinished offset as the start offset', () =>
  withGroup({}, async (story, member) => {
    await story.produceTo('t', 0, batch(values(6)));
    const worker = member('worker');
    await worker.fetch();
    await worker.acknowledgeEach(0, [ACCEPT, ACCEPT, RELEASE, ACCEPT]);
    const topics = [{ topicName: 't', partitions: [0] }];
    const { groups } = await story.request(describeShareGroupOffsetsApi, { groups: [{ groupId: 'g', topics }] });
    expect(groups[0].topics[0].partitions[0]).toMatchObject({ startOffset: 2, lag: 3 });
  }));
