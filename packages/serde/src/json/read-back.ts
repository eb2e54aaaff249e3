/**
 * Reads a candidate for a record back as a reader would, because Standard Schema does not describe transformations. The functions are
 * generators that yield what the library returns, because a schema may be synchronous or not.
 */
import { isPromise } from '@millrace/platform/value-kinds';
import { ValueError } from '../serde-error.js';
import type { Warn } from '../warnings.js';
import { differences, isSameJson, type Path } from './output-differences.js';
import { plainCopy } from './plain-copy.js';
import { pathOf, type StandardResult } from './standard-result.js';

export interface RecordRules {
  readonly validate: (value: unknown) => StandardResult | Promise<StandardResult>;
  /** Returns what a reader parses from the JSON of a value. @throws ValueError */
  readonly throughJson: (value: unknown) => unknown;
  /** Returns the place at which a record violates the registered schema, if that describes the input. */
  readonly misfitOf: ((record: unknown) => string | undefined) | undefined;
  readonly warn: Warn;
  /** How a program keeps the bytes of a topic's keys without the schema. Undefined if the serializer writes only values. */
  readonly keyRecipe: string | undefined;
}

export type Steps<T> = Generator<StandardResult | Promise<StandardResult>, T, StandardResult>;

export interface Failures {
  readonly places: readonly Path[];
  readonly isRejected: boolean;
}

/** The places at which a reader would reject the record, or not get the output. */
export function* failuresOf(record: unknown, output: unknown, { validate, throughJson }: RecordRules): Steps<Failures> {
  try {
    const { value, issues } = yield validate(plainCopy(record) ?? throughJson(record));
    if (!issues) return { places: differences(value, output), isRejected: false };
    return { places: issues.length === 0 ? [[]] : issues.map(pathOf), isRejected: true };
  } catch (error) {
    // A transformation may throw for its own output.
    return { places: [error instanceof ValueError ? error.path : []], isRejected: true };
  }
}

/** A JSON Schema is checked against the value, so a Date must become its text first. */
export function asJson(record: unknown, { throughJson }: RecordRules): unknown {
  return isSameJson(record, record) ? record : throughJson(record);
}

/** Returns a promise only if the schema does. */
export function resultOf(steps: Steps<unknown>): unknown {
  return finished(steps, steps.next());
}

function finished(steps: Steps<unknown>, first: ReturnType<Steps<unknown>['next']>): unknown {
  let step = first;
  while (step.done !== true) {
    if (isPromise(step.value)) {
      return Promise.resolve(step.value).then(
        (result) => finished(steps, steps.next(result)),
        (error: unknown) => finished(steps, steps.throw(error)),
      );
    }
    step = steps.next(step.value as StandardResult);
  }
  return step.value;
}
