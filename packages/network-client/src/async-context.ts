/** A value that follows a call through its awaits. */
import { runtime } from '#runtime';
import type { AsyncContext } from './runtime/runtime.js';

/** Null in a browser, which has no such context. */
export function asyncContext<T>(): AsyncContext<T> | null {
  return runtime.asyncContext<T>();
}
