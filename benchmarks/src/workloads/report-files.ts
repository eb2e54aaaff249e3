/** Where reports are, and how they are read and written. */
import { accessSync, constants, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ArgumentError } from '../arguments.js';
import { reportPage } from './report-page.js';
import { FORMAT, type NamedReport, type RunReport } from './run-report.js';

/** npm runs a script in the directory of its package, but users mean the one where they typed the command. */
export const userDirectory: string = process.env['INIT_CWD'] ?? process.cwd();

/** Call it before the run, so that a wrong path does not cost its results. */
export function reportDirectory(given: string | null): string {
  const parent = given === null ? join(import.meta.dirname, '../../reports') : resolve(userDirectory, given);
  try {
    mkdirSync(parent, { recursive: true });
    accessSync(parent, constants.W_OK);
  } catch (error) {
    throw new ArgumentError(`cannot write the report, so choose another directory with --report: ${(error as Error).message}`);
  }
  return given === null ? join(parent, new Date().toISOString().slice(0, 19).replaceAll(':', '-')) : parent;
}

/** Returns the path of the page. */
export function writeReport(directory: string, report: RunReport): string {
  write(directory, 'report.json', `${JSON.stringify(report, null, 2)}\n`);
  return write(directory, 'report.html', reportPage([{ name: basename(directory), report }]));
}

export function writeComparison(directory: string, runs: readonly NamedReport[]): string {
  return write(directory, 'comparison.html', reportPage(runs));
}

/** `given` is a JSON file, or the directory of a report. */
export function readReport(given: string): NamedReport {
  try {
    const path = resolve(userDirectory, given);
    const file = statSync(path).isDirectory() ? join(path, 'report.json') : path;
    const report = JSON.parse(readFileSync(file, 'utf8')) as RunReport | null;
    if (report?.format !== FORMAT) throw new Error('expected the report.json of a benchmark');
    const name = basename(file) === 'report.json' ? basename(dirname(file)) : basename(file, '.json');
    // The reports of release 0.10 have no such field.
    return { name, report: { ...report, sizing: report.sizing ?? null } };
  } catch (error) {
    throw new ArgumentError(`${given}: ${(error as Error).message}`);
  }
}

function write(directory: string, name: string, text: string): string {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}
