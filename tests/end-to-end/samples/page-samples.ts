/**
 * Reads the samples of a page of docs/. A `js` or `ts` block that starts with an import is a program, and the blocks after it
 * without an import continue it. An `sh` block is run by a shell; commands that install packages or start servers are in `shell`
 * blocks, which fresh-clone.long.test.ts and tarballs/first-path.long.test.ts cover. A comment `prints …` names a line that the sample must print.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Sample {
  /** `vitest` and `node:test` for files with tests. */
  readonly kind: 'program' | 'vitest' | 'node:test' | 'shell';
  /** Where it starts in the page. */
  readonly line: number;
  readonly code: string;
  readonly prints: readonly string[];
}

const runners = ['vitest', 'node:test'] as const;

export function samplesOf(page: string): Sample[] {
  const samples: { kind: Sample['kind']; line: number; code: string }[] = [];
  const text = readFileSync(page, 'utf8');
  for (const match of text.matchAll(/^```(js|ts|sh)\n([^]*?)^```$/gm)) {
    const [, language, code = ''] = match;
    const line = text.slice(0, match.index).split('\n').length;
    const kind = language === 'sh' ? 'shell' : (runners.find((runner) => code.includes(`from '${runner}'`)) ?? 'program');
    const previous = samples.findLast((sample) => sample.kind !== 'shell');
    if (kind === 'shell' || code.startsWith('import')) samples.push({ kind, line, code });
    else if (previous === undefined) throw new Error(`${page}:${line}: the first program must start with an import`);
    else previous.code += code;
  }
  return samples.map((sample) => ({
    ...sample,
    prints: [...sample.code.matchAll(/(?:\/\/|#) prints (.+)$/gm)].map(([, out = '']) => out),
  }));
}

export interface Block {
  /** Relative to the repository. */
  readonly page: string;
  readonly line: number;
  readonly language: string;
  readonly code: string;
}

/** All fenced blocks of a page, also those in lists. */
export function blocksOf(page: string): Block[] {
  const text = readFileSync(join(import.meta.dirname, '../../..', page), 'utf8');
  return Array.from(text.matchAll(/^ *(`{3,})(\w*).*\n([^]*?)^ *\1$/gm), ({ index, 2: language = '', 3: code = '' }) => ({
    page,
    line: text.slice(0, index).split('\n').length,
    language,
    code,
  }));
}

/** @throws Error unless exactly one block of the page contains `text` */
export function blockWith(page: string, text: string): Block {
  const found = blocksOf(page).filter(({ code }) => code.includes(text));
  if (found.length !== 1) throw new Error(`${page}: expected one block with "${text}", but found ${found.length}`);
  return found[0]!;
}

/** Replaces what a test cannot use, such as a fixed port. @throws Error if the code lacks one of the texts */
export function edited(code: string, edits: Readonly<Record<string, string>>): string {
  return Object.entries(edits).reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`expected "${from}" in this sample:\n${code}`);
    return text.replaceAll(from, () => to);
  }, code);
}
