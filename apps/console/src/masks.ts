/**
 * Hides fields of records from some roles. Masking follows decoding and precedes all else, so that lists, searches and exports never
 * have the value.
 */
import { isScheduleTopic, scheduleTopicOfPending, targetOf } from '@millrace/config/schedule-topics';
import { parseJsonFile, writeJson } from '@millrace/text';
import { roles, type Role } from './api.js';
import { fieldPaths } from './field-paths.js';
import type { PartMasks } from './masked-values.js';

/** What one role must not see in one topic. A part without masks is null. */
export type TopicMasks = Readonly<Record<'key' | 'value' | 'headers', PartMasks | null>>;

type Paths = readonly (readonly string[])[];

interface Rule {
  readonly topics: readonly string[];
  readonly roles: readonly Role[];
  readonly fields: Paths;
  readonly show: Paths | null;
}

const wholePart: PartMasks = { hidden: [], shown: [[]] };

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

  /** Null if the role may see everything. @param origins further topics whose rules apply */
  of(topic: string, role: Role, origins: readonly string[] = []): TopicMasks | null {
    const names = [topic, ...origins].flatMap(withScheduleTarget);
    // A slip in the letter case must not uncover a topic.
    const matches = (pattern: string): boolean => names.some((one) => isMatch(pattern.toLowerCase(), one.toLowerCase()));
    const rules = this.#rules.filter((rule) => rule.roles.includes(role) && rule.topics.some(matches));
    if (rules.length === 0) return null;
    const headers = partMasks(rules, 'headers');
    // A pending record has its key, its value and its headers in one binary value.
    if (names.some((name) => scheduleTopicOfPending(name) !== null)) return { key: wholePart, value: wholePart, headers };
    return { key: partMasks(rules, 'key'), value: partMasks(rules, 'value'), headers };
  }

  /** A message for each pattern that matches none of these topics, and so may be misspelt. */
  unmatched(topics: readonly string[]): string[] {
    return this.#rules.flatMap((rule, index) =>
      rule.topics
        .filter((pattern) => !topics.some((topic) => isMatch(pattern.toLowerCase(), topic.toLowerCase())))
        .map((pattern) => `Mask rule ${index + 1}: '${pattern}' matches no topic, so it hides nothing. Check the spelling.`),
    );
  }
}

/** Scheduled records wait in other topics than the one that they are for. */
function withScheduleTarget(topic: string): string[] {
  const requests = scheduleTopicOfPending(topic) ?? topic;
  return isScheduleTopic(requests) ? [topic, targetOf(requests)] : [topic];
}

function partMasks(rules: readonly Rule[], part: keyof TopicMasks): PartMasks | null {
  const below = (paths: Paths): Paths => paths.flatMap(([first, ...rest]) => (first === part ? [rest] : []));
  const hidden = rules.flatMap(({ fields }) => below(fields)).flatMap(fieldPaths);
  const shown = rules.flatMap(({ show }) => (show === null ? [] : [below(show)])).filter((paths) => paths.every((path) => path.length > 0));
  return hidden.length + shown.length === 0 ? null : { hidden, shown };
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
  const unknown = Object.keys(given).find((name) => !['topics', 'fields', 'show', 'roles'].includes(name));
  if (unknown !== undefined) throw new TypeError(`${where}: '${unknown}' is unknown; expected topics, fields, show and roles`);
  const list = (name: string, pattern: RegExp, expected: string): string[] => {
    const items: unknown = given[name];
    if (Array.isArray(items) && items.length > 0 && items.every((item) => typeof item === 'string' && pattern.test(item))) return items;
    throw new TypeError(`${where}: ${name}=${writeJson(items)}: expected a list of ${expected}`);
  };
  const paths = (name: string): Paths =>
    list(name, /^(?:key|value|headers)(?:\.[^.*[\]]+)*$/, 'paths such as value.card.number, key or headers.token, without * and []').map(
      (path) => path.split('.'),
    );
  const named = list('roles', new RegExp(`^(?:${roles.join('|')})$`), roles.join(', '));
  return {
    topics: list('topics', /^[\w.*-]+$/, 'names, in which * stands for any characters'),
    // What an editor must not see is not for a viewer either.
    roles: roles.slice(roles.findIndex((role) => named.includes(role))),
    fields: 'show' in given && !('fields' in given) ? [] : paths('fields'),
    show: 'show' in given ? paths('show') : null,
  };
}
