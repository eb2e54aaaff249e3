/** The operators that call one function for each record. It may return a promise. */
import { isPromise } from '@millrace/platform/value-kinds';
import { checkFunction } from '../arguments.js';
import type { ProcessorContext, ProcessorSupplier, StreamRecord } from '../processor.js';
import { Continuation, isDeclaredAsync, type CallOptions, type MaybePromise } from '../promises.js';
import { Original } from '../task/snapshot.js';
import { Steps } from '../task/steps.js';
import type { TaskContext, TaskProcessor } from '../task/stream-task.js';

export interface CallingOptions<K, V, Result, KOut, VOut> {
  /** Gets key and value. */
  readonly call: (key: K, value: V, options: CallOptions) => MaybePromise<Result>;
  readonly emit: (context: ProcessorContext<KOut, VOut>, record: StreamRecord<K, V>, result: Result) => Steps | void;
  /** The application's function, if that is not `call` itself. */
  readonly wraps?: unknown;
}

/** What async generators have yielded, if it has an object twice that cannot be copied. All results then have the last content of that object. */
const repeatingLists = new WeakSet<object>();

export function calling<K, V, Result, KOut, VOut>({
  call,
  emit,
  wraps = call,
}: CallingOptions<K, V, Result, KOut, VOut>): ProcessorSupplier<K, V, KOut, VOut> {
  const callsAsyncFunction = isDeclaredAsync(wraps);
  return (given): TaskProcessor<K, V> => {
    const context = given as TaskContext<KOut, VOut>;
    const options = { signal: context.signal };
    const emitAwaited = (record: StreamRecord<K, V>, result: Result): Steps | void => {
      if (repeatingLists.has(result as object)) {
        context.warn(
          'MLR_REUSED_YIELD',
          'an async generator has yielded the same object twice, which cannot be copied: yield a new object each time',
          context,
        );
      }
      return emit(context, record, result);
    };
    return {
      usesContinuations: true,
      callsAsyncFunction,
      process: (record) => {
        const result = call(record.key, record.value, options);
        if (!isPromise(result)) return emit(context, record, result as Result);
        const kept = context.keep(record);
        return result.then((awaited) => new Continuation(() => emitAwaited(kept, awaited as Result)));
      },
    };
  };
}

/**
 * Returns the function so that it only gets `CallOptions` if it can want them. Otherwise `peek(console.log)` would print them, and an
 * optional third parameter would get them.
 */
export function withCallOptions<First, Second, Result>(
  operator: string,
  call: (first: First, second: Second, options: CallOptions) => Result,
  concurrency: number | undefined,
): typeof call {
  checkFunction(operator, call);
  if (call.length >= 3 || isDeclaredAsync(call) || concurrency !== undefined) return call;
  return (first, second) => (call as (first: First, second: Second) => Result)(first, second);
}

/** What the function of `flatMap` returns. */
export type Many<T> = MaybePromise<Iterable<T>> | AsyncIterable<T>;

/** Up to this length, a list is passed on in one piece. */
const SHORT_LIST = 64;

/** An iterator is never paused, because it can read objects that change meanwhile. */
export function forwardEach<T, K, V>(
  results: Iterable<T>,
  record: StreamRecord<K, V>,
  forward: (result: T, record: StreamRecord<K, unknown>) => void,
): Steps | void {
  if (Array.isArray(results) && results.length > SHORT_LIST)
    return new Steps({ ...record, value: results as T[] }, function* (steps) {
      for (let index = 0; index < steps.data.value.length; index++) yield forward(steps.data.value[index]!, steps.data);
    });
  for (const result of results) forward(result, record);
}

/** Collects the results of an async generator, so that they are passed on together. */
export function collected<T>(many: Many<T>): MaybePromise<Iterable<T>> {
  const isAsync = typeof (many as Partial<AsyncIterable<T>> | null)?.[Symbol.asyncIterator] === 'function';
  return isAsync ? collect(many as AsyncIterable<T>) : (many as MaybePromise<Iterable<T>>);
}

/** A generator goes on after a `yield`, and can change what it has yielded. */
async function collect<T>(many: AsyncIterable<T>): Promise<T[]> {
  const originals: Original<T>[] = [];
  const uncopied = new Set<T>();
  let repeats = false;
  for await (const one of many) {
    const original = new Original(one);
    originals.push(original);
    repeats ||= uncopied.has(one);
    if (original.isIncomplete && !Object.isFrozen(one)) uncopied.add(one);
  }
  const all = originals.map((original) => original.get());
  if (repeats) repeatingLists.add(all);
  return all;
}
