/** Lists the dead letters that wait for a replay, and writes them back to their topics. */
import type { TopicDescription } from '@millrace/admin';
import { CONSUMER_PREFIX, type DeadLetter, ownHeaders, type ParsedLetter, parseLetter, replayedHeaders } from './dead-letter.js';
import { type LetterSource, letterTopic } from './letter-topic.js';
import { Originals } from './originals.js';
import { partitionsOf, readToEnd, requiredTopic, type Session } from './read-to-end.js';
import { progressTopicOf, ReplayProgress } from './replay-progress.js';
import { type ReplayResult, type ReplayStep, ReplayWriter } from './replay-writer.js';
import { topicsOfGroups } from './topic-readers.js';

export interface ListDeadLettersOptions {
  /** Only the dead letters of this group. Without a topic, it names the share group whose dead-letter topic is read. */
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

export interface CountedLetters {
  readonly topicId: string;
  /** By partition, the offset after the last letter that was counted. */
  readonly ends: Readonly<Record<number, number>>;
}

interface Copy extends Pick<DeadLetter, 'key' | 'value' | 'headers'> {
  readonly topic: string;
  readonly partition?: number;
}

/** Kafka's default, for a user who may not read the settings of the topic. */
const DEFAULT_MAX_MESSAGE_BYTES = 1_048_588;
/** The most that a batch and the frame of a codec add to one record, and that the lengths add to a header. */
const BATCH_OVERHEAD_BYTES = 128;
const HEADER_OVERHEAD_BYTES = 10;
/** Bytes that do not compress grow by less than this factor. */
const MAX_GROWTH = 1.01;
const encoder = new TextEncoder();

export async function* waitingLetters(session: Session, source: LetterSource, groupId?: string): AsyncGenerator<DeadLetter, void, void> {
  const described = await letterTopic(session, source);
  if (described === null) return;
  for await (const { letter } of waitingIn(session, described, groupId)) yield letter;
}

export async function* waitingIn(session: Session, topic: TopicDescription, groupId?: string): AsyncGenerator<ParsedLetter, void, void> {
  const progress = await ReplayProgress.read(session, topic);
  for await (const letters of lettersOf(session, topic, groupId))
    for (const parsed of letters) if (!progress.has(parsed.letter)) yield parsed;
}

/** @param counted leaves out the letters that have arrived since a user has counted them */
export async function replayLetters(
  session: Session,
  source: LetterSource,
  options: ReplayDeadLettersOptions,
  counted?: CountedLetters,
): Promise<ReplayResult> {
  const described = await letterTopic(session, source);
  if (described === null) return { replayed: 0, skipped: 0 };
  if (counted !== undefined && counted.topicId !== described.topicId)
    throw new Error(`${described.topic} was deleted and created again since its dead letters were counted. Count them again.`);
  return new Replay(session, described, options).run(counted);
}

async function* lettersOf(session: Session, topic: TopicDescription, groupId?: string): AsyncGenerator<ParsedLetter[], void, void> {
  for await (const records of readToEnd(session, partitionsOf(topic)))
    yield records.map(parseLetter).filter(({ letter }) => letter.groupId === (groupId ?? letter.groupId));
}

class Replay {
  readonly #session: Session;
  readonly #letters: TopicDescription;
  readonly #topic: string;
  readonly #options: ReplayDeadLettersOptions;
  readonly #originals: Originals;
  /** The targets that were checked, by their name and the group. */
  readonly #targets = new Map<string, TopicDescription>();
  /** `max.message.bytes` of each target. */
  readonly #maxBytes = new Map<string, number>();
  #readers: Promise<Map<string, Set<string>> | null> | null = null;

  constructor(session: Session, letters: TopicDescription, options: ReplayDeadLettersOptions) {
    this.#session = session;
    this.#letters = letters;
    this.#topic = letters.topic;
    this.#options = options;
    this.#originals = new Originals(session);
  }

  async run(counted?: CountedLetters): Promise<ReplayResult> {
    const { admin, options } = this.#session;
    await admin.ensureTopics([{ topic: progressTopicOf(this.#topic), partitions: 1, configs: { 'cleanup.policy': 'compact' } }], options);
    const isCounted = ({ letter }: ParsedLetter): boolean => counted === undefined || letter.offset < (counted.ends[letter.partition] ?? 0);
    const writer = new ReplayWriter(this.#session, this.#letters);
    try {
      await writer.start();
      for await (const letters of lettersOf(this.#session, this.#letters, this.#options.groupId))
        await this.#replay(writer, letters.filter(isCounted));
      return writer.result;
    } catch (error) {
      if (error instanceof Error && writer.result.replayed > 0)
        error.message += ` ${writer.result.replayed} dead letters were replayed, and the next replay continues after them.`;
      throw error;
    } finally {
      await writer.close();
    }
  }

  /** Also writes the letters before one that it refuses. */
  async #replay(writer: ReplayWriter, letters: readonly ParsedLetter[]): Promise<void> {
    const steps: ReplayStep[] = [];
    try {
      for (const parsed of letters) {
        const { letter } = parsed;
        if (writer.hasReplayed(letter)) continue;
        const copy = this.#isSkipped(letter) ? null : await this.#copyOf(parsed);
        if (copy === null || !(await this.#mayBeTooLarge(copy))) {
          steps.push({ letter, copy });
          continue;
        }
        await writer.write(steps.splice(0));
        if (!(await writer.writeLarge({ letter, copy })))
          throw this.#refusal(letter, `is too large for ${copy.topic}, also if it is compressed. Raise max.message.bytes of that topic`);
      }
    } finally {
      await writer.write(steps);
    }
  }

  #isSkipped({ partition, offset }: DeadLetter): boolean {
    return this.#options.skip?.some((one) => one.partition === partition && one.offset === offset) === true;
  }

  async #copyOf(parsed: ParsedLetter): Promise<Copy> {
    const { letter } = parsed;
    const { origin } = letter;
    const topic = this.#options.to ?? origin?.topic;
    if (topic === undefined) throw this.#refusal(letter, 'does not name the topic of its original. Name a target with `to` (--to)');
    const { partitions } = await this.#targetOf(topic, letter.groupId);
    const content = parsed.isWhole ? parsed.record : await this.#originals.of(parsed);
    if (content === null) throw this.#refusal(letter, 'may lack parts of its original, which has been deleted. Write the record yourself');
    const { key, value } = content;
    if (key === null && value === null && ownHeaders(content.headers).length === 0)
      throw this.#refusal(letter, 'is empty. Write the record yourself');
    const headers = replayedHeaders(parsed, content, topic);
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

  /** Such a record is written alone. If it aborted a transaction with others, consumers with `read_uncommitted` would get those twice. */
  async #mayBeTooLarge({ topic, key, value, headers }: Copy): Promise<boolean> {
    if (!this.#maxBytes.has(topic)) {
      const { admin, options } = this.#session;
      const [described] = await admin.describeConfigs([{ type: 'topic', name: topic, names: ['max.message.bytes'] }], options);
      this.#maxBytes.set(topic, Number(described!.configs[0]?.value ?? DEFAULT_MAX_MESSAGE_BYTES));
    }
    let bytes = BATCH_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
    for (const header of headers) bytes += encoder.encode(header.key).length + (header.value?.length ?? 0) + HEADER_OVERHEAD_BYTES;
    return bytes * MAX_GROWTH > this.#maxBytes.get(topic)!;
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
