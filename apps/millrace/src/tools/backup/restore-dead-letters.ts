/**
 * A dead letter names the topic and the offset of its original, and the progress of a replay names the ID and an offset of the dead-letter
 * topic. A restore changes all of these, so it rewrites them. Otherwise a replay would send other jobs, or the same ones again.
 */
import { DELETED_OFFSET, originOf, parseProgressKey, progressKey, progressTopicOf, withOrigin } from '@millrace/client/internal';
import { partitionKey } from '@millrace/network-client';
import type { ToolIo } from '../../cli/io.js';
import type { SavedTopic } from './manifest.js';
import { OffsetMap } from './offset-map.js';
import { checkFiles, savedBatches, type PartitionFile } from './partition-file.js';
import type { Content } from './record-writer.js';
import type { Target } from './restore-partition.js';
import type { Transfer } from './transfer.js';

const TIMEOUT_MS = 60_000;
const decoder = new TextDecoder();

/** Selects the progress of replays together with its dead-letter topic, because the translation needs both. */
export function withReplayProgress(
  topics: readonly SavedTopic[],
  isTopic: (name: string) => boolean,
  filesOf: (topic: SavedTopic) => PartitionFile[],
  io: ToolIo,
): SavedTopic[] {
  const owners = new Map(topics.map(({ topic }) => [progressTopicOf(topic), topic]));
  return topics.filter((saved) => {
    const owner = owners.get(saved.topic);
    const isNamed = isTopic(saved.topic);
    return owner !== undefined && isTopic(owner) !== isNamed && hasProgress(filesOf(saved), io) ? !isNamed : isNamed;
  });
}

/** The name alone could also be that of a user's topic. */
function hasProgress(files: readonly PartitionFile[], io: ToolIo): boolean {
  const filled = files.find(({ saved }) => saved.records > 0);
  if (filled === undefined) return false;
  checkFiles([filled], io);
  for (const [first] of savedBatches(filled)) return parseProgressKey(textOf(first!.key)) !== null;
  return false;
}

export class DeadLetterLinks {
  /** The topics in which a dead letter was changed. */
  readonly changedTopics: Set<string> = new Set();
  readonly #io: ToolIo;
  /** By their former names. */
  readonly #targets: ReadonlyMap<string, Target>;
  readonly #unchecked: Set<Target>;
  readonly #offsets = new Map<Target, OffsetMap>();
  /** By the former name of their progress topic. */
  readonly #letterTopics = new Map<string, { readonly saved: SavedTopic; readonly newId: string }>();

  private constructor(io: ToolIo, targets: readonly Target[], others: readonly Target[]) {
    this.#io = io;
    this.#targets = new Map([...targets, ...others].map((one) => [partitionKey(one.file.topic, one.partition), one]));
    this.#unchecked = new Set(others);
  }

  /**
   * Call it when the topics exist.
   * @param others the partitions of the backup that this run leaves out, as another run would restore them
   */
  static async read(
    { admin, client, io }: Transfer,
    topics: readonly SavedTopic[],
    targets: readonly Target[],
    others: readonly Target[],
  ): Promise<DeadLetterLinks> {
    // If the cluster still has the very topic that was saved, and this run makes no copy of it, its dead letters are right as they are.
    const ids = new Map(others.length === 0 ? [] : (await admin.listTopics()).map(({ topic, topicId }) => [topic, topicId]));
    const originals = new Set(topics.filter(({ topic, topicId }) => ids.get(topic) === topicId).map(({ topic }) => topic));
    const links = new DeadLetterLinks(
      io,
      targets,
      others.filter(({ file }) => !originals.has(file.topic)),
    );
    const newNames = new Map(targets.map(({ file, topic }) => [file.topic, topic]));
    for (const saved of topics.filter(({ topic }) => newNames.has(topic) && newNames.has(progressTopicOf(topic)))) {
      const name = newNames.get(saved.topic)!;
      // A broker may not know a new topic yet.
      const newId = await client.retry(`Reading the ID of ${name}`, TIMEOUT_MS, async () => {
        const { error, topicId } = (await admin.describeTopics([name]))[0]!;
        if (error !== null) throw error;
        return topicId;
      });
      links.#letterTopics.set(progressTopicOf(saved.topic), { saved, newId });
    }
    return links;
  }

  /** Returns the record as it belongs into the target. */
  rewrite({ file, topic }: Target, record: Content): Content {
    const letters = this.#letterTopics.get(file.topic);
    const progress = letters === undefined ? null : this.#progressOf(record, letters.saved, letters.newId);
    if (progress !== null) return progress;
    const letter = record.headers.length === 0 ? null : this.#letterOf(record);
    if (letter !== null) this.changedTopics.add(topic);
    return letter ?? record;
  }

  /** Returns null if the record stays as it is. A replay then ignores it, because it has the ID of another topic. */
  #progressOf({ key, value, headers, timestamp }: Content, letters: SavedTopic, newId: string): Content | null {
    const place = parseProgressKey(textOf(key));
    const target = place?.topicId === letters.topicId ? this.#targets.get(partitionKey(letters.topic, place.partition)) : undefined;
    if (target === undefined || !/^\d+$/.test(textOf(value))) return null;
    const lastReplayed = this.#offsetsOf(target).from(Number(textOf(value)) + 1) - 1;
    if (lastReplayed < 0) return null;
    return { key: Buffer.from(progressKey({ ...place!, topicId: newId })), value: Buffer.from(String(lastReplayed)), headers, timestamp };
  }

  /** Returns null if the record stays as it is. */
  #letterOf({ key, value, headers, timestamp }: Content): Content | null {
    const origin = originOf(headers);
    const target = origin === null ? undefined : this.#targets.get(partitionKey(origin.topic, origin.partition));
    if (origin === null || target === undefined) return null;
    // No restored record can be mistaken for an original outside this range.
    const isInRange = origin.offset >= target.base && origin.offset < target.file.saved.nextOffset;
    const offset = this.#offsetsOf(target).of(origin.offset) ?? (isInRange ? DELETED_OFFSET : origin.offset);
    if (offset === origin.offset && target.topic === origin.topic) return null;
    return { key, value, headers: withOrigin(headers, target.topic, offset), timestamp };
  }

  #offsetsOf(target: Target): OffsetMap {
    if (this.#unchecked.delete(target)) checkFiles([target.file], this.#io);
    if (!this.#offsets.has(target)) this.#offsets.set(target, new OffsetMap(target.file, target.base));
    return this.#offsets.get(target)!;
  }
}

function textOf(bytes: Uint8Array | null): string {
  return bytes === null ? '' : decoder.decode(bytes);
}
