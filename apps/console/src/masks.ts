/**
 * Hides fields of records from some roles. Masking follows decoding and precedes all else, so that lists, searches and exports never
 * have the value. Whatever cannot be read as fields is hidden as a whole.
 */
import { parseJsonFile, readJson, writeJson } from '@millrace/text';
import { roles, type Role } from './api.js';
import { membersOf } from './values/trees.js';

export const MASK = '••••••';

/** The names that lead to a field. An empty path stands for the whole. */
export type FieldPath = readonly string[];

/** What one role must not see in one topic. */
export type TopicMasks = Readonly<Record<'key' | 'value' | 'headers', readonly FieldPath[]>>;

interface Rule {
  readonly topics: readonly string[];
  readonly roles: readonly Role[];
  readonly fields: readonly FieldPath[];
}

export class Masks {
  readonly #rules: readonly Rule[];

  /** @throws TextFileError or TypeError that names the wrong rule */
  constructor(text: string) {
    const rules = parseJsonFile(text, 'the masks');
    if (!Array.isArray(rules))
      throw new TypeError('the masks: expected a list such as [{ "topics": ["orders"], "fields": ["value.email"] }]');
    this.#rules = rules.map((rule, index) => ruleOf(rule, `the masks, rule ${index + 1}`));
  }

  /** Whether a rule would never apply, if everybody has this role. */
  hasRuleWithout(role: Role): boolean {
    return this.#rules.some((rule) => !rule.roles.includes(role));
  }

  /** Null if the role may see everything. */
  of(topic: string, role: Role): TopicMasks | null {
    const rules = this.#rules.filter((rule) => rule.roles.includes(role) && rule.topics.some((pattern) => isMatch(pattern, topic)));
    const fields = rules.flatMap((rule) => rule.fields);
    const below = (part: string): FieldPath[] => fields.flatMap(([first, ...rest]) => (first === part ? [rest] : []));
    return fields.length === 0 ? null : { key: below('key'), value: below('value'), headers: below('headers') };
  }
}

/**
 * Other levels may come between the names of a path, so that lists, unions and envelopes do not let a field slip through. A text that
 * holds JSON is masked inside.
 */
export function maskedTree(tree: unknown, paths: readonly FieldPath[]): unknown {
  if (paths.some((path) => path.length === 0)) return MASK;
  if (Array.isArray(tree)) return tree.map((item) => maskedTree(item, paths));
  const text = tree instanceof Uint8Array ? Buffer.from(tree).toString() : tree;
  if (typeof text === 'string' && /^\s*[[{]/.test(text)) return maskedText(text, paths);
  const members = membersOf(tree);
  if (members === null) return tree;
  return new Map(Array.from(members, ([name, member]) => [name, maskedTree(member, pathsBelow(name, paths))]));
}

export function isMaskedHeader(name: string, paths: readonly FieldPath[]): boolean {
  return paths.some((path) => path.length === 0 || path.join('') === plainName(name));
}

function maskedText(text: string, paths: readonly FieldPath[]): string {
  try {
    return writeJson(maskedTree(readJson(text), paths));
  } catch {
    return MASK;
  }
}

function pathsBelow(name: string, paths: readonly FieldPath[]): readonly FieldPath[] {
  // Flattened records have names such as `card.number` or `card_number`.
  const names = new Set([name, ...name.split('.')].map(plainName));
  const rests = paths.flatMap((path) =>
    path.flatMap((_, index) => (names.has(path.slice(0, index + 1).join('')) ? [path.slice(index + 1)] : [])),
  );
  return rests.length === 0 ? paths : [...new Map([...paths, ...rests].map((path) => [path.join('.'), path])).values()];
}

/** Protobuf's JSON writes `card_number` as `cardNumber`. */
function plainName(name: string): string {
  return name.normalize().toLowerCase().replaceAll(/[._-]/g, '');
}

/** `*` stands for any characters. */
function isMatch(pattern: string, topic: string): boolean {
  const [first = '', ...rest] = pattern.split('*');
  const last = rest.pop();
  if (last === undefined) return topic === pattern;
  let at = topic.startsWith(first) ? first.length : Infinity;
  for (const part of rest) at = topic.includes(part, at) ? topic.indexOf(part, at) + part.length : Infinity;
  return topic.endsWith(last) && at <= topic.length - last.length;
}

function ruleOf(rule: unknown, where: string): Rule {
  const given: Record<string, unknown> = { roles: ['viewer'], ...(rule as object) };
  const unknown = Object.keys(given).find((name) => !['topics', 'fields', 'roles'].includes(name));
  if (unknown !== undefined) throw new TypeError(`${where}: '${unknown}' is unknown; expected topics, fields and roles`);
  const list = (name: string, pattern: RegExp, expected: string): string[] => {
    const items: unknown = given[name];
    if (Array.isArray(items) && items.length > 0 && items.every((item) => typeof item === 'string' && pattern.test(item))) return items;
    throw new TypeError(`${where}: ${name}=${writeJson(items)}: expected a list of ${expected}`);
  };
  const fields = list(
    'fields',
    /^(?:key|value|headers)(?:\.[^.*[\]]+)*$/,
    'paths such as value.card.number, key or headers.token, without * and []',
  );
  const named = list('roles', new RegExp(`^(?:${roles.join('|')})$`), roles.join(', '));
  return {
    topics: list('topics', /^[\w.*-]+$/, 'names, in which * stands for any characters'),
    // What an editor must not see is not for a viewer either.
    roles: roles.slice(roles.findIndex((role) => named.includes(role))),
    fields: fields.map((field) => field.split('.').map(plainName)),
  };
}
