/** The patterns of rules, matched in linear time by RE2. */
import { type Groups, type PatternGroups, translateJavaPattern } from '@millrace/config/patterns';
import { RE2JS } from 're2js';

/** A pattern that may occur anywhere in a text such as `kafka.server<type=BrokerTopicMetrics, name=BytesInPerSec><>Count: 5`. */
export class JavaPattern implements PatternGroups {
  readonly groupCount: number;
  readonly groupNames: Readonly<Record<string, number>>;
  readonly #anywhere: RE2JS;
  readonly #atStart: RE2JS;
  /** Every match begins with these letters. */
  readonly #firstLetters: string;
  readonly #dependsOnNumber: boolean | RE2JS;

  /** @throws TypeError for syntax that RE2 lacks or reads differently */
  constructor(pattern: string) {
    const { groupCount, groupNames } = translateJavaPattern(pattern, 're2', { readsGroups: true });
    this.#anywhere = compile(`^.*(?:${pattern}).*$`);
    this.#atStart = compile(`^(?:${pattern})`);
    this.#firstLetters = hasAlternatives(pattern) ? '' : (/^([a-z]*)[a-z]/.exec(pattern)?.[1] ?? '');
    this.#dependsOnNumber = dependsOnNumber(pattern);
    this.groupCount = groupCount;
    this.groupNames = groupNames;
  }

  /** Returns the groups of the match, or null. The text before the match is as long as possible, as in the Java agent. */
  match(text: string): Groups | null {
    // The check alone is much faster, and most patterns do not match.
    if (!this.#anywhere.matches(text)) return null;
    const canStartOnlyHere = this.#firstLetters !== '' && text.lastIndexOf(this.#firstLetters) === 0;
    return (canStartOnlyHere ? this.#atStart : this.#anywhere).exec(text);
  }

  /** Whether the result can be another one if the attribute has another number. */
  dependsOnNumber(attribute: string): boolean {
    return typeof this.#dependsOnNumber === 'boolean' ? this.#dependsOnNumber : this.#dependsOnNumber.matches(attribute);
  }
}

function compile(pattern: string): RE2JS {
  return RE2JS.compile(translateJavaPattern(pattern, 're2').source);
}

/**
 * Finds out from the syntax whether a match can end in the number behind an attribute's name. Returns a pattern for the names if that is
 * possible only for some. True if it is not clear.
 */
function dependsOnNumber(pattern: string): boolean | RE2JS {
  if (/\(\?[^:<]/.test(pattern) || hasAlternatives(pattern)) return true;
  if (endsOutsideNumbers(pattern)) return false;
  const end = pattern.lastIndexOf('><>');
  if (end < 0 || depthOf(pattern.slice(0, end)) !== 0) return true;
  const [name = '', ...value] = pattern
    .slice(end + 3)
    .replaceAll('(?:', '(')
    .split(':');
  // Elements that match neither a colon nor a space cannot leave the name.
  if (!/^(?:[\w|()+*?-]|\\[wd]|\[[\w-]+\])*$/.test(name)) return true;
  return value.length > 0 && depthOf(name) === 0 ? compile(name) : value.length > 0;
}

/** Whether the last character of every match is one that no number has. */
function endsOutsideNumbers(pattern: string): boolean {
  const group = /(?<!\\)\((?:\?:)?([^()]*)\)$/.exec(pattern);
  if (group !== null) return group[1]!.split('|').every(endsOutsideNumbers);
  return /(?<!\\|\\[pP])[a-zA-DF-Z>:]$/.test(pattern);
}

function hasAlternatives(pattern: string): boolean {
  for (let at = pattern.indexOf('|'); at >= 0; at = pattern.indexOf('|', at + 1)) if (depthOf(pattern.slice(0, at)) === 0) return true;
  return false;
}

/** The number of open parentheses. */
function depthOf(pattern: string): number {
  const parentheses = pattern.replaceAll(/\\.|\[[^\]]*\]/g, '');
  return parentheses.replaceAll(/[^(]/g, '').length - parentheses.replaceAll(/[^)]/g, '').length;
}
