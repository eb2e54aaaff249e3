/** `ssl.principal.mapping.rules`: the first rule that matches the name in a certificate makes the name of the principal. */
import { JavaReplacement, translateJavaPattern } from '@millrace/config/patterns';

/** Returns null if no rule matches. Such a client must not connect. */
export type PrincipalMapper = (distinguishedName: string) => string | null;

/** `DEFAULT`, `RULE:pattern/replacement/` with L or U at its end, or nothing, up to a comma or the end. A backslash takes the next character as it is. */
const nextRule: RegExp = /\s*(?:(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*)?(?:,|$)/y;

/** @throws TypeError naming the rule that cannot be understood */
export function principalMapper(rules: string): PrincipalMapper {
  const mappers: PrincipalMapper[] = [];
  nextRule.lastIndex = 0;
  while (nextRule.lastIndex < rules.length) {
    const start = nextRule.lastIndex;
    const match = nextRule.exec(rules);
    if (match === null)
      throw new TypeError(
        `ssl.principal.mapping.rules: expected DEFAULT or RULE:pattern/replacement/[LU] at '${rules.slice(start).trim()}'`,
      );
    const [, isDefault, pattern, replacement = '', letters] = match;
    if (isDefault !== undefined) mappers.push((name) => name);
    else if (pattern !== undefined) mappers.push(ruleMapper(pattern, replacement, letters));
  }
  return (name) => {
    for (const mapper of mappers) {
      const mapped = mapper(name);
      if (mapped !== null) return mapped;
    }
    return null;
  };
}

function ruleMapper(pattern: string, replacement: string, letters: string | undefined): PrincipalMapper {
  const { whole, each, filler } = compile(pattern, replacement);
  return (name) => {
    if (!whole.test(name)) return null;
    // The match and its groups come first among the arguments.
    const mapped = name.replaceAll(each, (...groups: (string | undefined)[]) => filler.expand(groups));
    return letters === 'L' ? mapped.toLowerCase() : letters === 'U' ? mapped.toUpperCase() : mapped;
  };
}

function compile(pattern: string, replacement: string): { whole: RegExp; each: RegExp; filler: JavaReplacement } {
  try {
    const translated = translateJavaPattern(pattern, 'javascript', { readsGroups: true });
    return {
      whole: new RegExp(`^(?:${translated.source})$`, 'u'),
      each: new RegExp(translated.source, 'gu'),
      filler: new JavaReplacement(replacement, translated, true),
    };
  } catch (error) {
    throw new TypeError(`ssl.principal.mapping.rules: ${pattern}: ${(error as Error).message}`, { cause: error });
  }
}
