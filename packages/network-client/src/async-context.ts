/** A value that follows a call through its awaits. */
import { runtime } from '#runtime';
import type { AsyncContext } from './runtime/runtime.js';

/** In a browser, the value is lost at the first await. */
export function asyncContext<T>(): AsyncContext<T> {
  return runtime.asyncContext<T>();
}
