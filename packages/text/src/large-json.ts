/**
 * Parses JSON with the engine, and still shows each number as it is written. The library joins a string from its characters, which takes
 * 32 bytes for each of them, so a text of some megabytes would fill a small heap.
 */

/** Each number becomes a string that begins with NUL. A string that begins with it gets a second one. JSON can write it only like this. */
const MARK = String.raw`"\u0000`;
const quotesAndNumbers = /"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
const colon = /[ \t\r\n]*:/y;

/** @throws SyntaxError */
export function parseLargeJson(text: string, parseNumber: (text: string) => unknown): unknown {
  const revive = (_key: string, value: unknown): unknown => {
    if (typeof value !== 'string' || !value.startsWith('\0')) return value;
    return value[1] === '\0' ? value.slice(1) : parseNumber(value.slice(1));
  };
  try {
    return JSON.parse(marked(text), revive);
  } catch (error) {
    // This error has the position in the original text.
    if (error instanceof SyntaxError) JSON.parse(text);
    throw error;
  }
}

function marked(text: string): string {
  const parts: string[] = [];
  let copied = 0;
  quotesAndNumbers.lastIndex = 0;
  for (let match = quotesAndNumbers.exec(text); match !== null; match = quotesAndNumbers.exec(text)) {
    const { 0: token, index } = match;
    const end = token === '"' ? endOfString(text, index) : index + token.length;
    quotesAndNumbers.lastIndex = colon.lastIndex = end;
    if (colon.test(text) || (token === '"' && !text.startsWith(MARK, index))) continue;
    parts.push(text.slice(copied, index), token === '"' ? MARK : `${MARK}${token}"`);
    copied = index + token.length;
  }
  parts.push(text.slice(copied));
  return parts.join('');
}

function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - 1 - backslashes] === '\\') backslashes++;
    if (backslashes % 2 === 0) return at + 1;
  }
  return text.length;
}
