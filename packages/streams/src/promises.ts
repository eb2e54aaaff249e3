/** Where functions of the application may return promises, and what happens where they may not. */
import { isPromise } from '@millrace/platform/value-kinds';
import { checkFunction } from './arguments.js';
import { ProgramError } from './streams-error.js';

export type MaybePromise<T> = T | PromiseLike<T>;

/** The last argument of a function that may return a promise. */
export interface CallOptions {
  /** Aborted when the task stops without waiting for the call. Its record is then processed again. */
  readonly signal: AbortSignal;
}

/**
 * A function whose result is `T` fits this type, unless `T` is a promise. A conditional type would also refuse type parameters, and so all
 * generic code. An index is checked by its constraint instead, which is `string`.
 */
export type NoPromise<T> = {
  readonly [kind: string]: unknown;
  readonly promise: 'this function must not return a promise';
}[0 extends 1 & T ? string : [Extract<T, PromiseLike<unknown>>] extends [never] ? string : 'promise'];

export class UnexpectedPromise extends ProgramError {}

/** Other functions can return a promise too, which only shows when they are called. */
export function isDeclaredAsync(call: unknown): boolean {
  return String((call as { [Symbol.toStringTag]?: string } | undefined)?.[Symbol.toStringTag]).startsWith('Async');
}

/** `what` names the operator and the function. @throws UnexpectedPromise */
export function immediate<T>(what: string, result: T): T {
  if (!isPromise(result)) return result;
  result.then(undefined, () => {}); // the error below says what to do
  throw new UnexpectedPromise(`${what} returned a promise, which cannot be awaited here. Await it in a mapValues() of the stream`);
}

/** Returns the function with a check of its result. */
export function synchronous<Parameters extends unknown[], Result>(
  what: string,
  call: (...parameters: Parameters) => Result,
): (...parameters: Parameters) => Result {
  checkFunction(what, call);
  return (...parameters) => immediate(what, call(...parameters));
}

/** A processor's promise can resolve with this. The task calls `run` in the context of the record. */
export class Continuation {
  readonly run: () => unknown;

  constructor(run: () => unknown) {
    this.run = run;
  }
}
