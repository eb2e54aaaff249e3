import type { ProtoOption, ProtoOptionValue } from './proto-file.js';
import { compareTexts } from '../compare-texts.js';
import type { ExtensionEntry, TypeTable } from './type-table.js';

/** Normalizes the options of an element: full names of extensions, messages instead of paths, sorted, values of one extension merged. */
export function normalizedOptions(options: readonly ProtoOption[], table: TypeTable, scope: string): ProtoOption[] {
  const resolved = options.map((option) => withFullName(option, table, scope)).toSorted((a, b) => compareTexts(a.name, b.name));
  const groups: { readonly option: ProtoOption; readonly values: ProtoOptionValue[] }[] = [];
  for (const option of resolved) {
    const previous = groups.at(-1);
    const isOneMessage = previous?.values[0]?.kind === 'map' && option.value.kind === 'map' && !option.isParenthesized;
    const isOneValue = previous?.option.name === option.name && (option.isParenthesized ? isSingular(option.name, table) : isOneMessage);
    if (previous !== undefined && isOneValue) previous.values.push(option.value);
    else groups.push({ option, values: [option.value] });
  }
  return groups.map(({ option, values }) => {
    const declared = option.isParenthesized ? table.findExtension(`.${option.name}`, '') : undefined;
    return { ...option, value: normalizedValue(mergedValues(values, declared, table, scope), table, scope) };
  });
}

function withFullName(option: ProtoOption, table: TypeTable, scope: string): ProtoOption {
  if (!option.isParenthesized) return asMember(option);
  const extension = table.findExtension(option.name, scope);
  return extension === undefined ? option : { ...option, name: extension.fullName, value: asMessage(option.value) };
}

/** A name with dots, such as `features.field_presence`, is a path into a message. */
function asMember(option: ProtoOption): ProtoOption {
  const [first = '', ...rest] = option.name.split('.');
  const value = rest.reduceRight<ProtoOptionValue>((inner, name) => ({ kind: 'map', entries: new Map([[name, inner]]) }), option.value);
  return { ...option, name: first, value };
}

function asMessage(value: ProtoOptionValue): ProtoOptionValue {
  if (value.kind !== 'option') return value;
  const { name, isParenthesized, value: inner } = value.option;
  return { kind: 'map', entries: new Map([[isParenthesized ? `[${name}]` : name, asMessage(inner)]]) };
}

function isSingular(fullName: string, table: TypeTable): boolean {
  const field = table.findExtension(`.${fullName}`, '')?.field;
  return field !== undefined && field.label !== 'repeated';
}

type DeclaredField = Pick<ExtensionEntry, 'field' | 'scope'>;

/** A repeated field keeps all of its values. For another field, messages are merged, and of other values the last one counts. */
function mergedValues(
  values: readonly ProtoOptionValue[],
  declared: DeclaredField | undefined,
  table: TypeTable,
  scope: string,
): ProtoOptionValue {
  const [first] = values;
  const last = values.at(-1);
  if (first === undefined || last === undefined || values.length === 1) return first ?? { kind: 'list', values: [] };
  if (declared?.field.label === 'repeated' || declared?.field.type.startsWith('map<'))
    return { kind: 'list', values: values.flatMap(valuesOf) };
  const maps = values.filter((value) => value.kind === 'map');
  if (maps.length === values.length) {
    const members = new Map<string, ProtoOptionValue[]>();
    for (const { entries } of maps) {
      for (const [name, value] of entries) {
        const key = entryName(name, table, scope);
        const known = members.get(key);
        if (known === undefined) members.set(key, [value]);
        else known.push(value);
      }
    }
    const merged = [...members].map(([key, list]) => [key, mergedValues(list, memberOf(declared, key, table), table, scope)] as const);
    return { kind: 'map', entries: new Map(merged) };
  }
  return values.some((value) => value.kind === 'list') ? { kind: 'list', values: values.flatMap(valuesOf) } : last;
}

function memberOf(parent: DeclaredField | undefined, key: string, table: TypeTable): DeclaredField | undefined {
  if (key.startsWith('[')) return table.findExtension(`.${key.slice(1, -1)}`, '');
  const entry = parent && table.find(parent.field.type, parent.scope);
  if (entry?.type.kind !== 'message') return undefined;
  const field = [entry.type, ...entry.type.oneofs].flatMap(({ fields }) => fields).find(({ name }) => name === key);
  return field && { field, scope: entry.fullName };
}

function valuesOf(value: ProtoOptionValue): readonly ProtoOptionValue[] {
  return value.kind === 'list' ? value.values : [value];
}

function normalizedValue(value: ProtoOptionValue, table: TypeTable, scope: string): ProtoOptionValue {
  switch (value.kind) {
    case 'number':
      return { kind: 'number', text: normalizedNumber(value.text) };
    case 'map': {
      const entries = [...value.entries]
        .filter(([, entry]) => entry.kind !== 'list' || entry.values.length > 0)
        .map(([key, entry]) => [entryName(key, table, scope), singled(normalizedValue(entry, table, scope))] as const);
      return { kind: 'map', entries: new Map(entries.toSorted(([a], [b]) => compareTexts(a, b))) };
    }
    case 'list':
      return { kind: 'list', values: value.values.map((element) => normalizedValue(element, table, scope)) };
    case 'option':
      return { kind: 'option', option: { ...value.option, value: normalizedValue(value.option.value, table, scope) } };
    default:
      return value;
  }
}

/** Replaces a list of one element with the element. */
function singled(value: ProtoOptionValue): ProtoOptionValue {
  const only = value.kind === 'list' && value.values.length === 1 ? value.values[0] : undefined;
  return only === undefined ? value : singled(only);
}

function entryName(key: string, table: TypeTable, scope: string): string {
  const extension = key.startsWith('[') && key.endsWith(']') ? table.findExtension(key.slice(1, -1), scope) : undefined;
  return extension === undefined ? key : `[${extension.fullName}]`;
}

/** Numbers with more digits are not converted. No Protobuf type can hold them. */
const MAX_DIGITS = 400;

/** Java's default number format: at most three digits after the decimal point, rounded half to even. */
function normalizedNumber(text: string): string {
  if (text.length > MAX_DIGITS) return text;
  if (/^-?0[xX][0-9a-fA-F]+$/.test(text)) return text.startsWith('-') ? `-${BigInt(text.slice(1))}` : String(BigInt(text));
  if (/^-?0[0-7]+$/.test(text)) return text.startsWith('-') ? `-${BigInt(`0o${text.slice(2)}`)}` : String(BigInt(`0o${text.slice(1)}`));
  if (/^-?\d+$/.test(text)) return String(BigInt(text));
  const value = Number(text);
  if (!Number.isFinite(value) || Math.abs(value) >= 1e15) return text;
  const thousandths = value * 1000;
  const floor = Math.floor(thousandths);
  const isHalf = thousandths - floor === 0.5;
  const rounded = isHalf ? (floor % 2 === 0 ? floor : floor + 1) : Math.round(thousandths);
  return String(rounded / 1000);
}
