/** Lists the dead letters that wait for a replay, and writes them back to their topics. */
import type { TopicDescription } from '@millrace/admin';
import type { ProducerRecord } from '@millrace/producer';
import { CONSUMER_PREFIX, type DeadLetter, ownHeaders, type ParsedLetter, parseLetter } from './dead-letter.js';
import { Originals } from './originals.js';
import { partitionsOf, readToEnd, requiredTopic, type Session } from './read-to-end.js';
import { progressTopicOf, ReplayProgress } from './replay-progress.js';
import { topicsOfGroups } from './topic-readers.js';

export interface ListDeadLettersOptions {
  /** Only the dead letters of this group. Default: those of all groups. */
  groupId?: string;
  signal?: AbortSignal;
}

export interface ReplayDeadLettersOptions extends ListDeadLettersOptions {
  /** The topic that gets the records, such as a retry topic of the group. Default: the topic of each original. */
  to?: string;
  /** Replays a record although other groups read its topic, and so process it a second time. Default: false. */
  allowOtherGroups?: boolean;
  /** Dead letters that are given up, by their place in the dead-letter topic. No replay sends them. */
  skip?: readonly { readonly partition: number; readonly offset: number }[];
}

export interface ReplayResult {
  readonly replayed: number;
  readonly skipped: number;
}

const encoder = new TextEncoder();

export async function* waitingLetters(session: Session, topic: string, groupId?: string): AsyncGenerator<ParsedLetter[], void, void> {
  const described = await requiredTopic(session, topic);
  const progress = await ReplayProgress.read(session, described);
  for await (const records of readToEnd(session, partitionsOf(described)))
    yield records.map(parseLetter).filter(({ letter }) => letter.groupId === (groupId ?? letter.groupId) && !progress.has(letter));
}

export class Replay {
  readonly #session: Session;
  readonly #topic: string;
  readonly #options: ReplayDeadLettersOptions;
  readonly #originals: Originals;
  /** The targets that were checked, by their name and the group. */
  readonly #targets = new Map<string, TopicDescription>();
  #readers: Promise<Map<string, Set<string>> | null> | null = null;
  #result = { replayed: 0, skipped: 0 };

  constructor(session: Session, topic: string, options: ReplayDeadLettersOptions) {
    this.#session = session;
    this.#topic = topic;
    this.#options = options;
    this.#originals = new Originals(session);
  }

  async run(): Promise<ReplayResult> {
    const { kafka, admin, options } = this.#session;
    const described = await requiredTopic(this.#session, this.#topic);
    const progressTopic = progressTopicOf(this.#topic);
    await admin.ensureTopics([{ topic: progressTopic, partitions: 1, configs: { 'cleanup.policy': 'compact' } }], options);
    // The topic has already accepted records of this size.
    const producer = kafka.producer({ transactionalId: progressTopic, maxRequestSize: 2 ** 27, bufferMemory: 2 ** 27 });
    try {
      // This fences any other replay and ends its transaction, so the progress is final when it is read.
      await producer.transaction(() => {}, options);
      const progress = new ReplayProgress(described);
      for await (const letters of waitingLetters(this.#session, this.#topic, this.#options.groupId)) {
        const done: DeadLetter[] = [];
        const copies: ProducerRecord[] = [];
        try {
          for (const parsed of letters) {
            if (!this.#isSkipped(parsed.letter)) copies.push(await this.#copyOf(parsed));
            done.push(parsed.letter);
          }
        } finally {
          const records = [...copies, ...progress.recordsFor(done)];
          if (done.length > 0) await producer.transaction((one) => Promise.all(records.map((record) => one.send(record))), options);
          this.#result.replayed += copies.length;
          this.#result.skipped += done.length - copies.length;
        }
      }
      return this.#result;
    } catch (error) {
      if (error instanceof Error && this.#result.replayed > 0)
        error.message += ` ${this.#result.replayed} dead letters were replayed, and the next replay continues after them.`;
      throw error;
    } finally {
      await producer.close();
    }
  }

  #isSkipped({ partition, offset }: DeadLetter): boolean {
    return this.#options.skip?.some((one) => one.partition === partition && one.offset === offset) === true;
  }

  async #copyOf(parsed: ParsedLetter): Promise<ProducerRecord> {
    const { letter } = parsed;
    const { origin } = letter;
    const topic = this.#options.to ?? origin?.topic;
    if (topic === undefined) throw this.#refusal(letter, 'does not name the topic of its original. Name a target with `to` (--to)');
    const { partitions } = await this.#targetOf(topic, letter.groupId);
    const content = parsed.isWhole ? letter : await this.#originals.of(parsed);
    if (content === null) throw this.#refusal(letter, 'may lack parts of its original, which has been deleted. Write the record yourself');
    const { key, value } = content;
    const headers = ownHeaders(content.headers);
    if (key === null && value === null && headers.length === 0) throw this.#refusal(letter, 'is empty. Write the record yourself');
    // The copy gets the present time, because retention would soon delete a record with the time of its original.
    if (origin === null) return { topic, key, value, headers };
    if (origin.topic === topic)
      return { topic, key, value, headers, ...(origin.partition < partitions.length && { partition: origin.partition }) };
    // A consumer takes `origin` from these headers if the target is one of its retry topics.
    const history = { ...origin, timestamp: parsed.originTimestamp ?? letter.timestamp, attempts: 0 };
    const added = Object.entries(history).map(([name, text]) => ({ key: CONSUMER_PREFIX + name, value: encoder.encode(String(text)) }));
    return { topic, key, value, headers: [...headers, ...added] };
  }

  #refusal({ partition, offset }: DeadLetter, reason: string): Error {
    const place = `${partition}:${offset}`;
    return new Error(`The dead letter ${place} of ${this.#topic} ${reason}, or give it up with \`skip\` (--skip ${place}).`);
  }

  /** @throws if a write to this topic would do harm */
  async #targetOf(topic: string, groupId: string | null): Promise<TopicDescription> {
    const key = JSON.stringify([topic, groupId]);
    const checked = this.#targets.get(key);
    if (checked !== undefined) return checked;
    if (topic === this.#topic) throw new Error(`A replay cannot write to the dead-letter topic ${topic} itself.`);
    const target = await requiredTopic(this.#session, topic);
    if (this.#options.to === undefined) await this.#refuseCompacted(topic);
    if (this.#options.allowOtherGroups !== true) await this.#refuseOtherReaders(topic, groupId);
    this.#targets.set(key, target);
    return target;
  }

  async #refuseCompacted(topic: string): Promise<void> {
    const { admin, options } = this.#session;
    const [described] = await admin.describeConfigs([{ type: 'topic', name: topic, names: ['cleanup.policy'] }], options);
    if (described!.error !== null) throw described!.error;
    if (described!.configs.some(({ value }) => value?.includes('compact')))
      throw new Error(
        `${topic} is compacted, so a replayed record would replace a newer one with its key. To accept that, name the topic in \`to\` (--to ${topic}).`,
      );
  }

  async #refuseOtherReaders(topic: string, groupId: string | null): Promise<void> {
    const readers = await (this.#readers ??= topicsOfGroups(this.#session));
    const remedy =
      'Name a topic that only the failed group reads in `to` (--to), or accept that with `allowOtherGroups` (--allow-other-groups).';
    if (readers === null)
      throw new Error(
        `Without the permission to describe the cluster and all groups, another group may get the records of ${topic} twice. ${remedy}`,
      );
    const others = [...readers].filter(([id, topics]) => id !== groupId && topics.has(topic)).map(([id]) => id);
    if (others.length > 0)
      throw new Error(`Other groups read ${topic}, and would get the records twice: ${others.sort().join(', ')}. ${remedy}`);
  }
}
