/**
 * The schemas with which the input of Streams was read. A producer can add fields at any time, and the stores must still accept its records.
 * An object that the application has created has no origin, so it is validated in full.
 */
import type { Codec } from './codec.js';
import type { RegisteredSchema } from './registry/registry-api.js';

export interface Origin<T> {
  readonly target: RegisteredSchema;
  readonly targetCodec: Codec<T>;
  readonly subject: string;
  /** Whether it was read without rules. */
  readonly isPlain: boolean;
  /** Whether the serde uses the latest version, and this one was registered after the start. */
  readonly isNewer: boolean;
}

const origins = new WeakMap<object, Origin<unknown>>();

export function noteOrigin<T>(value: T, origin: Origin<T>): void {
  if (typeof value === 'object' && value !== null) origins.set(value, origin);
}

export function originOf<T>(value: T): Origin<T> | undefined {
  // `noteOrigin` takes only a codec of the value's type.
  return origins.get(value as object) as Origin<T> | undefined;
}
