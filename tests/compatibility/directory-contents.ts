/**
 * Fills a data directory and checks it through clients: records with every codec, deleted and compacted records, several segments,
 * settings, groups, an idempotent producer, and open transactions. `add` adds more, and `expectAsLeft` checks that everything is unchanged.
 */
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer, type Transaction } from '@millrace/producer';
import { RecordBatchBuilder } from '@millrace/protocol';
import { expect } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';
import { Peer, type Message } from './differential/peer.js';
import { untilCoordinated } from './differential/scenarios/coordinators.js';
import { succeed } from './foreign-process.js';
import { codecs, standardRecords } from './standard-records.js';

/** Everything that is read back, by request. */
export type Mark = Record<string, unknown>;

interface RunningProducer {
  producerId: number;
  producerEpoch: number;
  sequence: number;
  lastOffset: number;
}

/** A transaction that one broker leaves open for the next. */
interface OpenTransaction {
  producer: Producer;
  txn: Transaction;
}

const PRODUCE_VERSION = 9;
const GROUP = 'readers';
const NEW_GROUP = 'new-readers';
const END_LENGTH = 200;
const COMPACTED_KEYS = 10;
const topics = ['codecs', 'deleted', 'rolled', 'idempotent'];
/** Not in the future, which brokers refuse, and not so old that retention deletes it. */
const base = Date.now() - 3_600_000;

const byText = (one: readonly unknown[], other: readonly unknown[]): number => (String(one) < String(other) ? -1 : 1);

export class Contents {
  readonly #bootstrap: string;
  #producer: RunningProducer | null = null;
  #continued: OpenTransaction | null = null;
  #replaced: OpenTransaction | null = null;
  #peer: Peer;

  constructor(bootstrap: string) {
    this.#bootstrap = bootstrap;
    this.#peer = new Peer(bootstrap, '');
  }

  /** Creates the topics on the first call. */
  async add(turn: number): Promise<Mark> {
    const admin = new Admin({ bootstrapServers: this.#bootstrap });
    try {
      if (turn === 0) await this.#create(admin);
      await this.#produce(turn);
      await admin.deleteRecords([{ topic: 'deleted', partition: 0, beforeOffset: 12 + turn * 3 }]);
      await admin.createTopics([{ topic: `gone-${turn}`, partitions: 1, replicationFactor: 1 }]);
      await admin.deleteTopics([`gone-${turn}`]);
      await admin.createPartitions([{ topic: 'grows', totalCount: turn + 2 }]);
      await admin.alterConfigs([{ type: 'topic', name: 'grows', changes: [{ name: 'retention.ms', value: String(1_000_000 + turn) }] }]);
      await admin.alterConsumerGroupOffsets(GROUP, [
        { topic: 'codecs', partition: 0, offset: 7 + turn, metadata: `turn ${turn}` },
        { topic: 'deleted', partition: 0, offset: 15 },
      ]);
      await this.#continueSequence();
      await this.#transact(admin, turn);
      await this.#compact(turn);
      await this.#join(turn);
      return await this.#look(admin);
    } finally {
      await admin.close();
    }
  }

  async expectAsLeft(left: Mark): Promise<void> {
    const admin = new Admin({ bootstrapServers: this.#bootstrap });
    try {
      for (const topic of [...topics, 'grows']) await this.#peer.topicId(topic);
      // Groups that are not loaded yet are missing in a list of all groups.
      await untilCoordinated(this.#peer);
      expect(await this.#look(admin)).toEqual(left);
      await this.#expectDuplicate();
    } finally {
      await admin.close();
    }
  }

  async close(): Promise<void> {
    this.#peer.close();
    await Promise.all([this.#continued, this.#replaced].map(async (open) => open?.producer.close({ timeoutMs: 0 })));
  }

  async #create(admin: Admin): Promise<void> {
    const made = await admin.createTopics([
      { topic: 'codecs', partitions: 2, replicationFactor: 1 },
      { topic: 'deleted', partitions: 1, replicationFactor: 1 },
      { topic: 'rolled', partitions: 1, replicationFactor: 1, configs: { 'segment.bytes': '1048576', 'index.interval.bytes': '1000' } },
      { topic: 'idempotent', partitions: 1, replicationFactor: 1 },
      { topic: 'grows', partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact,delete' } },
      { topic: 'transactions', partitions: 2, replicationFactor: 1 },
      {
        topic: 'compacted',
        partitions: 1,
        replicationFactor: 1,
        configs: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'segment.ms': '1' },
      },
    ]);
    expect(made.filter(({ error }) => error !== null)).toEqual([]);
  }

  async #produce(turn: number): Promise<void> {
    // Add the large record only once.
    const standard = standardRecords().filter(({ value }) => turn === 0 || (value?.length ?? 0) < 1_000);
    for (const compression of codecs) {
      const producer = new Producer({ bootstrapServers: this.#bootstrap, compression });
      const records = standard.map(({ key, value, headers }) => ({ partition: 0, key, value, headers, timestamp: base }));
      await producer.sendBatch('codecs', records);
      await producer.close();
    }
    const producer = new Producer({ bootstrapServers: this.#bootstrap, batchSize: 4_000 });
    await producer.sendBatch(
      'deleted',
      Array.from({ length: 20 }, (_, index) => ({ value: String(index), timestamp: base + index })),
    );
    for (let index = 0; index < 1_500; index++)
      void producer.send({ topic: 'rolled', key: String(index), value: 'x'.repeat(1_000), timestamp: base + index * 100 });
    await producer.flush();
    await producer.close();
  }

  /** Continues the sequence of one producer, to see whether the broker has kept its state. */
  async #continueSequence(): Promise<void> {
    this.#producer ??= await this.#newProducer();
    for (let count = 0; count < 7; count++) {
      this.#producer.sequence += 2;
      const { errorCode, baseOffset } = await this.#sendAgain();
      expect({ errorCode, baseOffset }).toEqual({ errorCode: 0, baseOffset: this.#producer.lastOffset + 2 });
      this.#producer.lastOffset = baseOffset;
    }
  }

  #transactional(transactionalId: string): Producer {
    return new Producer({ bootstrapServers: this.#bootstrap, transactionalId, transactionTimeoutMs: 600_000 });
  }

  /** Commits one of the transactions that the previous broker left open, fences the producer of the other, and leaves two new ones. */
  async #transact(admin: Admin, turn: number): Promise<void> {
    const begin = async (producer: Producer, partition: number): Promise<OpenTransaction> => {
      const txn = await producer.beginTransaction();
      await txn.send({ topic: 'transactions', partition, value: `turn ${turn}` });
      return { producer, txn };
    };
    const inTransactions = 'in-transactions';
    const place = { topic: 'transactions', partition: 0 };
    if (this.#continued !== null) {
      await this.#continued.txn.commit();
      expect(await admin.listConsumerGroupOffsets(inTransactions, [place])).toMatchObject([{ offset: turn }]);
    }
    this.#continued = await begin(this.#continued?.producer ?? this.#transactional('continued'), 0);
    await this.#continued.txn.sendOffsets({ groupId: inTransactions }, [{ ...place, offset: turn + 1 }]);
    const former = this.#replaced;
    this.#replaced = await begin(this.#transactional('replaced'), 1);
    if (former === null) return;
    await expect(former.txn.commit()).rejects.toMatchObject({ name: 'PRODUCER_FENCED' });
    await former.producer.close();
  }

  /** Waits until the cleaner has removed the old and the aborted values. */
  async #compact(turn: number): Promise<void> {
    const producer = this.#transactional('compacting');
    for (let round = 0; round < 5; round++) {
      const txn = await producer.beginTransaction();
      const keys = Array.from({ length: COMPACTED_KEYS }, (_, key) => String(key));
      await Promise.all(keys.map((key) => txn.send({ topic: 'compacted', key, value: `${turn}.${round}` })));
      // The marker must come more than segment.ms later. Otherwise these values stay in the active segment, which is never cleaned.
      await sleep(5);
      await (round === 3 ? txn.abort() : txn.commit());
    }
    await producer.close();
    const left = async (): Promise<number> => (await this.#values('compacted', 'read_uncommitted')).length;
    await expect.poll(left, { interval: 200 }).toBeLessThan(2 * COMPACTED_KEYS);
  }

  /** Commits with the group protocol of KIP-848. */
  async #join(turn: number): Promise<void> {
    const member = new Consumer({ bootstrapServers: this.#bootstrap, groupId: NEW_GROUP, groupProtocol: 'consumer' });
    member.subscribe('grows');
    while (member.assignment().length < turn + 2) await pollProcessed(member, { timeoutMs: 100 });
    await member.commit([{ topic: 'grows', partition: 0, offset: turn }]);
    await member.close();
  }

  /** Returns key and value of each record before the last stable offset. */
  async #values(topic: string, isolationLevel: 'read_committed' | 'read_uncommitted'): Promise<string[]> {
    const reader = new Consumer({ bootstrapServers: this.#bootstrap, isolationLevel });
    const partitions = await reader.partitionsFor(topic);
    reader.assign(partitions);
    reader.seekToBeginning(partitions);
    const values: string[] = [];
    for (const end of await reader.endOffsets(partitions))
      while ((await reader.position(end)) < end.offset)
        for (const { partition, keyText, valueText } of await reader.poll({ timeoutMs: 100 }))
          values.push(`${partition} ${keyText} ${valueText}`);
    await reader.close();
    return values.toSorted();
  }

  async #newProducer(): Promise<RunningProducer> {
    const answer = await this.#peer.until(
      'InitProducerId',
      5,
      { transactionalId: null, transactionTimeoutMs: 1000 },
      ({ errorCode }) => errorCode === 0,
    );
    const { producerId, producerEpoch } = answer as { producerId: number; producerEpoch: number };
    return { producerId, producerEpoch, sequence: -2, lastOffset: -2 };
  }

  /** Repeats the producer's last batch, which the broker must recognise. */
  async #expectDuplicate(): Promise<void> {
    const { errorCode, baseOffset } = await this.#sendAgain();
    expect({ errorCode, baseOffset }).toEqual({ errorCode: 0, baseOffset: this.#producer!.lastOffset });
  }

  async #sendAgain(): Promise<{ errorCode: number; baseOffset: number }> {
    const { producerId, producerEpoch, sequence } = this.#producer!;
    const builder = new RecordBatchBuilder({ producerId, producerEpoch, baseSequence: sequence });
    for (const value of ['a', 'b']) builder.append(base, null, Buffer.from(`${value}${sequence}`));
    const topicData = [{ name: 'idempotent', partitionData: [{ index: 0, records: builder.build().slice() }] }];
    const answer = await this.#peer.call('Produce', PRODUCE_VERSION, '', { acks: -1, timeoutMs: 10_000, topicData });
    const { responses } = answer as Message & { responses: { partitionResponses: { errorCode: number; baseOffset: number }[] }[] };
    return responses[0]!.partitionResponses[0]!;
  }

  async #look(admin: Admin): Promise<Mark> {
    const described = await admin.describeTopics([...topics, 'grows', 'gone-0']);
    const settings = await admin.describeConfigs(
      ['rolled', 'grows'].map((name) => ({ type: 'topic' as const, name, names: ['retention.ms', 'segment.bytes', 'cleanup.policy'] })),
    );
    const places = topics.map((topic) => ({ topic, partition: 0 }));
    const mark: Mark = {
      topics: described.map(({ topic, topicId, partitions, error }) => [topic, topicId, partitions.length, error?.name]).toSorted(byText),
      settings: settings.map(({ name, configs }) => [name, configs.map((config) => [config.name, config.value]).toSorted(byText)]),
      earliest: (await admin.listOffsets(places.map((place) => ({ ...place, at: 'earliest' as const })))).map(({ offset }) => offset),
      latest: (await admin.listOffsets(places.map((place) => ({ ...place, at: 'latest' as const })))).map(({ offset }) => offset),
      byTime: (await admin.listOffsets([{ topic: 'rolled', partition: 0, at: { timestamp: base + 100_050 } }])).map(({ offset }) => offset),
      committed: (await admin.listConsumerGroupOffsets(GROUP))
        .map(({ topic, partition, offset, metadata }) => [topic, partition, offset, metadata])
        .toSorted(byText),
      groups: (await admin.listConsumerGroups()).map(({ groupId, state, type }) => [groupId, state, type]).toSorted(byText),
      committedByNewGroup: (await admin.listConsumerGroupOffsets(NEW_GROUP)).map(({ offset }) => offset),
      transactions: (await admin.describeTransactions(['continued', 'replaced', 'compacting'])).map(({ partitions, ...transaction }) => ({
        ...transaction,
        partitions: partitions.map(({ topic, partition }) => `${topic}-${partition}`).toSorted(),
      })),
      inTransactions: await this.#values('transactions', 'read_committed'),
      compacted: await this.#values('compacted', 'read_committed'),
      producers: (await admin.describeProducers([{ topic: 'idempotent', partition: 0 }]))[0]?.activeProducers.map(
        ({ producerId, producerEpoch, lastSequence }) => [producerId, producerEpoch, lastSequence],
      ),
    };
    for (const topic of topics) mark[`records of ${topic}`] = await this.#records(topic);
    return mark;
  }

  /** Reads a topic with kcat and returns its offsets and a hash of all records in order. */
  async #records(topic: string): Promise<unknown> {
    const reading = ['-C', '-q', '-J', '-e', '-X', 'check.crcs=true', '-t', topic, '-p', '0'];
    // A busy broker may need more than five seconds for its first response.
    const output = await succeed('kcat', ['-b', this.#bootstrap, '-m', '300', ...reading]);
    const lines = output.trimEnd().split('\n');
    const end = (line: string | undefined): string => (line ?? '').slice(0, END_LENGTH);
    return [lines.length, end(lines[0]), end(lines.at(-1)), createHash('sha256').update(output).digest('hex')];
  }
}
