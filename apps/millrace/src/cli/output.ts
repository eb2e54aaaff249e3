/** Columns as in Kafka's tools, JSON, and colours for terminals. */
import type { ToolIo } from './io.js';
import { printable } from './printable.js';

/** A text for one column, at least `width` wide. */
export function cell(value: string | number | null, width: number): string {
  return (value === null ? '-' : printable(String(value))).padEnd(width);
}

/** The width of a column: that of its widest value, but at least `minimum`. */
export function columnWidth(values: readonly (string | number | null)[], minimum: number): number {
  return values.reduce<number>((widest, value) => Math.max(widest, value === null ? 1 : printable(String(value)).length), minimum);
}

/** Prints a table as Kafka's newer tools do: each cell is as wide as its column, and a tab follows it. */
export function printTable(io: ToolIo, heading: readonly string[], rows: readonly (readonly (string | number)[])[]): void {
  const widths = heading.map((name, column) => columnWidth([name, ...rows.map((row) => row[column] ?? null)], 0));
  const line = (cells: readonly (string | number)[]): string => cells.map((value, column) => `${cell(value, widths[column]!)}\t`).join('');
  printHeading(io, line(heading));
  for (const row of rows) io.out(line(row));
}

/**
 * Prints a table below an empty line, as Kafka's tools for groups do. A column is at least as wide as its number; one with a negative
 * number is exactly that wide, and the last one has no width.
 */
export function printColumns(
  io: ToolIo,
  heading: readonly string[],
  widths: readonly number[],
  rows: readonly (readonly (string | number | null)[])[],
): void {
  const actual = widths.map((width, column) =>
    width < 0
      ? -width
      : columnWidth(
          rows.map((row) => row[column] ?? null),
          width,
        ),
  );
  const line = (cells: readonly (string | number | null)[]): string =>
    cells.map((value, column) => cell(value, actual[column] ?? 0)).join(' ');
  io.out('');
  printHeading(io, line(heading));
  for (const row of rows) io.out(line(row));
}

/** Prints the one document of `--json`. */
export function printJson(io: ToolIo, value: unknown): void {
  io.out(JSON.stringify(value, null, 2));
}

const styles = { bold: [1, 22], red: [31, 39], green: [32, 39], yellow: [33, 39] } as const;

/** Adds a colour if the output shows colours. */
export function styled(isColoured: boolean, style: keyof typeof styles, text: string): string {
  const [on, off] = styles[style];
  return isColoured ? `\u001B[${on}m${text}\u001B[${off}m` : text;
}

/** Prints the first line of a table. */
export function printHeading(io: ToolIo, line: string): void {
  io.out(styled(io.hasColours.out, 'bold', line));
}
