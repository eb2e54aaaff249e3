/** `millrace schema diff` and `types`: what needs schemas parsed. */
import { isAbsolute } from 'node:path';
import { checkCompatibility, typesOf, type NamedSchema } from '@millrace/schema';
import { printJson, styled } from '../../cli/output.js';
import { parseRegistered } from '@millrace/serde/internal';
import { localSchemas, stemOf } from './local-schemas.js';
import { argument, writeOut, type SchemaCall } from './schema-call.js';
import { schemaText, versionNamed } from './subject-actions.js';

export async function diffSchemas(call: SchemaCall): Promise<number> {
  const { client, io } = call;
  const subject = argument(call, 0, 'subject');
  const [from, to] = await Promise.all([
    versionNamed(call, subject, argument(call, 1, 'from')),
    versionNamed(call, subject, argument(call, 2, 'to')),
  ]);
  const lines = lineDiff(schemaText(from).split('\n'), schemaText(to).split('\n'));
  const [older, newer] = await Promise.all([parseRegistered(client, from), parseRegistered(client, to)]);
  const results = (['BACKWARD', 'FORWARD'] as const).map((level) => ({
    level,
    ...checkCompatibility(newer, [{ schema: older, version: from.version ?? 0 }], level),
  }));
  if (call.flags.json) {
    const compatibility = results.map(({ level, isCompatible, differences }) => ({
      level,
      isCompatible,
      messages: differences.map(({ text }) => text),
    }));
    printJson(io, { diff: lines, compatibility });
    return 0;
  }
  for (const line of lines) io.out(line.startsWith(' ') ? line : styled(io.hasColours.out, line.startsWith('+') ? 'green' : 'red', line));
  for (const { level, isCompatible, differences } of results) {
    io.out(`${level.toLowerCase()}: ${isCompatible ? 'compatible' : 'not compatible'}`);
    for (const { text } of differences) io.out(`  ${text}`);
  }
  return 0;
}

export async function writeTypes(call: SchemaCall): Promise<number> {
  const schemas = await Promise.all(call.args.map((source) => schemasOf(call, source)));
  writeOut(call, typesOf(schemas.flat(), { long: call.flags.long }));
  return 0;
}

/** Subjects are often named like files, as `common.proto` is. So a path that could be a subject is one only if the registry has it. */
async function schemasOf({ client, flags, io }: SchemaCall, source: string): Promise<NamedSchema[]> {
  if (!io.exists(source) || !(isAbsolute(source) || /^\.\.?(?:[\\/]|$)|[\\/]$/.test(source))) {
    const latest = await client.latestVersion(source).catch((error: unknown) => {
      if (!io.exists(source)) throw error;
      io.err(`Reading ${source} from disk, because the registry did not return such a subject. Write ./${source} to skip the registry.`);
      return null;
    });
    if (latest !== null) return [{ schema: await parseRegistered(client, latest), name: typeName(source) }];
  }
  return localSchemas(io, source, flags).map(({ parsed, file }) => ({ schema: parsed, name: typeName(stemOf(file)) }));
}

/** For schemas without a name: `orders-value` becomes `OrdersValue`. */
function typeName(subject: string): string {
  const name = subject
    .split(/[^A-Za-z0-9]+/)
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
  return /^[A-Za-z]/.test(name) ? name : `Schema${name}`;
}

/** In longer texts every line counts as changed, because the comparison needs memory for the product of both lengths. */
const MAX_LINES = 3_000;

/** The lines of two texts, marked as `diff -u` does. */
export function lineDiff(before: readonly string[], after: readonly string[]): string[] {
  const shared = before.length > MAX_LINES || after.length > MAX_LINES ? [] : longestShared(before, after);
  const lines: string[] = [];
  let left = 0;
  let right = 0;
  const upTo = (leftEnd: number, rightEnd: number) => {
    while (left < leftEnd) lines.push(`-${before[left++]}`);
    while (right < rightEnd) lines.push(`+${after[right++]}`);
  };
  for (const [inBefore, inAfter] of shared) {
    upTo(inBefore, inAfter);
    lines.push(` ${before[inBefore]}`);
    left++;
    right++;
  }
  upTo(before.length, after.length);
  return lines;
}

/** The longest common subsequence, as pairs of indexes. */
function longestShared(before: readonly string[], after: readonly string[]): [number, number][] {
  const width = after.length + 1;
  const lengths = new Uint32Array((before.length + 1) * width);
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      lengths[i * width + j] =
        before[i] === after[j]
          ? (lengths[(i + 1) * width + j + 1] ?? 0) + 1
          : Math.max(lengths[(i + 1) * width + j] ?? 0, lengths[i * width + j + 1] ?? 0);
    }
  }
  const pairs: [number, number][] = [];
  for (let i = 0, j = 0; i < before.length && j < after.length;) {
    if (before[i] === after[j]) pairs.push([i++, j++]);
    else if ((lengths[(i + 1) * width + j] ?? 0) >= (lengths[i * width + j + 1] ?? 0)) i++;
    else j++;
  }
  return pairs;
}
