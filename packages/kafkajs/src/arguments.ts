/** Checks of arguments and options. Each throws a KafkaJSNonRetriableError that names the place, the value and what was expected. */
import { valueText } from '@millrace/network-client';
import { KafkaJSNonRetriableError } from './errors.js';

export const MAX_INT32 = 0x7fff_ffff;

export function refuse(place: string, value: unknown, expected: string): never {
  throw new KafkaJSNonRetriableError(`${place}=${valueText(value)}: expected ${expected}`);
}

export function checkText(place: string, value: unknown): void {
  if (typeof value !== 'string') refuse(place, value, 'a string');
}

export function checkName(place: string, value: unknown): void {
  if (typeof value !== 'string' || value === '') refuse(place, value, 'a string that is not empty');
}

export function checkList(place: string, value: unknown): void {
  if (!Array.isArray(value)) refuse(place, value, 'an array');
}

export function checkFilledList(place: string, value: unknown): void {
  if (!Array.isArray(value) || value.length === 0) refuse(place, value, 'an array that is not empty');
}

export function checkFunction(place: string, value: unknown): void {
  if (typeof value !== 'function') refuse(place, value, 'a function');
}

export function checkConstant(place: string, value: unknown, constants: object): void {
  if (Object.values(constants).includes(value)) return;
  refuse(
    place,
    value,
    `one of ${Object.entries(constants)
      .map(([name, number]) => `${number} (${name})`)
      .join(', ')}`,
  );
}

/** Checks a list whose items each name another topic. */
export function checkTopicList(place: string, items: readonly { topic: string }[]): void {
  checkList(place, items);
  const seen = new Set<string>();
  for (const [index, item] of items.entries()) {
    checkText(`${place}[${index}].topic`, item?.topic);
    if (seen.has(item.topic)) refuse(`${place}[${index}].topic`, item.topic, 'each topic only once');
    seen.add(item.topic);
  }
}

/** Also takes digits in a string: offsets are strings, and settings often come from environment variables. */
export function wholeNumber(place: string, value: unknown, min: number = 0, max: number = MAX_INT32): number {
  const number = typeof value === 'number' ? value : /^-?\d+$/.test(String(value)) ? Number(String(value)) : Number.NaN;
  if (!Number.isInteger(number) || number < min || number > max) refuse(place, value, `a whole number from ${min} to ${max}`);
  return number;
}

/** A time or a size. Programs compute them, as in `sessionTimeout / 3`, so a fraction is rounded up. Infinity is the largest value. */
export function amount(place: string, value: unknown, min: number = 0): number {
  const number = typeof value === 'string' && value !== '' ? Number(value) : value;
  if (typeof number !== 'number' || !(number >= min)) refuse(place, value, `a number of at least ${min}`);
  return Math.min(Math.ceil(number), MAX_INT32);
}

/** With a `min` of -2, it may be -1 for the end of a partition and -2 for its start. */
export function offsetNumber(place: string, value: unknown, min: number = 0): number {
  return wholeNumber(place, value, min, Number.MAX_SAFE_INTEGER);
}
