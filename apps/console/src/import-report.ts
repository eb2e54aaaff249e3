/** Says which lines of a file an import has written, so that the user can continue without a loss or a duplicate. */
import { isRefusal } from './topic-producer.js';

export interface FailedLine {
  /** Where the line begins in the file. */
  readonly index: number;
  readonly error: Error & { readonly isBadRecord?: boolean };
}

export interface ImportProgress {
  readonly total: number;
  readonly written: number;
  /** Where the last line begins that was sent. The records of a step are sent together, so those behind a failed one can be written. */
  readonly lastIndex: number;
  readonly failed: readonly FailedLine[];
}

export function importReport(text: string, { total, written, lastIndex, failed }: ImportProgress): string {
  if (written === 0 && failed.length === 0) return 'Nothing was written.';
  const lines = lineNumbersAt(text, [...failed.map(({ index }) => index), lastIndex]);
  const last = lines.pop();
  const upTo = `${written} of ${total} records were written: all up to line ${last}`;
  if (failed.length === 0) return `${upTo}.`;
  const unknown = lines.filter((_, at) => !isRefusal(failed[at]!.error));
  const refused = lines.filter((_, at) => isRefusal(failed[at]!.error));
  // The other records of a refused batch fail too.
  const cause = Math.max(
    0,
    failed.findIndex(({ error }) => error.isBadRecord !== false),
  );
  const reason = `Line ${lines[cause]}: ${failed[cause]!.error.message}`;
  if (unknown.length === 0) return `${upTo}, except for ${lineRanges(refused)}. ${reason}`;
  return [
    `The outcome of ${lineRanges(unknown)} is unknown.`,
    ...(refused.length === 0 ? [] : [`The cluster refused ${lineRanges(refused)}.`]),
    `The other ${written} records up to line ${last} were written, and the remaining ${total - written - failed.length} were not sent.`,
    reason,
  ].join(' ');
}

/** @param indexes in ascending order */
export function lineNumbersAt(text: string, indexes: readonly number[]): number[] {
  let number = 1;
  let at = 0;
  return indexes.map((index) => {
    for (; at < index; at++) if (text[at] === '\n' || (text[at] === '\r' && text[at + 1] !== '\n')) number++;
    return number;
  });
}

/** Such as `lines 2, 5-9`. */
function lineRanges(lines: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const line of lines) {
    const range = ranges.at(-1);
    if (range?.[1] === line - 1) range[1] = line;
    else ranges.push([line, line]);
  }
  return `${lines.length === 1 ? 'line' : 'lines'} ${ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(', ')}`;
}
