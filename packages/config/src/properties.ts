/**
 * The .properties format of Java: `key=value`, `key: value` or `key value`, comments, continued lines, escapes. The library
 * properties-file does not fit: its error for a path such as `C:\users` names no line, and quotes the value, which may be a secret.
 */

export interface Property {
  key: string;
  value: string;
  /** The line where the entry begins, from 1. */
  line: number;
}

interface LogicalLine {
  text: string;
  line: number;
  lastLine: number;
}

/** Returns all entries in their order, including repeated keys. @throws PropertiesError for a broken `\u` escape */
export function parseProperties(text: string): Property[] {
  return logicalLines(text).map(({ text: content, line }) => {
    const keyEnd = endOfKey(content);
    return {
      key: unescape(content.slice(0, keyEnd), line),
      value: unescape(content.slice(startOfValue(content, keyEnd)), line),
      line,
    };
  });
}

/** Returns the entries as a record. The last value of a key wins. */
export function propertiesRecord(text: string): Record<string, string> {
  return Object.fromEntries(parseProperties(text).map(({ key, value }) => [key, value]));
}

/**
 * Warns of each value that loses a backslash, as `C:\kafka` does. The value stays as Java reads it, because data may be stored at that path.
 * A warning does not show the value, which may be a secret.
 */
export function backslashWarnings(text: string, file: string): string[] {
  return logicalLines(text).flatMap(({ text: content, line }) => {
    const keyEnd = endOfKey(content);
    const withoutPairs = content.slice(startOfValue(content, keyEnd)).replaceAll('\\\\', '/');
    if (!needlessEscape.test(withoutPairs) && !escapeInPath.test(withoutPairs)) return [];
    return [`${file}:${line}: ${content.slice(0, keyEnd)} loses a backslash, because a single one starts an escape. ${BACKSLASH_ADVICE}`];
  });
}

/** Warns of the mistakes that editors and web pages put into a file, and includes `backslashWarnings`. No warning shows a value. */
export function propertiesWarnings(text: string, file: string): string[] {
  const naturalLines = text.split(/\r\n|\n|\r/);
  const others = logicalLines(text).flatMap(({ text: content, line, lastLine }) => {
    const key = content.slice(0, endOfKey(content));
    const warnings: string[] = [];
    if (isCutShort(content, naturalLines[lastLine] ?? ''))
      warnings.push(
        `${file}:${lastLine}: a space follows the backslash, so the value does not continue on the next line. Remove the space.`,
      );
    if (key.endsWith('sasl.jaas.config') && curlyQuote.test(content.replaceAll(/"[^"]*"|'[^']*'/g, '')))
      warnings.push(`${file}:${line}: ${key} has curly quotes, which become a part of the name or password. Write straight quotes (").`);
    return warnings;
  });
  return [...backslashWarnings(text, file), ...others];
}

/** A value can end with an escaped space on purpose, as `separator=\ ` does. So this needs a sign that the next line belongs to it. */
function isCutShort(content: string, nextLine: string): boolean {
  const trimmed = content.replaceAll('\\\\', '/').trimEnd();
  if (!trimmed.endsWith('\\') || nextLine.trim() === '') return false;
  return /^[ \t]/.test(nextLine) || /(?:[^=:][ \t]|,|jaas\.config[ \t]*=[ \t]*)\\$/.test(trimmed);
}

const curlyQuote = /[\u2018-\u201F«»]/;
const BACKSLASH_ADVICE = 'In a path, write / instead. For a backslash, write two.';
/** Punctuation is left out, because programs that write properties escape it. */
const needlessEscape = /\\(?![tnrfu])[\p{L}\p{N}]/u;
/** Elsewhere, these letters are meant as escapes. */
const escapeInPath = /(?:^|,)\s*(?:[A-Za-z]\\?:|\.\.?)\\[tnrf]/;

export class PropertiesError extends Error {
  readonly line: number;
  /** The message without the line. */
  readonly reason: string;
  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
    this.name = 'PropertiesError';
    this.line = line;
    this.reason = message;
  }
}

/** Joins continued lines, and drops comments, empty lines and leading blanks. */
function logicalLines(text: string): LogicalLine[] {
  const lines: LogicalLine[] = [];
  let open = null as LogicalLine | null;
  for (const [index, natural] of text.split(/\r\n|\n|\r/).entries()) {
    const content = natural.replace(/^[ \t\f]+/, '');
    if (open === null && (content === '' || content.startsWith('#') || content.startsWith('!'))) continue;
    const continues = (/\\*$/.exec(content)?.[0].length ?? 0) % 2 === 1;
    const part = continues ? content.slice(0, -1) : content;
    const joined: LogicalLine = { text: (open?.text ?? '') + part, line: open?.line ?? index + 1, lastLine: index + 1 };
    open = continues ? joined : null;
    if (!continues) lines.push(joined);
  }
  if (open !== null) lines.push(open);
  return lines;
}

function endOfKey(content: string): number {
  let at = 0;
  while (at < content.length && !' \t\f=:'.includes(content.charAt(at))) at += content.charAt(at) === '\\' ? 2 : 1;
  return Math.min(at, content.length);
}

/** Blanks, then at most one `=` or `:`, then blanks. */
function startOfValue(content: string, keyEnd: number): number {
  return keyEnd + (/^[ \t\f]*[=:]?[ \t\f]*/.exec(content.slice(keyEnd))?.[0].length ?? 0);
}

const escapes: Record<string, string> = { t: '\t', n: '\n', r: '\r', f: '\f' };

function unescape(text: string, line: number): string {
  if (!text.includes('\\')) return text;
  return text.replace(/\\(u[0-9a-fA-F]{4}|[^]|$)/g, (_, escape: string) => {
    if (escape.length === 5) return String.fromCharCode(Number.parseInt(escape.slice(1), 16));
    if (escape === 'u') throw new PropertiesError(line, `expected four hexadecimal digits after \\u. ${BACKSLASH_ADVICE}`);
    return escapes[escape] ?? escape;
  });
}
