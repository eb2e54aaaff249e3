import { numberKey } from '@millrace/text/number-text';
import { JsonNumber, type JsonObject, type JsonValue } from '../../json/json-value.js';
import type { DataProblem } from '../../data/data-problem.js';

/** Schemas that one validation may apply to values. Alternatives inside alternatives could otherwise run forever. */
export const MAX_VALIDATION_STEPS = 1_000_000;

/** How deep schemas may apply each other, and values may be nested where they are compared. */
export const MAX_VALIDATION_DEPTH = 500;

/** What is wrong, and the steps that lead to it, innermost first. */
export interface JsonProblem {
  readonly detail: string;
  readonly steps: (string | number)[];
}

/** Ends a validation that exceeds a limit. */
export class ValidationLimit extends Error {}

/** The work that one validation has done so far. */
export interface Run {
  steps: number;
  depth: number;
}

/** The members and items that a schema and its subschemas have checked; kept only if `unevaluatedProperties` or `unevaluatedItems` needs it. */
export class Evaluated {
  readonly properties: Set<string> = new Set();
  readonly items: Set<number> = new Set();

  add(other: Evaluated): void {
    for (const name of other.properties) this.properties.add(name);
    for (const index of other.items) this.items.add(index);
  }
}

/** Checks a value; returns undefined if it is valid. */
export type Check = (value: unknown, run: Run, evaluated: Evaluated | undefined) => JsonProblem | undefined;

/** Whether a pattern matches somewhere in a text; undefined if the pattern cannot be run. */
export type PatternFinder = (pattern: string, text: string) => boolean | undefined;

export interface CheckMaker {
  readonly json: JsonObject;
  readonly finds: PatternFinder;
  readonly checksFormats: boolean;
  /** The check of a schema inside the one that is being compiled. */
  child(json: JsonValue): Check;
}

export function problem(detail: string): JsonProblem {
  return { detail, steps: [] };
}

export function within(found: JsonProblem | undefined, step: string | number): JsonProblem | undefined {
  found?.steps.push(step);
  return found;
}

export function dataProblem({ detail, steps }: JsonProblem): DataProblem {
  const path = steps
    .toReversed()
    .map((step) => (typeof step === 'number' ? `[${step}]` : /^[A-Za-z_$][\w$]*$/.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`));
  return { detail, place: `$${path.join('')}` };
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof JsonNumber);
}

/** What `JSON.stringify` will write for a value: a Date is checked as its text. Parsed JSON stays as it is. */
export function asWritten(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const { toJSON } = value as { readonly toJSON?: unknown };
  return typeof toJSON === 'function' ? (toJSON.call(value) as unknown) : value;
}

/** `JSON.stringify` leaves such members out. */
export function isLeftOut(member: unknown): boolean {
  return member === undefined || typeof member === 'function' || typeof member === 'symbol';
}

/** Returns a function that reads one member of objects; undefined if `JSON.stringify` leaves the member out. */
export function memberReader(name: string): (value: Readonly<Record<string, unknown>>) => unknown {
  const read = (value: Readonly<Record<string, unknown>>) => {
    const member = value[name];
    return typeof member === 'function' || typeof member === 'symbol' ? undefined : member;
  };
  // Every object inherits members such as `constructor`.
  return name in Object.prototype ? (value) => (Object.hasOwn(value, name) ? read(value) : undefined) : read;
}

/** A text that equal values share, whatever the order of their members. */
export function valueKey(value: unknown, depth = 0): string {
  if (depth > MAX_VALIDATION_DEPTH) throw new ValidationLimit(`the value is nested more than ${MAX_VALIDATION_DEPTH} deep`);
  const json = asWritten(value);
  if (Array.isArray(json)) return `[${json.map((item) => valueKey(item, depth + 1)).join()}]`;
  if (json instanceof JsonNumber) return numberKey(json.text);
  if (!isObject(json)) return JSON.stringify(json) ?? 'null';
  return `{${Object.keys(json)
    .filter((key) => !isLeftOut(json[key]))
    .toSorted()
    .map((key) => `${JSON.stringify(key)}:${valueKey(json[key], depth + 1)}`)
    .join()}}`;
}
