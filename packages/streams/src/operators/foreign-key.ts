/**
 * Joins a table with another one whose key is in its values. Each row subscribes to its foreign key, in the task that has it, and gets the
 * foreign value back: at once, and whenever it changes. A response that is older than the row is ignored, which its hash shows.
 * A deployment can change that hash too, so the row subscribes again unless it has done so since its task began.
 */
import type { Serde } from '@millrace/serialization';
import type { ProcessorSupplier, StreamRecord } from '../processor.js';
import { concat, ints, serdeOf, viewOf, whenRead, writeNow, writeStored } from '../serdes.js';
import type { KeyValueStore, ValueAndTimestamp } from '../state/key-value-store.js';
import { Steps } from '../task/steps.js';
import type { TaskContext, TaskProcessor } from '../task/stream-task.js';
import { MissedDeletions } from './missed-deletions.js';
import { murmur3 } from './murmur3.js';
import { skippingChanges } from './skipped-changes.js';
import { SubscribedRows } from './subscribed-rows.js';
import { TableReader } from './table-reader.js';
import { type Change, type TableView } from './table.js';

/** What the foreign side does with a subscription. The numbers are in the topics. */
const instructions = { delete: 0, deleteAndRespond: 1, respond: 2, respondIfPresent: 3 } as const;
type Instruction = (typeof instructions)[keyof typeof instructions];

export interface Subscription<K> {
  /** Of the row's value; null if it was deleted. */
  readonly hash: Uint8Array | null;
  readonly instruction: Instruction;
  readonly primaryKey: K;
  /** Where the response goes. */
  readonly primaryPartition: number | undefined;
}

export interface SubscriptionResponse<VForeign> {
  readonly hash: Uint8Array | null;
  readonly foreignValue: VForeign | null;
  readonly primaryPartition: number | undefined;
}

type SubscriptionStore<K> = KeyValueStore<Uint8Array, ValueAndTimestamp<Subscription<K>>>;

export interface ForeignKeyOptions<K, V, KForeign, VForeign, VOut> {
  readonly foreignKeyOf: (value: V, key: K) => KForeign | null | undefined;
  readonly join: (value: V, foreign: VForeign | null) => VOut;
  readonly isLeft: boolean;
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  readonly foreignKey: Serde<KForeign>;
  readonly table: TableView<K, V>;
  readonly foreignTable: TableView<KForeign, VForeign>;
  readonly store: string;
  /** The name that serdes get as the topic is the ID of the application, this one and a suffix. */
  readonly topic: string;
  readonly tasks: WeakMap<WeakKey, Subscriber<K, V>>;
}

export interface Subscriber<K, V> {
  readonly subscribed: SubscribedRows;
  /** The row gets a response also without a partner. */
  subscribeAgain(key: K, value: V): void;
}

/** Sends the subscriptions of changed rows. */
export function subscribe<K, V, KForeign, VForeign, VOut>(
  options: ForeignKeyOptions<K, V, KForeign, VForeign, VOut>,
): ProcessorSupplier<K, Change<V>, KForeign | null, Subscription<K>> {
  const { foreignKeyOf, isLeft, foreignKey, value: valueSerde } = options;
  return (given) => {
    const context = given as TaskContext<KForeign | null, Subscription<K>>;
    const topic = `${context.applicationId}-${options.topic}`;
    const keyOf = (value: V | null, key: K): KForeign | null => (value === null ? null : (foreignKeyOf(value, key) ?? null));
    const bytesOf = (key: KForeign | null): Uint8Array => writeNow<KForeign>(foreignKey, `${topic}-fk`, key) ?? new Uint8Array();
    const isSame = (one: KForeign | null, other: KForeign | null): boolean =>
      (one === null) === (other === null) && Buffer.compare(bytesOf(one), bytesOf(other)) === 0;
    const subscribed = new SubscribedRows();
    const senderOf = (record: StreamRecord<K, Change<V>>): ((to: KForeign | null, instruction: Instruction) => void) => {
      const { newValue } = record.value;
      const hash = newValue === null ? null : murmur3(writeNow(valueSerde, `${topic}-vh`, newValue));
      return (to, instruction) => {
        context.change(null, () => subscribed.add(record.key));
        context.forward({
          ...record,
          key: to,
          value: { hash, instruction, primaryKey: record.key, primaryPartition: context.recordMetadata?.partition },
        });
      };
    };
    // The earlier subscription of the row is unknown and stays, but its responses have the hash of another value. This one is always
    // answered, so it replaces or deletes the earlier result.
    const withoutOld = (record: StreamRecord<K, Change<V>>): void =>
      senderOf(record)(keyOf(record.value.newValue, record.key), instructions.respond);
    const subscribeAgain = (key: K, newValue: V): void => {
      const { timestamp, headers } = context.recordContext;
      withoutOld({ key, value: { newValue, oldValue: null, isLatest: true }, timestamp, headers });
    };
    options.tasks.set(context.task, { subscribed, subscribeAgain });
    const processor: TaskProcessor<K, Change<V>> = {
      process: (record) => {
        const { key, value } = record;
        const { newValue, oldValue, isLatest } = value;
        if (!isLatest) return;
        const send = senderOf(record);
        const before = keyOf(oldValue, key);
        let after: KForeign | null;
        try {
          after = keyOf(newValue, key);
        } catch (error) {
          // Subscribing this row again would only repeat its failure.
          subscribed.add(key);
          throw error;
        }
        if (isLeft) {
          if (before !== null && !isSame(before, after)) send(before, instructions.delete);
          if (oldValue !== null || newValue !== null) send(after, instructions.respond);
          return;
        }
        if (newValue !== null && after === null) {
          context.warn(
            'MLR_NO_FOREIGN_KEY',
            'a row has no foreign key, so the join has no result for it: use leftJoin() to keep such rows',
            context,
          );
        }
        if (before === null) {
          if (after !== null) send(after, instructions.respondIfPresent);
        } else if (after === null) send(before, instructions.deleteAndRespond);
        // Without a partner, the row had no result before either, unless it has missed the partner's deletion while it was skipped.
        else if (isSame(before, after)) send(after, value.followsSkipped === true ? instructions.respond : instructions.respondIfPresent);
        else {
          send(before, instructions.delete);
          send(after, instructions.respond);
        }
      },
    };
    return skippingChanges<K, V>(context, (key, old) => bytesOf(keyOf(old, key)), processor, { withoutOld });
  };
}

/** Keeps the subscriptions, and passes each one on with its foreign key. */
export function receive<K, V, KForeign, VForeign, VOut>(
  options: ForeignKeyOptions<K, V, KForeign, VForeign, VOut>,
): ProcessorSupplier<KForeign | null, Subscription<K>, KForeign | null, Subscription<K>> {
  const { key: primaryKey, store } = options;
  return (given) => {
    const context = given as TaskContext<KForeign | null, Subscription<K>>;
    const subscriptions = context.getStateStore<SubscriptionStore<K>>(store);
    const topic = `${context.applicationId}-${options.topic}`;
    return {
      // Without its subscription, a row would miss the foreign value that replaces a bad one.
      keepsWrites: true,
      process: (record) => {
        const { key, value, timestamp } = record;
        const { instruction } = value;
        if (key === null && instruction !== instructions.respond) return context.incomplete('key');
        if (key !== null) {
          const place = concat(prefixOf(options.foreignKey, topic, key), writeNow(primaryKey, `${topic}-pk`, value.primaryKey));
          const isDeleted = instruction === instructions.delete || instruction === instructions.deleteAndRespond;
          subscriptions.put(place, isDeleted ? null : { value, timestamp });
        }
        context.forward(record);
      },
    };
  };
}

/** Responds to a new subscription with the present foreign value. */
export function respond<K, V, KForeign, VForeign, VOut>(
  options: ForeignKeyOptions<K, V, KForeign, VForeign, VOut>,
): ProcessorSupplier<KForeign | null, Subscription<K>, K, SubscriptionResponse<VForeign>> {
  return (given) => {
    const context = given as TaskContext<K, SubscriptionResponse<VForeign>>;
    const subscriptions = context.borrowStore<SubscriptionStore<K>>(options.store);
    // A row that was read early and is absent now may never have been published, and then its deletion is not either.
    const reader: TableReader<KForeign, VForeign> = new TableReader(context, options.foreignTable, (key) => {
      if (reader.latest(key).found !== null) return;
      const { timestamp, headers } = context.recordContext;
      const prefix = prefixOf(options.foreignKey, `${context.applicationId}-${options.topic}`, key);
      for (const { hash, primaryKey, primaryPartition } of subscriptionsOf(subscriptions, prefix))
        context.forward({ key: primaryKey, value: { hash, foreignValue: null, primaryPartition }, timestamp, headers });
    });
    return {
      process: ({ key, value, timestamp, headers }) => {
        const { instruction, hash, primaryKey, primaryPartition } = value;
        const found = key === null ? null : reader.latest(key).found;
        if (instruction === instructions.delete || (instruction === instructions.respondIfPresent && found === null)) return;
        const foreignValue = instruction === instructions.deleteAndRespond ? null : (found?.value ?? null);
        const response = { hash, foreignValue, primaryPartition };
        context.forward({ key: primaryKey, value: response, timestamp: Math.max(timestamp, found?.timestamp ?? -1), headers });
      },
    };
  };
}

/** Sends a changed foreign value to all rows that have subscribed to it. */
export function publish<K, V, KForeign, VForeign, VOut>(
  options: ForeignKeyOptions<K, V, KForeign, VForeign, VOut>,
): ProcessorSupplier<KForeign, Change<VForeign>, K, SubscriptionResponse<VForeign>> {
  return (given) => {
    const context = given as TaskContext<K, SubscriptionResponse<VForeign>>;
    const subscriptions = context.getStateStore<SubscriptionStore<K>>(options.store);
    const topic = `${context.applicationId}-${options.topic}`;
    return {
      process: ({ key, value, timestamp, headers }) => {
        if (key === null) return context.incomplete('key');
        if (!value.isLatest) return;
        const prefix = prefixOf(options.foreignKey, topic, key);
        return new Steps(value.newValue, function* (steps) {
          for (const { hash, primaryKey, primaryPartition } of subscriptionsOf(subscriptions, prefix))
            yield context.forward({ key: primaryKey, value: { hash, foreignValue: steps.data, primaryPartition }, timestamp, headers });
        });
      },
    };
  };
}

function* subscriptionsOf<K>(subscriptions: SubscriptionStore<K>, prefix: Buffer): Generator<Subscription<K>> {
  for (const [place, { value }] of subscriptions.range(prefix, null)) {
    if (Buffer.compare(place.subarray(0, prefix.length), prefix) !== 0) return;
    yield value;
  }
}

/** Joins a row with the response, if the row has not changed since it subscribed. */
export function resolve<K, V, KForeign, VForeign, VOut>(
  options: ForeignKeyOptions<K, V, KForeign, VForeign, VOut>,
): ProcessorSupplier<K, SubscriptionResponse<VForeign>, K, VOut | null> {
  const { table, value: valueSerde, isLeft, join } = options;
  return (given) => {
    const context = given as TaskContext<K, VOut | null>;
    const subscriber = (): Subscriber<K, V> => options.tasks.get(context.task)!;
    const rows = new MissedDeletions(context, table, (key, value) => subscriber().subscribeAgain(key, value));
    // A change that waits in a cache subscribes when it is passed on. The reader calls this again after that.
    const renew = (key: K): void => {
      const { found, isCached } = reader.latest(key);
      if (found === null || isCached || !subscriber().subscribed.beginRenewal(key)) return;
      context.detach(context.recordContext, () => subscriber().subscribeAgain(key, found.value));
    };
    const reader: TableReader<K, V> = new TableReader(context, table, renew);
    const topic = `${context.applicationId}-${options.topic}`;
    return {
      // The rows are in other tasks, and keep their change.
      keepsWrites: true,
      process: (record) => {
        const { hash, foreignValue } = record.value;
        subscriber().subscribed.onResponse(record.key);
        const row = rows.get(record.key);
        const current = row === null ? null : murmur3(writeNow(valueSerde, `${topic}-vh`, row.value));
        if ((hash === null) !== (current === null) || (hash !== null && Buffer.compare(hash, current!) !== 0)) {
          if (!isLeft && foreignValue === null && row !== null) rows.onOutdated(record.key);
          else if (hash !== null && row !== null) renew(record.key);
          return;
        }
        const isResult = row !== null && (foreignValue !== null || isLeft);
        let value: VOut | null;
        try {
          value = isResult ? join(row.value, foreignValue) : null;
        } catch (error) {
          if (!context.canSkip) throw error;
          // The response must not count as replayable, because the foreign value in it can be out of date by then.
          return context.detach(context.recordContext, () => {
            throw error;
          });
        }
        context.forward({ ...record, value });
      },
    };
  };
}

/** Subscriptions are ordered by their foreign key: its length, its bytes, and those of the primary key. */
function prefixOf<KForeign>(foreignKey: Serde<KForeign>, topic: string, key: KForeign): Buffer {
  const bytes = writeNow(foreignKey, `${topic}-fk`, key);
  return concat(ints(bytes.length), bytes);
}

const NO_HASH = 0x80;

/** The version, which says whether there is a hash, the instruction, the hash, the primary key and its partition. */
export function subscriptionSerde<K>(key: Serde<K>, keyTopicOf: (topic: string) => string): Serde<Subscription<K>> {
  return serdeOf<Subscription<K>>(
    (topic, { hash, instruction, primaryKey, primaryPartition }) => {
      const keyBytes = writeStored(key, keyTopicOf(topic), primaryKey);
      return concat(
        Uint8Array.of(hash === null ? 1 | NO_HASH : 1, instruction),
        hash ?? new Uint8Array(),
        keyBytes,
        ints(primaryPartition ?? 0),
      );
    },
    (topic, bytes) => {
      const hasHash = (bytes[0]! & NO_HASH) === 0;
      const hasPartition = (bytes[0]! & ~NO_HASH) > 0;
      const [from, to] = [hasHash ? 18 : 2, hasPartition ? bytes.length - 4 : bytes.length];
      return whenRead(key.deserializer.deserialize(keyTopicOf(topic), bytes.subarray(from, to)), (primaryKey) => ({
        hash: hasHash ? bytes.slice(2, 18) : null,
        instruction: bytes[1] as Instruction,
        primaryKey,
        primaryPartition: hasPartition ? viewOf(bytes).getInt32(to) : undefined,
      }));
    },
  );
}

/** The version, which says whether there is a hash, the hash, and the foreign value if there is one. */
export function responseSerde<VForeign>(value: Serde<VForeign>): Serde<SubscriptionResponse<VForeign>> {
  return serdeOf<SubscriptionResponse<VForeign>>(
    (topic, { hash, foreignValue }) =>
      concat(
        Uint8Array.of(hash === null ? NO_HASH : 0),
        hash ?? new Uint8Array(),
        writeStored(value, topic, foreignValue) ?? new Uint8Array(),
      ),
    (topic, bytes) => {
      const hasHash = (bytes[0]! & NO_HASH) === 0;
      const rest = bytes.subarray(hasHash ? 17 : 1);
      const hash = hasHash ? bytes.slice(1, 17) : null;
      const inner = rest.length === 0 ? null : value.deserializer.deserialize(topic, rest);
      return whenRead(inner, (foreignValue: VForeign | null) => ({ hash, foreignValue, primaryPartition: undefined }));
    },
  );
}
