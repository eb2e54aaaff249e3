/** What the two ends of a Node.js pipeline know about a consumed record. Their packages do not depend on each other. */

/** The chunks that stages have made of one record, as a producer's stream sees them. */
export interface RecordOutputs {
  unwritten: number;
  /** A chunk of another record has followed, or the pipeline has ended without an error. */
  isComplete: boolean;
  /** The streams that are piped into the producer's stream. */
  readonly stages: readonly object[];
}

export const recordOutputs: WeakMap<object, RecordOutputs> = new WeakMap();

/** Runs a function in the trace context of a record. It is empty without a tracer. */
export const recordScopes: WeakMap<object, { runInAsyncScope<T>(run: () => T): T }> = new WeakMap();

/** A record with this property is the copy of a consumed one, so the producer's serializers leave it as it is. */
export const serialized: unique symbol = Symbol.for('millrace.serialized');
