/**
 * Doc comments of Avro IDL, with the text and the place that Apache Avro for Java gives them. A registry compares texts, so a Java
 * program finds its schema only if the docs are equal too.
 */

const MARK = 'millraceDoc';
const string = String.raw`"(?:[^"\\]|\\.)*"`;
/** A string, or comments that only white space separates. */
const stringOrComments = new RegExp(String.raw`${string}|(?:(?://.*|/\*[^]*?\*/)\s*)+`, 'g');
const comment = /\/\/.*|\/\*[^]*?\*\//g;
const annotation = String.raw`@[^\s(]+\s*\((?:${string}|[^)"])*\)`;
const gap = String.raw`(?:\s|//[^\n]*\n|/\*(?:[^*]|\*(?!/))*\*/)*`;
const beforeFieldName = new RegExp(String.raw`(?:${annotation}${gap})*[\p{L}\p{Nd}_\x60]+${gap}[=;]`, 'uy');
const beforeStatement = /(?:namespace|schema|import)\s[^;{]*;/y;
const afterType = /(?:[\p{L}\p{Nd}_`>}?]|\bdecimal\s*\([\d\s,]*\))\s*$/u;
const lineBreak = /(\r\n|[\n\r\u0085\u2028\u2029])/;

/** Encodes each doc as one word, which avsc passes on unchanged. No line moves. */
export function withEncodedDocs(idl: string): string {
  return idl.replaceAll(stringOrComments, (run: string, start: number) => {
    if (run.startsWith('"')) return run;
    const isBefore = (pattern: RegExp): boolean => {
      pattern.lastIndex = start + run.length;
      return pattern.test(idl);
    };
    const lines = ` ${run.replaceAll(/[^\n]/g, '')}`;
    // Of several doc comments, the last one counts.
    const doc = run.match(comment)!.findLast((one) => one.startsWith('/**') && one !== '/**/');
    if (doc === undefined || isBefore(beforeStatement)) return lines;
    const word = MARK + Buffer.from(docText(doc.slice(3, -2))).toString('hex');
    const isOfName = isBefore(beforeFieldName) && afterType.test(idl.slice(Math.max(0, start - 200), start));
    return isOfName ? ` @doc("${word}")${lines}` : `/**${word}*/${lines}`;
  });
}

export function decodedDoc(text: string): string {
  return text.startsWith(MARK) ? Buffer.from(text.slice(MARK.length), 'hex').toString() : text;
}

/** Removes one or two stars if each line begins with them, or else the indentation that all lines after the first have. */
function docText(content: string): string {
  // oxlint-disable-next-line no-control-regex -- Java's trim() removes exactly these
  const parts = content
    .replace(/^[\0- ]+/, '')
    .replace(/(?<![\0- ])[\0- ]+$/, '')
    .split(lineBreak);
  const lines = parts.filter((_, index) => index % 2 === 0);
  const joined = (change: (line: string, index: number) => string): string =>
    parts.map((part, index) => (index % 2 === 0 ? change(part, index) : part)).join('');
  const starred = [/^[\t\p{Zs}]*\*\*[\t\p{Zs}]?/u, /^[\t\p{Zs}]*\*[\t\p{Zs}]?/u].find((stars) => lines.every((line) => stars.test(line)));
  if (starred !== undefined) return joined((line) => line.replace(starred, ''));
  let indent = /^[\t\p{Zs}]*/u.exec(lines[1] ?? '')![0];
  for (const line of lines.slice(2)) while (!line.startsWith(indent)) indent = indent.slice(0, -1);
  return joined((line, index) => (index === 0 ? line : line.slice(indent.length)));
}
