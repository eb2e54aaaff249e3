/** Validates values with zod, Valibot, ArkType or any other library that implements Standard Schema. None of them is imported. */
import { isPromise, valueText } from '@millrace/config/internal/options';
import type { Deserializer, Part, Serializer } from '@millrace/serialization';
import { jsonProblem, pathText } from '@millrace/serialization/internal';
import { captured } from '../captured.js';
import { andThen, mappedDeserializer, mappedSerializer } from '../mapped-serde.js';
import { refusePromise, ValueError } from '../serde-error.js';
import type { Warn } from '../warnings.js';
import type { Path } from './output-differences.js';
import { recordOf, type RecordRules } from './standard-record.js';
import { outputOf, type StandardResult } from './standard-result.js';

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
   * Whether a field may hold its input if a reader of the schema would not get its output back, as after `euros => euros * 100`. With
   * false, such a value is rejected. Default: it may, with one warning.
   */
  allowInput?: boolean;
}

export interface StandardWriting extends Partial<Pick<RecordRules, 'throughJson' | 'fitsInput'>> {
  readonly allowInput?: boolean | undefined;
  readonly warn: Warn;
}

/** Validates values, and writes what `recordOf` chooses. */
export function standardSerializer(
  schema: StandardSchema,
  inner: Serializer<unknown>,
  part: Part,
  { allowInput, warn, fitsInput, throughJson = throughPlainJson }: StandardWriting,
): Serializer<unknown> {
  if (allowInput !== undefined && typeof allowInput !== 'boolean')
    throw new TypeError(`allowInput: expected true or false, got ${valueText(allowInput)}`);
  const standard = schema['~standard'];
  let hasWarned = false;
  const onInput = (path: Path): void => {
    if (allowInput === true || hasWarned) return;
    const cause = `a reader would not get the output of the ${standard.vendor} schema back at ${pathText(path)}`;
    if (allowInput === false) throw new TypeError(`${cause}; transform the value before you write it, or set allowInput: true`);
    hasWarned = true;
    warn(`${cause}, so records hold its input. Set allowInput: true if they may, or false to reject such values`);
  };
  const rules: RecordRules = { validate: (value) => standard.validate(value), throughJson, fitsInput, onInput };
  let isAsync = false;
  const convert = (given: unknown): unknown => {
    refusePromise(given);
    const input = isAsync ? captured(given, 'json') : given;
    const result = andThen(standard.validate(input), (validated) => recordOf(input, outputOf(validated), rules));
    if (isAsync || !isPromise(result)) return result;
    // Only a call shows that a schema is asynchronous. It must not see later changes of the value, so it starts again on a copy.
    isAsync = true;
    Promise.resolve(result).catch(() => {});
    return convert(given);
  };
  return mappedSerializer(inner, part, convert);
}

export function standardDeserializer(schema: StandardSchema, inner: Deserializer<unknown>, part: Part): Deserializer<unknown> {
  const standard = schema['~standard'];
  return mappedDeserializer(inner, part, (value) => andThen(standard.validate(value), outputOf));
}

function throughPlainJson(value: unknown): unknown {
  const problem = jsonProblem(value);
  if (problem !== undefined) throw new ValueError(problem.path, problem.detail);
  return JSON.parse(JSON.stringify(value));
}
