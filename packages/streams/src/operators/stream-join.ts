/** Joins two streams: records with the same key whose times are close enough. Both sides keep their records in a window store. */
import { isPromise } from '@millrace/config/internal/options';
import type { Serde } from '@millrace/serialization';
import type { ProcessorSupplier, StreamRecord } from '../processor.js';
import { concat, ints, longs, now, serdeOf, viewOf, wrapping, writeNow } from '../serdes.js';
import type { KeyValueStore } from '../state/key-value-store.js';
import type { WindowStore } from '../state/window-store.js';
import type { TaskContext } from '../task/stream-task.js';
import type { JoinWindows } from '../windows.js';

/** Puts the records of one side into its store, after they were joined. */
export function joinWindow<K, V>(store: string): ProcessorSupplier<K, V, K, V> {
  return (context) => {
    const window = context.getStateStore<WindowStore<K, V>>(store);
    return {
      process: (record) => {
        context.forward(record);
        if (record.key !== null) window.put(record.key, record.value, record.timestamp);
      },
    };
  };
}

/** Joins a stream with itself: each record with those before it in both roles, and with itself. */
export function selfJoin<K, V, VOut>(
  store: string,
  { beforeMs, afterMs, sizeMs, graceMs }: JoinWindows,
  join: (key: K, left: V, right: V) => VOut,
): ProcessorSupplier<K, V, K, VOut> {
  return (given) => {
    const context = given as TaskContext<K, VOut>;
    const window = context.getStateStore<WindowStore<K, V>>(store);
    let streamTimeMs = -1;
    return {
      process: (record) => {
        const { key, value, timestamp } = record;
        if (key === null || value === null) return context.drop('it has no key or no value, and cannot be joined');
        streamTimeMs = Math.max(streamTimeMs, timestamp);
        const emit = (left: V, right: V, time: number): void =>
          context.forward({ ...record, value: join(key, left, right), timestamp: Math.max(timestamp, time) });
        let hasEmittedSelf = timestamp <= streamTimeMs - sizeMs - graceMs + 1;
        for (const [time, other] of window.fetchRange(key, Math.max(0, timestamp - beforeMs), Math.max(0, timestamp + afterMs)))
          emit(value, other, time);
        for (const [time, other] of window.fetchRange(key, Math.max(0, timestamp - afterMs), Math.max(0, timestamp + beforeMs))) {
          if (time > timestamp && !hasEmittedSelf) {
            hasEmittedSelf = true;
            emit(value, value, timestamp);
          }
          emit(other, value, time);
        }
        if (!hasEmittedSelf) emit(value, value, timestamp);
      },
    };
  };
}

/** A record without a partner so far. */
export interface Unjoined<K> {
  readonly key: K;
  readonly timestamp: number;
  readonly isLeft: boolean;
}

/** The values of both sides share a store: `isLeft` of the key says which serde a value has. */
export interface UnjoinedValue {
  readonly isLeft: boolean;
  readonly value: unknown;
}

type UnjoinedStore<K> = KeyValueStore<Unjoined<K>, UnjoinedValue[]>;

/** What both sides of a join in a task have in common. */
interface JoinTime {
  streamTimeMs: number;
  /** The earliest time of a record without a partner. */
  earliestMs: number;
  nextEmitMs: number;
}

export interface StreamJoinOptions<K, VLeft, VRight, VOut> {
  readonly windows: JoinWindows;
  readonly join: (key: K, left: VLeft | null, right: VRight | null) => VOut;
  /** Whether records of the left and the right side without a partner are results. */
  readonly isOuter: { readonly left: boolean; readonly right: boolean };
  readonly stores: { readonly left: string; readonly right: string; readonly unjoined: string | null };
}

export class StreamJoin<K, VLeft, VRight, VOut> {
  readonly #options: StreamJoinOptions<K, VLeft, VRight, VOut>;
  /** By task, and not by its ID: several instances and test drivers can share a topology. */
  readonly #times = new WeakMap<object, JoinTime>();

  constructor(options: StreamJoinOptions<K, VLeft, VRight, VOut>) {
    this.#options = options;
  }

  readonly left: ProcessorSupplier<K, VLeft, K, VOut> = (context) => this.#side(context as TaskContext<K, VOut>, true);
  readonly right: ProcessorSupplier<K, VRight, K, VOut> = (context) => this.#side(context as TaskContext<K, VOut>, false);

  #side(context: TaskContext<K, VOut>, isLeft: boolean): { process(record: StreamRecord<K>): void } {
    const { windows, join, isOuter, stores } = this.#options;
    const beforeMs = isLeft ? windows.beforeMs : windows.afterMs;
    const afterMs = isLeft ? windows.afterMs : windows.beforeMs;
    const isOuterSide = isLeft ? isOuter.left : isOuter.right;
    const others = context.getStateStore<WindowStore<K, unknown>>(isLeft ? stores.right : stores.left);
    const unjoined = stores.unjoined === null ? null : context.getStateStore<UnjoinedStore<K>>(stores.unjoined);
    const time = this.#times.get(context.task) ?? { streamTimeMs: -1, earliestMs: earliestOf(unjoined), nextEmitMs: 0 };
    this.#times.set(context.task, time);
    const joined = (key: K, own: unknown, other: unknown): VOut =>
      isLeft ? join(key, own as VLeft | null, other as VRight | null) : join(key, other as VLeft | null, own as VRight | null);

    const isDue = (): boolean => time.earliestMs + afterMs + windows.graceMs < time.streamTimeMs;
    const emitUnjoined = (): void => {
      if (unjoined === null || !isDue()) return;
      const { headers } = context.recordContext;
      time.nextEmitMs = context.systemTimeMs + context.emitIntervalMs;
      time.earliestMs = Infinity;
      const isOpen = { left: false, right: false };
      for (const [unpaired, values] of unjoined.all()) {
        const { key, timestamp } = unpaired;
        time.earliestMs = timestamp;
        if (isOpen.left && isOpen.right) break;
        const side = unpaired.isLeft ? 'left' : 'right';
        if (timestamp + (unpaired.isLeft ? windows.afterMs : windows.beforeMs) + windows.graceMs >= time.streamTimeMs) {
          isOpen[side] = true;
          continue;
        }
        for (const { value } of values) {
          const result = unpaired.isLeft ? join(key, value as VLeft, null) : join(key, null, value as VRight);
          context.forward({ key, value: result, timestamp, headers });
        }
        unjoined.put(unpaired, null);
      }
    };

    return {
      process: (record) => {
        const { key, value, timestamp } = record;
        time.streamTimeMs = Math.max(time.streamTimeMs, timestamp);
        if (isOuterSide && key === null && value !== null) return context.forward({ ...record, value: joined(key, value, null) });
        if (key === null || value === null) return context.drop('it has no key or no value, and cannot be joined');
        if (unjoined !== null && timestamp === time.streamTimeMs && isDue()) {
          if (context.systemTimeMs >= time.nextEmitMs) emitUnjoined();
          else context.defer(emitUnjoined);
        }
        const to = Math.max(0, timestamp + afterMs);
        const partners = others.fetchRange(key, Math.max(0, timestamp - beforeMs), to);
        for (const [partnerTime, partner] of partners) {
          const paired = { key, timestamp: partnerTime, isLeft: !isLeft };
          if (unjoined !== null && unjoined.get(paired) !== null) unjoined.put(paired, null);
          context.forward({ ...record, value: joined(key, value, partner), timestamp: Math.max(timestamp, partnerTime) });
        }
        if (!isOuterSide || partners.length > 0) return;
        if (unjoined === null || to < time.streamTimeMs) return context.forward({ ...record, value: joined(key, value, null) });
        time.earliestMs = Math.min(time.earliestMs, timestamp);
        const alone = { key, timestamp, isLeft };
        unjoined.put(alone, [...(unjoined.get(alone) ?? []), { isLeft, value }]);
      },
    };
  }
}

/** After a restart, records can wait in the restored store. */
function earliestOf<K>(unjoined: UnjoinedStore<K> | null): number {
  if (unjoined !== null) for (const [{ timestamp }] of unjoined.all()) return timestamp;
  return Infinity;
}

/** Ordered by time: the time, the side and the key. */
export function unjoinedKey<K>(key: Serde<K>): Serde<Unjoined<K>> {
  return serdeOf<Unjoined<K>>(
    (topic, { key: inner, timestamp, isLeft }) => concat(longs(timestamp), Uint8Array.of(isLeft ? 1 : 0), writeNow(key, topic, inner)),
    (topic, bytes) => ({
      key: now(key.deserializer.deserialize(topic, bytes.subarray(9))),
      timestamp: Number(viewOf(bytes).getBigInt64(0)),
      isLeft: bytes[8] === 1,
    }),
  );
}

/** Both sides share a changelog, but their schemas must not share a subject. */
const rightTopicOf = (topic: string): string => `${topic}-right`;

/**
 * A list of values, each with its side, in the format of Java's ListSerde: 1, the number of values, and for each its length and bytes. A left
 * join stores nothing of its right side, and has no serde for it.
 */
export function unjoinedValues<VLeft, VRight>(left: Serde<VLeft>, right: Serde<VRight> | null): Serde<UnjoinedValue[]> {
  const write = (topic: string, { isLeft, value }: UnjoinedValue): Uint8Array =>
    isLeft ? writeNow(left, topic, value as VLeft) : writeNow(right!, rightTopicOf(topic), value as VRight);
  const readRight = (topic: string, bytes: Uint8Array): VRight => {
    const value = right!.deserializer.deserialize(rightTopicOf(topic), bytes);
    if (!isPromise(value)) return value;
    // Java and version 0.1.0 register the schemas of both sides for the changelog.
    value.catch(() => {});
    return now(right!.deserializer.deserialize(topic, bytes));
  };
  const serde = serdeOf<UnjoinedValue[]>(
    (topic, values) => {
      const parts = values.map((one) => concat(Uint8Array.of(one.isLeft ? 1 : 0), write(topic, one)));
      return concat(Uint8Array.of(1), ints(parts.length), ...parts.flatMap((part) => [ints(part.length), part]));
    },
    (topic, bytes) => {
      const view = viewOf(bytes);
      const values: UnjoinedValue[] = [];
      for (let at = 5; at < bytes.length; at += 4 + view.getInt32(at)) {
        const isLeft = bytes[at + 4] === 1;
        const part = bytes.subarray(at + 5, at + 4 + view.getInt32(at));
        values.push({ isLeft, value: isLeft ? now(left.deserializer.deserialize(topic, part)) : readRight(topic, part) });
      }
      return values;
    },
  );
  if (right === null) return wrapping(serde, { serde: left });
  return wrapping(serde, { serde: left }, { serde: right, topicOf: rightTopicOf }, { serde: right, isOnlyRead: true });
}
