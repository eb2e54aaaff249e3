/** Validates values with zod, Valibot, ArkType or any other library that implements Standard Schema. None of them is imported. */
import { valueText } from '@millrace/config/options';
import { isPromise } from '@millrace/platform/value-kinds';
import type { Deserializer, Part, Serializer } from '@millrace/serialization';
import { jsonProblem } from '@millrace/serialization';
import { captured } from '../captured.js';
import { andThen, mappedDeserializer, mappedSerializer } from '../mapped-serde.js';
import { refusePromise, ValueError } from '../serde-error.js';
import { DeclaredDefaults } from './record-search/declared-defaults.js';
import { inputRecords } from './record-search/input-record.js';
import { warnOfLocalTime } from './local-times.js';
import { isSameJson } from './output-differences.js';
import { outputRecord } from './output-record.js';
import { resultOf, type RecordRules } from './read-back.js';
import { sortedKey } from './sorted-key.js';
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
   * The side of a Standard Schema that records hold. `'output'` rejects a value that a reader would not get back. `'input'` writes it as
   * given, even a masked field, but with defaults and without stripped members. Default: `'output'` for values. A key needs this option,
   * unless it is a string, number or boolean that the schema leaves unchanged.
   */
  writes?: 'input' | 'output';
}

export interface StandardWriting extends Partial<Pick<RecordRules, 'throughJson' | 'misfitOf'>>, Pick<RecordRules, 'warn' | 'keyRecipe'> {
  readonly writes: StandardOptions['writes'];
  /** How the program sets `writes` for this part alone, for error messages. */
  readonly optionText: (side: 'input' | 'output') => string;
}

/** The end of each recipe for the keys of an existing topic. */
export const AS_STORED: string =
  'and pass each key as the topic stores it. Without the schema, nothing adds a default, strips a member, changes a value or orders the members, ' +
  'so print some stored keys with millrace console-consumer --formatter-property print.key=true, and build yours in that form';

/** Validates values, and writes the side that `writes` names. */
export function standardSerializer(
  schema: StandardSchema,
  inner: Serializer<unknown>,
  part: Part,
  writing: StandardWriting,
): Serializer<unknown> {
  const standard = schema['~standard'];
  const { writes, warn, misfitOf, throughJson = throughPlainJson, keyRecipe } = writing;
  const rules: RecordRules = { validate: (value) => standard.validate(value), throughJson, misfitOf, warn, keyRecipe };
  const recordOf = recordMaker(writing, rules, standard);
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
  if (writes === undefined || keyRecipe === undefined) return mappedSerializer(inner, part, convert);
  return mappedSerializer(inner, part, (given) => andThen(convert(given), (key) => sortedKey(key, rules)));
}

export function standardDeserializer(schema: StandardSchema, inner: Deserializer<unknown>, part: Part): Deserializer<unknown> {
  const standard = schema['~standard'];
  return mappedDeserializer(inner, part, (value) => andThen(standard.validate(value), outputOf));
}

/** Its errors are TypeErrors, because the program is at fault, and not the record. */
function recordMaker(
  { writes, keyRecipe, optionText }: StandardWriting,
  rules: RecordRules,
  standard: object,
): (input: unknown, output: unknown) => unknown {
  if (writes === 'input') {
    const stepsOf = inputRecords(rules, new DeclaredDefaults(standard));
    return (input, output) =>
      isSameJson(input, output) ? input : andThen(resultOf(stepsOf(input, output)), (record) => warnOfLocalTime(record, output, rules));
  }
  if (writes !== undefined && writes !== 'output') throw new TypeError(`writes: expected 'input' or 'output', got ${valueText(writes)}`);
  // Either side can have other bytes than the keys that a topic already has, so the program must choose.
  if (writes === undefined && keyRecipe !== undefined)
    return (input, output) => {
      if (input === output && typeof input !== 'object') return input;
      const what = typeof input === 'object' ? 'that is an object or an array' : 'that its schema changes';
      throw new TypeError(`a key ${what} needs the option writes. ${keyRecipe}. For a new topic, set ${optionText('output')}`);
    };
  const reject = (place: string): never => {
    throw new TypeError(
      `a reader would not get the output of the schema back at ${place}; transform the value before you write it, and remove that transformation from the schema. ` +
        `Only if the schema hashes or masks nothing, you can set ${optionText('input')}, which stores the value as you gave it`,
    );
  };
  return (input, output) => (isSameJson(input, output) ? input : resultOf(outputRecord(input, output, rules, reject)));
}

function throughPlainJson(value: unknown): unknown {
  const problem = jsonProblem(value);
  if (problem !== undefined) throw new ValueError(problem.path, problem.detail);
  return JSON.parse(JSON.stringify(value));
}
