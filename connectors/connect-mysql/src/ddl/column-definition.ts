/** Reads the definition of a column: its name, type and attributes. What does not show in records is skipped. */
import { literalOf, typesByName, type Column, type Kind } from './table.js';
import { sqlModes, type Tokens } from './tokens.js';

export interface ColumnDefinition {
  readonly column: Column;
  readonly index: 'primary' | 'unique' | null;
  /** The column that it follows. Null: it is the first. Undefined: the statement does not say. */
  readonly after: string | null | undefined;
  readonly isVersioned: boolean;
  /** Whether it has a default other than NULL, and whether it is computed from other columns. */
  readonly hasDefault: boolean;
  readonly hasExpression: boolean;
}

type Draft = { -readonly [Name in keyof Column]: Column[Name] };

/** What Debezium puts in the place of the current time. */
const EPOCH = '1970-01-01 00:00:00';
const typeNames = [...typesByName.keys()].toSorted((left, right) => right.length - left.length);

export function readColumn(tokens: Tokens): ColumnDefinition {
  const name = tokens.path().at(-1)!;
  const { column, kind, isSerial } = readType(name, tokens);
  let index: ColumnDefinition['index'] = null;
  let after: ColumnDefinition['after'];
  let isVersioned = false;
  let hasDefault = false;
  let hasExpression = false;
  const makeSerial = (): void => {
    [column.optional, column.autoIncremented, column.generated] = [false, true, true];
    index ??= 'unique';
  };
  if (isSerial) makeSerial();
  while (!tokens.isDone) {
    const charset = readCharset(tokens);
    if (charset !== undefined) column.charsetName = charset ?? column.charsetName;
    else if (tokens.takes('NOT NULL')) column.optional = false;
    else if (tokens.takes('SERIAL DEFAULT VALUE')) makeSerial();
    else if (tokens.takes('ON DELETE SET', 'ON UPDATE SET', 'COLUMN_FORMAT', 'STORAGE')) tokens.skip();
    else if (tokens.takes('REFERENCES')) tokens.path();
    else if (tokens.takes('DEFAULT')) {
      hasDefault = !tokens.sees('NULL');
      column.defaultValueExpression = readDefault(tokens, kind);
    } else if (tokens.takes('AS')) hasExpression = true;
    else if (tokens.takes('AUTO_INCREMENT')) [column.optional, column.autoIncremented, column.generated] = [false, true, true];
    else if (['datetime', 'timestamp'].includes(kind) && tokens.takes('ON UPDATE')) column.autoIncremented = column.generated = true;
    else if (tokens.takes('UNIQUE KEY', 'UNIQUE')) index ??= 'unique';
    else if (tokens.takes('PRIMARY KEY', 'KEY')) index = 'primary';
    else if (tokens.takes('ASCII')) column.charsetName = 'latin1';
    else if (tokens.takes('UNICODE')) column.charsetName = 'ucs2';
    else if (tokens.takes('BYTE')) column.charsetName = 'binary';
    else if (tokens.takes('BINARY')) column.typeName += ' BINARY';
    else if (tokens.takes('WITH SYSTEM VERSIONING')) isVersioned = true;
    else if (tokens.takes('FIRST')) after = null;
    else if (tokens.takes('AFTER')) after = tokens.name();
    else tokens.skip();
  }
  column.hasDefaultValue = column.optional || column.defaultValueExpression !== undefined;
  return { column, index, after, isVersioned, hasDefault, hasExpression };
}

/** Reads a character set or a collation. Undefined if none follows, and null if it does not name a character set. */
export function readCharset(tokens: Tokens): string | null | undefined {
  const isCollation = tokens.takes('COLLATE');
  if (!isCollation && !tokens.takes('CHARACTER SET', 'CHAR SET', 'CHARSET')) return undefined;
  tokens.takes('=');
  const [name] = tokens.name().toLowerCase().split('_');
  return name === 'default' || name!.startsWith('uca') ? null : name!;
}

/** Returns the value of a constant, and undefined for NULL and expressions. */
export function readDefault(tokens: Tokens, kind: Kind): string | undefined {
  if (tokens.takes('CURRENT_TIMESTAMP', 'NOW', 'LOCALTIME', 'LOCALTIMESTAMP')) return EPOCH;
  if (tokens.takes('TRUE')) return '1';
  if (tokens.takes('FALSE')) return '0';
  const sign = tokens.takes('-') ? '-' : (tokens.takes('+'), '');
  // A character set or a type can stand in front of a literal.
  if (tokens.peek()?.kind === 'word' && /^(?:_\w+|date|time|timestamp)$/i.test(tokens.peek()!.text)) tokens.next();
  if (tokens.sees('(') || tokens.peek()?.kind === 'word') return void tokens.skip();
  const token = tokens.next();
  let { text } = token;
  while (token.kind === 'string' && tokens.peek()?.kind === 'string') text += tokens.next().text;
  if (token.kind === 'string') return kind === 'bit' ? BigInt(`0x0${Buffer.from(text).toString('hex')}`).toString(2) : text;
  if (token.kind === 'hex' && ['text', 'bytes', 'enum', 'set'].includes(kind)) return undefined;
  if (token.kind === 'bits' && kind === 'bit') return text;
  const number = token.kind === 'number' ? sign + text : String(BigInt(`0${token.kind === 'hex' ? 'x' : 'b'}0${text}`));
  return kind === 'bit' && /^\d+$/.test(number) ? BigInt(number).toString(2) : number;
}

function readType(name: string, tokens: Tokens): { readonly column: Draft; readonly kind: Kind; readonly isSerial: boolean } {
  tokens.takes('MARIADB_SCHEMA .');
  const declared = tokens.find(typeNames);
  if (declared === undefined) throw new Error(`the column ${name} has the unknown type ${tokens.peek()?.text ?? ''}`);
  tokens.takes(declared);
  const isFloat = declared === 'REAL' && (tokens.sqlMode & sqlModes.realAsFloat) !== 0;
  let typeName = isFloat ? 'FLOAT' : declared;
  const { kind, jdbcType } = typesByName.get(typeName)!;
  const parts = tokens.sees('(') ? tokens.list() : [];
  const labels = kind === 'enum' || kind === 'set' ? parts.map(labelOf) : undefined;
  let [length, scale]: (number | undefined)[] = labels
    ? [kind === 'set' ? labels.length * 2 - 1 : 1]
    : parts.map((part) => Number(part.next().text));
  if (kind === 'decimal') [length, scale] = [length || 10, scale ?? 0];
  if (kind === 'bit') length ??= 1;
  let sign = '';
  for (let word; (word = ['UNSIGNED', 'SIGNED', 'ZEROFILL'].find((one) => tokens.takes(one)));)
    if (!sign.endsWith('ZEROFILL')) sign = word === 'ZEROFILL' ? ' UNSIGNED ZEROFILL' : ` ${word}`;
  typeName = declared === 'SERIAL' ? 'BIGINT UNSIGNED' : typeName + sign;
  const column = {
    name,
    jdbcType,
    typeName,
    charsetName: /^N(?:ATIONAL|CHAR|VARCHAR)/.test(typeName) ? 'utf8' : null,
    length,
    scale,
    optional: true,
    autoIncremented: false,
    generated: false,
    hasDefaultValue: false,
    enumValues: labels,
  };
  return { column, kind, isSerial: declared === 'SERIAL' };
}

/** The server removes the spaces at the end of a label. */
function labelOf(tokens: Tokens): string {
  const { kind, text } = tokens.next();
  let label = kind === 'hex' ? Buffer.from(text, 'hex').toString() : text;
  while (label.endsWith(' ')) label = label.slice(0, -1);
  return literalOf(label);
}
