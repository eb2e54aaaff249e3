/**
 * Reads the comments of an options type, which an editor shows as tooltips. Each has this form, in which only the meaning is always there:
 *
 *     The meaning. Default: 5000 ms. See docs/guides/retries.md.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ts } from 'ts-morph';
import type { OptionRow } from '../../packages/config/src/options.js';

export interface OptionsType {
  readonly name: string;
  /** The path of its file, below `packages/`. */
  readonly file: string;
}

export interface Tooltip {
  readonly name: string;
  readonly meaning: string;
  /** The text after "Default:". */
  readonly stated: string | null;
  /** The page that it refers to, from the root of the repository. */
  readonly page: string | null;
}

const parts = /^(?<meaning>.*?)(?: ?Default: (?<stated>.*?)\.)?(?: See (?<page>docs\/\S+)\.)?$/;
const literal = /^(?:(?<json>-?\d+|true|false)(?: ms| bytes?| seconds)?|`'(?<text>[^']*)'`)(?: \([^)]*\))?$/;
const units = [
  { names: /Ms$/, word: /\d ms\b|milliseconds/, unit: 'milliseconds' },
  { names: /Seconds$/, word: /\bseconds/, unit: 'seconds' },
  { names: /(Bytes|Memory|batchSize|RequestSize|MessageSize)$/, word: /\d bytes?\b|in bytes/, unit: 'bytes' },
];

/** Returns the tooltips of the type's own members, and the names of the types that it extends. */
export function tooltipsOf({ name, file }: OptionsType): { tooltips: Tooltip[]; bases: string[] } {
  const text = readFileSync(join(import.meta.dirname, '../../packages', file), 'utf8');
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const declaration = source.statements.filter(ts.isInterfaceDeclaration).find((one) => one.name.text === name);
  if (declaration === undefined) throw new Error(`packages/${file} has no interface ${name}; correct scripts/options/sections.ts`);
  const publicMembers = declaration.members.filter((member) => !ts.getJSDocTags(member).some(({ tagName }) => tagName.text === 'internal'));
  return {
    tooltips: publicMembers.map(tooltipOf),
    bases: (declaration.heritageClauses ?? []).flatMap(({ types }) => types.map(({ expression }) => expression.getText())),
  };
}

/** Returns the value of a default such as "5000 ms" or "0 (no limit)", or undefined if the default is described in words. */
export function literalOf(stated: string | null): string | number | boolean | undefined {
  const { json, text } = literal.exec(stated ?? '')?.groups ?? {};
  return json === undefined ? text : (JSON.parse(json) as number | boolean);
}

/** Returns what the tooltip lacks, or null. `row` is the option's row, if its type has a table. */
export function problemOf({ name, meaning, stated }: Tooltip, row: OptionRow | undefined): string | null {
  if (meaning === '') return 'expected a comment that gives its meaning';
  if (stated === null && !/\bRequired\b/.test(meaning)) return 'expected "Default: …" or "Required" in its comment';
  const unit = units.find(({ names, word }) => names.test(name) && !word.test(`${meaning} ${stated}`))?.unit;
  if (unit !== undefined) return `expected the unit in its comment, ${unit}`;
  if (row === undefined) return null;
  // An automatic default names the number that it starts from, among other words.
  const isRight = stated?.startsWith('automatic')
    ? typeof row.default !== 'number' || new RegExp(`\\b${row.default}\\b`).test(stated)
    : literalOf(stated) === row.default;
  return isRight ? null : `its comment says "Default: ${stated}", but its table has ${JSON.stringify(row.default) ?? 'no default'}`;
}

function tooltipOf(member: ts.TypeElement): Tooltip {
  const comment = ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(member).find(ts.isJSDoc)?.comment) ?? '';
  const { meaning = '', stated = null, page = null } = parts.exec(comment.replace(/\s+/g, ' '))!.groups!;
  return { name: member.name!.getText(), meaning, stated, page };
}
