/** Finds the constraints of a column in its CREATE TABLE statement, because no pragma shows checks and collations. */

const tokens = /--.*|\/\*[^]*?\*\/|"(?:[^"]|"")*"|'(?:[^']|'')*'|`(?:[^`]|``)*`|\[[^\]]*\]|[\w$\u0080-\uffff]+|\S/g;
const comment = /^(?:--|\/\*)/;
const constraint = /^(?:CHECK|COLLATE|CONFLICT|PRIMARY|REFERENCES|UNIQUE)$/i;

/** Whether the column has a constraint besides NOT NULL and its default. A column that is not found counts as having one. */
export function hasConstraints(createTable: string, column: string): boolean {
  const definition = definitionsOf(createTable).find(([name = '']) => unquoted(name) === column);
  return definition === undefined || definition.slice(1).some((token) => constraint.test(token));
}

/** The tokens of each column and table constraint, without those in parentheses. */
function definitionsOf(createTable: string): string[][] {
  const definitions: string[][] = [[]];
  let depth = 0;
  for (const [token] of createTable.matchAll(tokens)) {
    if (token === '(') depth++;
    else if (token === ')') depth--;
    else if (depth === 1 && token === ',') definitions.push([]);
    else if (depth === 1 && !comment.test(token)) definitions.at(-1)!.push(token);
  }
  return definitions;
}

function unquoted(name: string): string {
  const quote = name.charAt(0);
  if (quote === '[') return name.slice(1, -1);
  return /["'`]/.test(quote) ? name.slice(1, -1).replaceAll(quote + quote, quote) : name;
}
