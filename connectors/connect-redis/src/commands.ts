/** The commands for one record. */
import { DataError, jsonText, textOf, type Data, type Schema, type SinkRecord } from '@millrace/connect';
import { compareDecimals, isDataObject, isUnavailable, JsonData, logicalNames, memberOf, requireDecimal } from '@millrace/connect/internal';
import type { Command } from './connection.js';
import { commandOf, isCollection, keyspaceOf, type Options } from './sink-options.js';

type Argument = Command[number];
type Member = readonly [name: Data, value: Data];

const data = new JsonData({ isNumeric: true, usesDefaults: true, keepsOptionalNull: true });

/** @throws DataError if the record does not fit the command */
export function commandsOf(record: SinkRecord, given: Options): readonly Command[] {
  const command = commandOf(given);
  const space = keyspaceOf(given).replaceAll('${topic}', () => record.topic);
  const prefix = space === '' ? '' : space + given['redis.separator'];
  const key = isCollection(command) ? space : Buffer.concat([Buffer.from(prefix), Buffer.from(keyOf(record))]);
  if (record.value === null || command === 'DEL') return removalOf(command, key, record);
  const writes = command === 'HSET' ? hashCommands(key, membersOf(record.value), given) : [writeOf(command, key, record)];
  const seconds = secondsToLive(record, given);
  return seconds > 0 ? [...writes, ['EXPIRE', key, String(seconds)]] : writes;
}

function removalOf(command: string, key: Argument, record: SinkRecord): readonly Command[] {
  if (command === 'XADD') return [];
  if (command.endsWith('PUSH')) return [['LREM', key, '0', keyOf(record)]];
  return [isCollection(command) ? [command === 'SADD' ? 'SREM' : 'ZREM', key, keyOf(record)] : ['DEL', key]];
}

function writeOf(command: string, key: Argument, record: SinkRecord): Command {
  const { value, valueSchema } = record;
  switch (command) {
    case 'XADD': {
      const fields = fieldsOf(membersOf(value));
      if (fields.length === 0) throw new DataError('All fields of the value are null');
      return ['XADD', key, '*', ...fields];
    }
    case 'ZADD':
      return ['ZADD', key, scoreOf(record), keyOf(record)];
    case 'SET':
      return ['SET', key, contentOf(value, valueSchema)];
    case 'JSONSET':
      return ['JSON.SET', key, '$', contentOf(value, valueSchema)];
    default:
      return [command, key, keyOf(record)];
  }
}

function hashCommands(key: Argument, members: readonly Member[], given: Options): readonly Command[] {
  const known = members.filter(([, value]) => !isUnavailable(value));
  const fields = fieldsOf(known);
  const set = fields.length === 0 ? [] : [['HSET', key, ...fields]];
  // Fields that the record does not have any more must go, unless a placeholder stands for a stored one or redis.type asks for a merge.
  if (known.length === members.length && given['redis.type'] === '') return [['DEL', key], ...set];
  const nulls = known.filter(([, value]) => value === null).map(([name]) => argumentOf(name));
  return nulls.length === 0 ? set : [...set, ['HDEL', key, ...nulls]];
}

function secondsToLive({ headers }: SinkRecord, given: Options): number {
  const text = argumentOf(headers.find(({ key }) => key === 'redis.key.ttl')?.value ?? -1).toString();
  if (!/^-?\d{1,15}$/.test(text)) throw new DataError(`The header redis.key.ttl is ${text.slice(0, 100)}: expected whole seconds`);
  return Number(text) > 0 ? Number(text) : given['redis.key.ttl'];
}

function scoreOf({ value, valueSchema }: SinkRecord): string {
  if (typeof value === 'number') return textOf(value);
  if (typeof value !== 'bigint' && valueSchema?.name !== logicalNames.decimal)
    throw new DataError('ZADD needs a number as value, which is the score');
  const text = textOf(value);
  if (!isDouble(text))
    throw new DataError(
      `Redis would round the score ${text.slice(0, 100)}, because scores are 64-bit floats. To allow that, use the transformation Cast$Value with float64`,
    );
  return text;
}

function isDouble(text: string): boolean {
  const double = Number(text);
  if (!Number.isFinite(double)) return false;
  return compareDecimals(requireDecimal(text), requireDecimal(String(Number.isInteger(double) ? BigInt(double) : double))) === 0;
}

function keyOf({ key }: SinkRecord): Argument {
  if (key === null) throw new DataError('The record has no key');
  return argumentOf(key);
}

/** Text and bytes as they are, everything else as JSON. */
function contentOf(value: Data, schema: Schema | null): string | Buffer {
  const place = placeholderIn(value);
  if (place !== null)
    throw new DataError(
      `${place} is the placeholder for an unchanged large value, and would replace the stored one. Set REPLICA IDENTITY FULL on the source table, or write rows with redis.command=HSET`,
    );
  if (value instanceof Uint8Array) return Buffer.from(value);
  return typeof value === 'string' ? value : jsonText(data.toJson(schema, value));
}

/** The value can be one column, a row, or a change event with the row in `after`. The last two can also be the text of JSON. */
function placeholderIn(value: Data): string | null {
  if (isUnavailable(value)) return 'The value';
  if (typeof value === 'string' || value instanceof Uint8Array)
    return argumentOf(value).includes('"__debezium_unavailable_value"') ? 'A part of the value' : null;
  if (!isDataObject(value)) return null;
  const after = memberOf(value, 'after');
  const found = [...Object.entries(value), ...(isDataObject(after) ? Object.entries(after) : [])].find(([, one]) => isUnavailable(one));
  return found === undefined ? null : `The field ${found[0]}`;
}

function membersOf(value: Data): readonly Member[] {
  if (value instanceof Map) return [...(value as ReadonlyMap<Data, Data>)];
  if (!isDataObject(value)) throw new DataError('The value has no fields: use redis.command=SET, or a converter for JSON');
  return Object.entries(value);
}

/** Names and values in turn, without the members that are null. */
function fieldsOf(members: readonly Member[]): Argument[] {
  return members.flatMap((member) => (member[1] === null ? [] : member.map(argumentOf)));
}

function argumentOf(value: Data): Argument {
  return value instanceof Uint8Array ? Buffer.from(value) : textOf(value);
}
