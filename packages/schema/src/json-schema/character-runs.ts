/**
 * Most patterns describe a code such as `^[A-Z]{3}-\d+$`, and most strings match them. One pass over the string shows that, in a small
 * part of the time that RE2 takes. RE2 decides every string for which the pass finds no match.
 */
import type { AST } from '@eslint-community/regexpp';

export interface CharacterRuns {
  readonly runs: readonly Run[];
  /** The pattern ends with `$`. */
  readonly reachesEnd: boolean;
}

interface Run {
  /** 1 at the code of each ASCII character of the run. */
  readonly codes: Uint8Array;
  readonly min: number;
  readonly max: number;
}

const ASCII_SIZE = 128;
const MAX_RUNS = 64;
const escapes = { any: /./, digit: /\d/, space: /\s/, word: /\w/ };

/** Undefined unless the pattern is a sequence of characters and sets, each of which may be repeated. */
export function characterRuns({ alternatives: [only, other] }: AST.Pattern): CharacterRuns | undefined {
  if (only === undefined || other !== undefined || only.elements.length > MAX_RUNS) return undefined;
  const isAssertion = (node: AST.Element | undefined, kind: string): boolean => node?.type === 'Assertion' && node.kind === kind;
  const reachesEnd = isAssertion(only.elements.at(-1), 'end');
  const runs = only.elements.slice(isAssertion(only.elements[0], 'start') ? 1 : 0, reachesEnd ? -1 : undefined).map(runOf);
  return runs.every((run) => run !== undefined) ? { runs, reachesEnd } : undefined;
}

/** Whether the runs match from the start of the text if each takes as many ASCII characters as it can. False decides nothing. */
export function matchesGreedily({ runs, reachesEnd }: CharacterRuns, text: string): boolean {
  let position = 0;
  for (const { codes, min, max } of runs) {
    const start = position;
    for (; position < text.length && position - start < max; position++) {
      const code = text.charCodeAt(position);
      if (code >= ASCII_SIZE || codes[code] === 0) break;
    }
    if (position - start < min) return false;
  }
  return !reachesEnd || position === text.length;
}

function runOf(node: AST.Element): Run | undefined {
  const { element, min, max } = node.type === 'Quantifier' ? node : { element: node, min: 1, max: 1 };
  const codes = codesOf(element);
  return codes && { codes, min, max };
}

function codesOf(node: AST.Node): Uint8Array | undefined {
  const codes = new Uint8Array(ASCII_SIZE);
  if (node.type === 'Character') return codes.fill(1, node.value, node.value + 1);
  if (node.type === 'CharacterClassRange') return codes.fill(1, node.min.value, node.max.value + 1);
  if (node.type === 'CharacterSet' && node.kind !== 'property') {
    const isNegated = node.kind !== 'any' && node.negate;
    return codes.map((_, code) => Number(escapes[node.kind].test(String.fromCharCode(code)) !== isNegated));
  }
  if (node.type !== 'CharacterClass' || node.elements.length > ASCII_SIZE) return undefined;
  const members = node.elements.map(codesOf);
  if (!members.every((member) => member !== undefined)) return undefined;
  return codes.map((_, code) => Number(members.some((member) => member[code] === 1) !== node.negate));
}
