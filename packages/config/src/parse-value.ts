/** Parses text by Kafka's types. */
import { doubleOf, doubleText } from '@millrace/text/java-numbers';
import { allowedByCheck, canonicalChoice, checkValue } from './check.js';
import type { Setting, SettingType, SettingValue } from './setting.js';

/** A value, and its text as Kafka prints it. The text of a LONG is exact; the number may be rounded. */
export interface ParsedValue {
  value: SettingValue;
  text: string | null;
}

export type ParseResult = { ok: true; parsed: ParsedValue } | { ok: false; reason: string; allowed: string | null };

/** Parses and checks a value. Ignores surrounding blanks. */
export function parseValue(setting: Setting, text: string | null): ParseResult {
  if (text === null) return { ok: true, parsed: { value: null, text: null } };
  const parsed = parseType(setting.type, text.trim());
  if (typeof parsed === 'string') return { ok: false, reason: parsed, allowed: allowedValues(setting) };
  if (setting.check === undefined) return { ok: true, parsed };
  const wrong = checkValue(setting.check, parsed.value);
  if (wrong !== null) return { ok: false, reason: wrong, allowed: allowedValues(setting) };
  return { ok: true, parsed: { value: canonicalChoice(setting.check, parsed.value), text: parsed.text } };
}

/** Describes the allowed values, as in `a whole number ≥ 1`. Null if every text is allowed. */
export function allowedValues(setting: Setting): string | null {
  const kind = kindInWords[setting.type];
  const check = setting.check === undefined ? null : allowedByCheck(setting.check, kind ?? undefined);
  return check ?? kind;
}

const WHOLE_NUMBER = 'a whole number';
const kindInWords: Record<SettingType, string | null> = {
  BOOLEAN: 'true or false',
  INT: WHOLE_NUMBER,
  SHORT: WHOLE_NUMBER,
  LONG: WHOLE_NUMBER,
  DOUBLE: 'a number',
  STRING: null,
  LIST: 'a list separated by commas',
  CLASS: 'the name of a class',
  PASSWORD: null,
};

const bounds: Record<'INT' | 'SHORT' | 'LONG', bigint> = { INT: 2n ** 31n, SHORT: 2n ** 15n, LONG: 2n ** 63n };

function parseType(type: SettingType, text: string): ParsedValue | string {
  switch (type) {
    case 'BOOLEAN':
      return parseBoolean(text);
    case 'INT':
    case 'SHORT':
    case 'LONG':
      return parseInteger(type, text);
    case 'DOUBLE':
      return parseDouble(text);
    case 'LIST': {
      const list = parseList(text);
      return { value: list, text: list.join(',') };
    }
    default:
      return { value: text, text };
  }
}

function parseBoolean(text: string): ParsedValue | string {
  const lower = text.toLowerCase();
  if (lower !== 'true' && lower !== 'false') return 'Expected value to be either true or false';
  return { value: lower === 'true', text: lower };
}

function parseInteger(type: 'INT' | 'SHORT' | 'LONG', text: string): ParsedValue | string {
  const wrong = `Not a number of type ${type}`;
  if (!/^[+-]?\d{1,40}$/.test(text)) return wrong;
  const exact = BigInt(text.replace(/^\+/, ''));
  if (exact >= bounds[type] || exact < -bounds[type]) return wrong;
  return { value: Number(exact), text: exact.toString() };
}

function parseDouble(text: string): ParsedValue | string {
  const value = doubleOf(text);
  return value === null ? 'Not a number of type DOUBLE' : { value, text: doubleText(value) };
}

/** Splits at commas and trims the entries. Empty text is an empty list. */
export function parseList(text: string): string[] {
  const trimmed = text.trim();
  return trimmed === '' ? [] : trimmed.split(/\s*,\s*/);
}
