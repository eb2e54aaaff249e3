/** Clients choose the names of groups, members and transactions. A terminal must show their control characters, not obey them. */
import type { ToolIo } from './io.js';

/** The codes of `styled`. */
const ownStyles = /^\[(?:1|22|3[1239])m/;

/** One line, with control characters as JSON writes them. */
export function printable(text: string): string {
  return text.replace(/\p{Cc}/gu, escaped);
}

/** Lines of the tool keep their tabs, line ends and colours. `write` and `writeBytes` stay exact, for records and files. */
export function withPrintableLines(io: ToolIo): ToolIo {
  const safe = (text: string, hasColours: boolean): string =>
    text.replace(/(?![\t\n]|\r\n)\p{Cc}/gu, (control, at: number) =>
      hasColours && control === '\u001B' && ownStyles.test(text.slice(at + 1, at + 5)) ? control : escaped(control),
    );
  return {
    ...io,
    out: (line) => io.out(safe(line, io.hasColours.out)),
    err: (line) => io.err(safe(line, io.hasColours.err)),
    progress: (line) => io.progress(safe(line, false)),
  };
}

function escaped(control: string): string {
  return `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
