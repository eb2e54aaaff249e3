/** Validates values with zod, Valibot, ArkType or any other library that implements Standard Schema. None of them is imported. */
import { valueText } from '@millrace/config/options';
import { isPromise } from '@millrace/platform/value-kinds';
import type { Deserializer, Part, Serializer } from '@millrace/serialization';
import { jsonProblem } from '@millrace/serialization';
import { captured } from '../captured.js';
import { andThen, mappedDeserializer, mappedSerializer } from '../mapped-serde.js';
import { refusePromise, ValueError } from '../serde-error.js';
import type { Warn } from '../warnings.js';
import { DeclaredDefaults } from './record-search/declared-defaults.js';
import { inputRecords } from './record-search/input-record.js';
import { orderWatcher, sortedKey } from './key-order.js';
import { warnOfLocalTime } from './local-times.js';
import { isSameJson } from './output-differences.js';
import { outputRecord } from './output-record.js';
import { resultOf, type RecordRules, type Steps } from './read-back.js';
import { outputOf, type StandardResult } from './standard-result.js';
import { undeclaredKeys } from './record-search/undeclared-key.js';
import { undeclaredRecords } from './record-search/undeclared-record.js';

/** The part of Standard Schema version 1 that validates values and gives their types. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => StandardResult | Promise<StandardResult>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

export type StandardInput<S extends StandardSchema> = NonNullable<S['~standard']['types']>['input'];
export type StandardOutput<S extends StandardSchema> = NonNullable<S['~standard']['types']>['output'];

/** It keeps its schema, so that a typed topic can tell the type that is written from the type that is read. */
export interface StandardSerializer<S extends StandardSchema> extends Serializer<StandardInput<S>> {
  readonly schema: S;
}

export function isStandardSchema(schema: unknown): schema is StandardSchema {
  if (typeof (schema as Partial<StandardSchema> | null | undefined)?.['~standard']?.validate !== 'function') return false;
  // The result of `z.toJSONSchema` is a JSON Schema, with the interface as a hidden member.
  const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(schema) ?? schema) === null;
  const names = isPlain ? Object.keys(schema as object) : [];
  return (
    names.length === 0 || names.includes('~standard') || Object.values(schema as object).some((member) => typeof member === 'function')
  );
}

export interface StandardOptions {
  /**
   * The side of a Standard Schema that records hold. `output` rejects a value whose output a reader would not get back, as after
   * `euros => euros * 100`. `input` writes the value as it was given, with defaults and without the members that the schema strips.
   * Both sort the members of a key. Default: the output, but with one warning instead of a rejection, and keys have the bytes that
   * Millrace 0.4 writes.
   */
  writes?: 'input' | 'output';
}

export interface StandardWriting extends Partial<Pick<RecordRules, 'throughJson' | 'misfitOf'>> {
  readonly writes: StandardOptions['writes'];
  readonly warn: Warn;
  /** Default: whether the part is `key`. */
  readonly mayWriteKeys?: boolean;
}

/** Validates values, and writes the side that `writes` names. */
export function standardSerializer(
  schema: StandardSchema,
  inner: Serializer<unknown>,
  part: Part,
  { writes, warn, misfitOf, throughJson = throughPlainJson, mayWriteKeys = part === 'key' }: StandardWriting,
): Serializer<unknown> {
  const standard = schema['~standard'];
  const rules: RecordRules = { validate: (value) => standard.validate(value), throughJson, misfitOf, warn, mayWriteKeys };
  const stepsOf = writes === 'input' ? inputRecords(rules, new DeclaredDefaults(standard)) : recordSteps(writes, part, rules);
  const recordOf = (input: unknown, output: unknown): unknown => {
    if (isSameJson(input, output)) return input;
    const result = resultOf(stepsOf(input, output));
    return writes === 'output' ? result : andThen(result, (record) => warnOfLocalTime(record, output, rules));
  };
  let isAsync = false;
  const convert = (given: unknown): unknown => {
    refusePromise(given);
    const input = isAsync ? captured(given, 'json') : given;
    const result = andThen(standard.validate(input), (validated) => recordOf(input, outputOf(validated)));
    if (isAsync || !isPromise(result)) return result;
    // Only a call shows that a schema is asynchronous. It must not see later changes of the value, so it starts again on a copy.
    isAsync = true;
    Promise.resolve(result).catch(() => {});
    return convert(given);
  };
  if (writes !== undefined && mayWriteKeys)
    return mappedSerializer(inner, part, (given) => andThen(convert(given), (key) => sortedKey(key, rules)));
  if (part !== 'key') return mappedSerializer(inner, part, convert);
  const watched = orderWatcher(warn);
  return mappedSerializer(inner, part, (given) => andThen(convert(given), watched));
}

export function standardDeserializer(schema: StandardSchema, inner: Deserializer<unknown>, part: Part): Deserializer<unknown> {
  const standard = schema['~standard'];
  return mappedDeserializer(inner, part, (value) => andThen(standard.validate(value), outputOf));
}

function recordSteps(writes: unknown, part: Part, rules: RecordRules): (input: unknown, output: unknown) => Steps<unknown> {
  if (writes === 'output') return (input, output) => outputRecord(input, output, rules, rejectOutput);
  if (writes === undefined) return part === 'key' ? undeclaredKeys(rules) : undeclaredRecords(rules);
  throw new TypeError(`writes: expected 'input' or 'output', got ${valueText(writes)}`);
}

/** The schema is at fault, and not the record. */
function rejectOutput(place: string): never {
  throw new TypeError(
    `a reader would not get the output of the schema back at ${place}; transform the value before you write it, or set writes: 'input'`,
  );
}

function throughPlainJson(value: unknown): unknown {
  const problem = jsonProblem(value);
  if (problem !== undefined) throw new ValueError(problem.path, problem.detail);
  return JSON.parse(JSON.stringify(value));
}
