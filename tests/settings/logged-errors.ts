/**
 * An error in the log of a broker, a registry, a worker or a simulated node fails the test, unless the test expects it. Clients retry
 * after a handler has thrown, so such a bug rarely changes a result.
 */
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { createInterface } from 'node:readline';

const MAX_LINES = 10;
const errorPrefix = /^.{0,30}?\[\d{4}-[^\]]+\] ERROR |^(?=\{"level":50,)/;
/** These are bugs even inside an expected message, unless the expectation names them. */
const programmingError = /\b(?:Type|Reference|Assertion)Error\b/;
/** A Connect worker logs only the message of an error. These are V8's most common ones for a `TypeError`. */
const typeErrorMessage = /Cannot (?:read|set) properties of |Cannot destructure | is not (?:a function|iterable)/;
/** The code of a simulated node runs on for a moment after its crash. A real process would not have logged that. */
const afterCrash = /\bECRASHED\b/;

type Pattern = string | RegExp;

const allowed = new Map<string, Pattern>();
/** The calls of `expectLoggedErrors` that no line has matched yet. */
const unmet = new Set<readonly Pattern[]>();
const unexpected = new Set<string>();

subscribe('millrace:internal:logged-error', (line) => note(line as string));
// Clients and connectors publish no errors, so `logFailure` reports the bugs that their loops catch.
Reflect.set(globalThis, Symbol.for('millrace.internal.bugListener'), note);

/**
 * Declares the lines of one fault, of which at least one must be logged before the test file ends. Each pattern is a part of a line, and
 * names its object or its cause. It holds until the end of the file, because tests share servers, and a line can come late.
 */
export function expectLoggedErrors(...patterns: Pattern[]): void {
  allowLoggedErrors(...patterns);
  unmet.add(patterns);
}

/** The same for lines that only some seeds or timings cause. Call it where the fault is injected. */
export function allowLoggedErrors(...patterns: Pattern[]): void {
  for (const pattern of patterns) allowed.set(String(pattern), pattern);
}

export function forgetExpectedErrors(): void {
  allowed.clear();
  unmet.clear();
}

/** @throws Error with the expectations that no line has matched */
export function checkExpectedErrors(): void {
  const lines = Array.from(unmet, (patterns) => patterns.join(' or '));
  if (lines.length > 0) throw new Error(`expected errors were not logged (see allowLoggedErrors):\n${lines.join('\n')}`);
}

/** Includes the output of one of our programs in the check. */
export function watchLog(child: ChildProcess): ChildProcess {
  for (const input of [child.stdout, child.stderr]) if (input !== null) createInterface({ input }).on('line', note);
  return child;
}

/** The same for a program that has written its output to a file. */
export function includeLog(text: string): void {
  for (const line of text.split('\n')) note(line);
}

/** @throws Error with the unexpected lines since the last check */
export function checkLoggedErrors(where = 'a log'): void {
  const lines = [...unexpected];
  unexpected.clear();
  if (lines.length > 0) throw new Error(`unexpected errors in ${where} (see expectLoggedErrors):\n${lines.join('\n')}`);
}

/** Runs one of several seeds, and checks its log at once, so that a failure names it. */
export async function withCheckedLog<T>(name: string, run: () => Promise<T>): Promise<T> {
  try {
    const result = await run();
    checkLoggedErrors(`the log of ${name}`);
    return result;
  } finally {
    // The lines of a failed seed must not fail the next one.
    unexpected.clear();
  }
}

/** The kind of programming error that a line shows. No fault excuses one. */
export function bugIn(line: string): string | null {
  return programmingError.exec(line)?.[0] ?? (typeErrorMessage.test(line) ? 'TypeError' : null);
}

function note(line: string): void {
  if (!errorPrefix.test(line) || afterCrash.test(line)) return;
  const text = line.replace(errorPrefix, '');
  for (const patterns of unmet) if (matchesAny(text, patterns)) unmet.delete(patterns);
  if (matchesAny(text, [...allowed.values()])) return;
  if (unexpected.size < MAX_LINES) unexpected.add(text);
}

function matchesAny(text: string, patterns: readonly Pattern[]): boolean {
  const bug = bugIn(text) ?? '';
  const matches = (pattern: Pattern): boolean => (typeof pattern === 'string' ? text.includes(pattern) : text.search(pattern) >= 0);
  return patterns.some((pattern) => String(pattern).includes(bug) && matches(pattern));
}
