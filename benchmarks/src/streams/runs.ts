/** What the benchmarks of Streams share: each measurement runs in a process of its own. */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

const RUN_LIMIT_MS = 20 * 60_000;
const execute = promisify(execFile);
const jars = process.env['MILLRACE_KAFKA_STREAMS_JARS'] ?? join(import.meta.dirname, '../../../tests/.cache/kafka-streams');

/** With the sources, tsx names each closure at run time, which applications do not pay for. */
export const isBuilt: boolean = existsSync(join(import.meta.dirname, '../../../packages/streams/dist/index.js'));

export function nodeCommand(file: string): string[] {
  return [process.execPath, ...(isBuilt ? [] : ['--conditions=@millrace/source']), '--import', 'tsx', join(import.meta.dirname, file)];
}

/** Compiles the class into the directory. */
export async function javaCommand(name: string, directory: string): Promise<string[]> {
  if (!existsSync(jars)) throw new Error(`${jars}: the jars of kafka-streams are missing. .ci/install fetches them`);
  await execute('javac', ['-nowarn', '-cp', join(jars, '*'), '-d', directory, join(import.meta.dirname, `${name}.java`)]);
  return ['java', '-Xms2g', '-Xmx4g', `-Djava.io.tmpdir=${directory}`, '-cp', directory + delimiter + join(jars, '*'), name];
}

/** Returns the JSON that the program prints last. */
export async function run<Result = number>([program, ...fixed]: readonly string[], ...given: (string | number)[]): Promise<Result> {
  const { stdout, stderr } = await execute(program!, [...fixed, ...given.map(String)], { timeout: RUN_LIMIT_MS });
  try {
    return JSON.parse(stdout.trim().split('\n').at(-1)!) as Result;
  } catch (cause) {
    throw new Error(`${program} ${[...fixed, ...given].join(' ')}: ${stderr.slice(-2_000)}`, { cause });
  }
}

/** Counts blocks, because files can be sparse. */
export function directoryBytes(path: string): number {
  return readdirSync(path, { recursive: true, encoding: 'utf8' }).reduce((sum, name) => sum + 512 * statSync(join(path, name)).blocks, 0);
}

export function median(rates: readonly number[]): number {
  return rates.toSorted((left, right) => left - right)[Math.floor(rates.length / 2)]!;
}

export function shown(value: number): string {
  return value.toLocaleString('en');
}

export function wholeNumber(name: string, given: string | number, least: number): number {
  const value = Number(given);
  if (!Number.isSafeInteger(value) || value < least) throw new RangeError(`${name}=${given}: expected a whole number ≥ ${least}`);
  return value;
}
