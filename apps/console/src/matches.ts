/** Where a search has found its text, for the marks on the pages. */

/** A long value can have millions of matches, and each mark is an element of the page. */
const MAX_MARKS = 200;

/** Finds the text literally, in any case. */
export function searchPattern(wanted: string): RegExp {
  return new RegExp(`(${wanted.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')})`, 'i');
}

/** JSON as the pages show it. Some encoders escape slashes, and every character that is not ASCII. */
export function withoutEscapes(json: string): string {
  return json.replaceAll(/\\(?:u([\da-f]{4})|.)/gi, (escape, code?: string) =>
    code !== undefined ? String.fromCharCode(Number.parseInt(code, 16)) : escape === '\\/' ? '/' : escape,
  );
}

/** Splits a text so that the pieces at odd indexes are the matches. */
export function splitAtMatches(text: string, wanted: string): string[] {
  if (wanted === '') return [text];
  const pieces = text.split(searchPattern(wanted), 2 * MAX_MARKS + 1);
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  return pieces.with(-1, pieces.at(-1) + text.slice(length));
}

/** As `splitAtMatches`, but letters may be left out: `odev` finds `order-events`. */
export function splitAtLetters(text: string, wanted: string): string[] {
  const whole = splitAtMatches(text, wanted);
  if (whole.length > 1) return whole;
  const pieces: string[] = [];
  let rest = text;
  for (const letter of wanted) {
    const at = rest.search(searchPattern(letter));
    if (at < 0) return whole;
    pieces.push(rest.slice(0, at), rest.slice(at, at + letter.length));
    rest = rest.slice(at + letter.length);
  }
  return [...pieces, rest];
}
