/** The operators that call one function for each record. It may return a promise. */
import { isPromise } from '@millrace/config/internal/options';
import { checkFunction } from '../arguments.js';
import type { ProcessorContext, ProcessorSupplier, StreamRecord } from '../processor.js';
import { Continuation, type CallOptions, type MaybePromise } from '../promises.js';
import type { TaskContext, TaskProcessor } from '../task/stream-task.js';

export interface CallingOptions<K, V, Result, KOut, VOut> {
  /** Gets key and value. */
  readonly call: (key: K, value: V, options: CallOptions) => MaybePromise<Result>;
  readonly emit: (context: ProcessorContext<KOut, VOut>, record: StreamRecord<K, V>, result: Result) => void;
}

export function calling<K, V, Result, KOut, VOut>({
  call,
  emit,
}: CallingOptions<K, V, Result, KOut, VOut>): ProcessorSupplier<K, V, KOut, VOut> {
  return (context): TaskProcessor<K, V> => {
    const options = { signal: (context as TaskContext<KOut, VOut>).signal };
    return {
      usesContinuations: true,
      process: (record) => {
        const result = call(record.key, record.value, options);
        if (!isPromise(result)) return emit(context, record, result as Result);
        return result.then((awaited) => new Continuation(() => emit(context, record, awaited as Result)));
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
  const isAsync = String((call as { [Symbol.toStringTag]?: string })[Symbol.toStringTag]).startsWith('Async');
  if (call.length >= 3 || isAsync || concurrency !== undefined) return call;
  return (first, second) => (call as (first: First, second: Second) => Result)(first, second);
}

/** What the function of `flatMap` returns. */
export type Many<T> = MaybePromise<Iterable<T>> | AsyncIterable<T>;

/** Collects the results of an async generator, so that they are passed on together. */
export function collected<T>(many: Many<T>): MaybePromise<Iterable<T>> {
  const isAsync = typeof (many as Partial<AsyncIterable<T>> | null)?.[Symbol.asyncIterator] === 'function';
  return isAsync ? collect(many as AsyncIterable<T>) : (many as MaybePromise<Iterable<T>>);
}

async function collect<T>(many: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const one of many) all.push(one);
  return all;
}
