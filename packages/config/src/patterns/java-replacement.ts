/** The replacements of Java's `Matcher`. */
import type { PatternGroups } from './java-pattern.js';

/** Group 0 is the whole match. */
export type Groups = readonly (string | null | undefined)[];

/** A text with references to groups of the match: `$1`, `${name}`. A backslash quotes the next character. */
export class JavaReplacement {
  /** A number stands for a group. */
  readonly #parts: (string | number)[] = [];

  /**
   * @param keepsMissing whether a number without a group stays in the text, as in the rules for principals
   * @throws TypeError if the pattern has no such group
   */
  constructor(text: string, pattern: PatternGroups, keepsMissing = false) {
    for (let at = 0; at < text.length; at++) {
      const char = text[at]!;
      if (char === '\\') this.#parts.push(text[++at] ?? '');
      else if (char !== '$') this.#parts.push(char);
      else {
        const { group, length } = reference(text.slice(at + 1), pattern);
        const written = text.slice(at, at + 1 + length);
        if (group === undefined || (group > pattern.groupCount && !keepsMissing))
          throw new TypeError(`${text}: the pattern has no group ${written}. Write \\$ for a dollar sign`);
        this.#parts.push(group > pattern.groupCount ? written : group);
        at += length;
      }
    }
  }

  expand(groups: Groups): string {
    let text = '';
    for (const part of this.#parts) text += typeof part === 'number' ? (groups[part] ?? '') : part;
    return text;
  }
}

/** Takes as many digits as still form the number of a group. */
function reference(text: string, pattern: PatternGroups): { group: number | undefined; length: number } {
  const name = /^\{([a-zA-Z][a-zA-Z0-9]*)\}/.exec(text);
  if (name !== null)
    return { group: Object.hasOwn(pattern.groupNames, name[1]!) ? pattern.groupNames[name[1]!] : undefined, length: name[0].length };
  const digits = /^\d*/.exec(text)![0];
  if (digits === '') return { group: undefined, length: 0 };
  let length = 1;
  while (length < digits.length && Number(digits.slice(0, length + 1)) <= pattern.groupCount) length++;
  return { group: Number(digits.slice(0, length)), length };
}
