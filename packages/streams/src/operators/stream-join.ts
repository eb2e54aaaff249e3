/** Joins two streams: records with the same key whose times are close enough. Both sides keep their records in a window store. */
import { isPromise } from '@millrace/platform/value-kinds';
import type { Serde } from '@millrace/serialization';
import type { Processor, ProcessorSupplier, StreamRecord } from '../processor.js';
import { concat, ints, longs, now, serdeOf, viewOf, wrapping, writeStored } from '../serdes.js';
import type { KeyValueStore } from '../state/key-value-store.js';
import type { WindowStore } from '../state/window-store.js';
import type { OperatorTime } from '../task/operator-times.js';
import { Steps, type Work } from '../task/steps.js';
import type { TaskContext } from '../task/stream-task.js';
import type { JoinWindows } from '../windows.js';
import { JoinFailures, Pairs } from './join-pairs.js';
import { storedContext } from './stored-record.js';

/** Joins each record with `join`, and then puts it into the store of its side. */
function joining<K, V>(
  context: TaskContext<K, never>,
  store: string,
  join: (steps: { readonly data: StreamRecord<K, V> }) => Work,
): Processor<K, V> {
  const window = context.borrowStore<WindowStore<K, V>>(store);
  function* joinAndStore(steps: { readonly data: StreamRecord<K, V> }): Work {
    yield* join(steps);
    const { key, value, timestamp } = steps.data;
    if (key !== null) window.put(key, value, timestamp);
  }
  return {
    process: (record) => {
      // A record that cannot be stored fails before its results reach functions with side effects.
      if (context.canSkip && record.key !== null) {
        context.checkTime(store);
        context.bytesOf(store, record.key, record.value);
      }
      return new Steps(record, joinAndStore);
    },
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
    const streamTime = context.committedTime(store);
    const limit = context.limitTime();
    const failures = new JoinFailures();
    return joining<K, V>(context, store, function* (steps) {
      const { key, value, timestamp } = steps.data;
      if (key === null) return context.incomplete('key');
      if (value === null) return context.incomplete('value');
      limit.see(timestamp);
      streamTime.ms = Math.max(streamTime.ms, timestamp);
      const timeMs = limit.limited(streamTime.ms);
      const pairs = new Pairs(context, failures, { own: store, other: store }, steps);
      const swapped = (same: K, own: V, other: V): VOut => join(same, other, own);
      const hasExpired = timestamp <= timeMs - sizeMs - graceMs + 1;
      let hasEmittedSelf = hasExpired;
      for (const [time, other] of window.fetchRange(key, Math.max(0, timestamp - beforeMs), Math.max(0, timestamp + afterMs)))
        yield pairs.emit(join, other, time);
      for (const [time, other] of window.fetchRange(steps.data.key, Math.max(0, timestamp - afterMs), Math.max(0, timestamp + beforeMs))) {
        if (time > timestamp && !hasEmittedSelf) {
          hasEmittedSelf = true;
          yield pairs.emit(join, steps.data.value, timestamp);
        }
        yield pairs.emit(swapped, other, time);
      }
      if (!hasEmittedSelf) yield pairs.emit(join, steps.data.value, timestamp);
      pairs.end();
      if (hasExpired && timestamp < timeMs)
        context.late(steps.data, { start: Math.max(0, timestamp - beforeMs), end: timestamp + afterMs }, timeMs - timestamp);
    });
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
  /** The highest timestamp. */
  readonly stream: OperatorTime;
  /** The time of the record without a partner that makes the next search due. As in Java, a search sets it to the last one that it has seen. */
  readonly earliest: OperatorTime;
  readonly failures: JoinFailures;
  readonly nextEmit: OperatorTime;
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

  #side(context: TaskContext<K, VOut>, isLeft: boolean): Processor<K> {
    const { windows, join, isOuter, stores } = this.#options;
    const beforeMs = isLeft ? windows.beforeMs : windows.afterMs;
    const afterMs = isLeft ? windows.afterMs : windows.beforeMs;
    const isOuterSide = isLeft ? isOuter.left : isOuter.right;
    const others = context.getStateStore<WindowStore<K, unknown>>(isLeft ? stores.right : stores.left);
    const unjoined = stores.unjoined === null ? null : context.getStateStore<UnjoinedStore<K>>(stores.unjoined);
    const names = isLeft ? { own: stores.left, other: stores.right } : { own: stores.right, other: stores.left };
    const time = this.#times.get(context.task) ?? {
      stream: context.committedTime(stores.left),
      earliest: context.committedTime(stores.left),
      failures: new JoinFailures(),
      nextEmit: context.localTime(stores.left, 0),
    };
    if (time.earliest.ms < 0) time.earliest.ms = earliestOf(unjoined);
    this.#times.set(context.task, time);
    const joined = (key: K, own: unknown, other: unknown): VOut =>
      isLeft ? join(key, own as VLeft | null, other as VRight | null) : join(key, other as VLeft | null, own as VRight | null);

    const shortestWaitMs = (isOuter.right ? Math.min(beforeMs, afterMs) : windows.afterMs) + windows.graceMs;
    function* dueTimes(): Iterable<number> {
      for (const [{ timestamp }] of unjoined!.all()) yield timestamp + shortestWaitMs + 1;
    }
    const follower = { store: names.own, highest: time.stream, dueTimes, emit: () => new Steps(null, () => emitUnjoined(true)) };
    const limit = context.limitTime(unjoined === null ? undefined : follower);
    const timeMs = (): number => limit.limited(time.stream.ms);
    const isDue = (): boolean => time.earliest.ms + afterMs + windows.graceMs < timeMs();
    /** No further record may come after a new watermark, so its search does not depend on `earliest`. */
    function* emitUnjoined(hasWatermark = false): Work {
      if (unjoined === null || !(hasWatermark || isDue())) return;
      const { headers } = context.recordContext;
      time.nextEmit.ms = context.systemTimeMs + context.emitIntervalMs;
      time.earliest.ms = Infinity;
      const isOpen = { left: false, right: false };
      for (const [unpaired, values] of unjoined.all()) {
        const { key, timestamp } = unpaired;
        time.earliest.ms = timestamp;
        if (isOpen.left && isOpen.right) break;
        // In a backlog, most of the store is ahead of the watermark.
        if (timeMs() < time.stream.ms && timestamp + shortestWaitMs >= timeMs()) break;
        const side = unpaired.isLeft ? 'left' : 'right';
        if (timestamp + (unpaired.isLeft ? windows.afterMs : windows.beforeMs) + windows.graceMs >= timeMs()) {
          isOpen[side] = true;
          yield;
          continue;
        }
        for (const { value } of values) {
          const record = { store: stores[side], key, value, timestamp };
          yield context.detach(storedContext(context, record), () => {
            let result: VOut;
            try {
              result = unpaired.isLeft ? join(key, value as VLeft, null) : join(key, null, value as VRight);
            } catch (error) {
              if (time.failures.isKnown(context, record, error)) return;
              throw error;
            }
            context.forward({ key, value: result, timestamp, headers });
          });
        }
        unjoined.put(unpaired, null);
      }
    }
    const emitLater = (): Steps => new Steps(null, () => emitUnjoined());
    const onPaired = (key: K, timestamp: number): void => {
      const paired = { key, timestamp, isLeft: !isLeft };
      if (unjoined !== null && unjoined.get(paired) !== null) unjoined.put(paired, null);
    };
    // The previous owner of the task can have crashed before its next search.
    if (context.emitIntervalMs > 0 && isDue()) context.defer(emitLater);

    return joining<K, unknown>(context, names.own, function* (steps) {
      const { timestamp } = steps.data;
      limit.see(timestamp);
      if (steps.data.key === null || steps.data.value === null) {
        const { key, value } = steps.data;
        if (isOuterSide && value !== null) context.forward({ ...steps.data, value: joined(key, value, null) });
        else context.incomplete(key === null ? 'key' : 'value');
        time.stream.ms = Math.max(time.stream.ms, timestamp);
        return;
      }
      time.stream.ms = Math.max(time.stream.ms, timestamp);
      if (unjoined !== null && timestamp >= timeMs() && isDue()) {
        if (context.systemTimeMs >= time.nextEmit.ms) yield* emitUnjoined();
        else context.defer(emitLater);
      }
      const to = Math.max(0, timestamp + afterMs);
      const pairs = new Pairs(context, time.failures, names, steps);
      for (const [partnerTime, partner] of others.fetchRange(steps.data.key, Math.max(0, timestamp - beforeMs), to))
        yield pairs.emit(joined, partner, partnerTime, onPaired);
      pairs.end();
      // The stores keep records for a while after their window has closed. One that finds a partner in that time is not lost.
      const overdueMs = timeMs() - to - windows.graceMs;
      if (overdueMs > 0 && (!pairs.hasResult || overdueMs >= beforeMs))
        context.late(steps.data, { start: Math.max(0, timestamp - beforeMs), end: to }, windows.graceMs + overdueMs + 1);
      if (!isOuterSide || pairs.hasResult) return;
      const { key, value } = steps.data;
      if (unjoined === null || to < timeMs()) return context.forward({ ...steps.data, value: joined(key, value, null) });
      const alone = { key, timestamp, isLeft };
      unjoined.put(alone, [...(unjoined.get(alone) ?? []), { isLeft, value }]);
      time.earliest.ms = Math.min(time.earliest.ms, timestamp);
    });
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
    (topic, { key: inner, timestamp, isLeft }) => concat(longs(timestamp), Uint8Array.of(isLeft ? 1 : 0), writeStored(key, topic, inner)),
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
    isLeft ? writeStored(left, topic, value as VLeft) : writeStored(right!, rightTopicOf(topic), value as VRight);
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
