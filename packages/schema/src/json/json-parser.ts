import { JsonSyntaxError, parseExactJson } from '@millrace/text/json-parser';
import { MAX_NESTING_DEPTH, MAX_SCHEMA_LENGTH } from '../limits.js';
import { SchemaError } from '../schema-error.js';
import { JsonNumber, type JsonValue } from './json-value.js';

export interface JsonParserOptions {
  /** Skip comments, as Avro does. */
  readonly takesComments?: boolean;
}

/**
 * Parses the JSON of a schema.
 *
 * @throws SchemaError `INVALID_SCHEMA` with line and column, `LIMIT_EXCEEDED` beyond the bounds of limits.ts
 */
export function parseJson(text: string, { takesComments = false }: JsonParserOptions = {}): JsonValue {
  if (text.length > MAX_SCHEMA_LENGTH)
    throw new SchemaError('LIMIT_EXCEEDED', '1:1', `Schema is longer than ${MAX_SCHEMA_LENGTH} characters`);
  try {
    const numberOf = (number: string): JsonNumber => new JsonNumber(number);
    return parseExactJson(text, { numberOf, makesMaps: true, takesComments, maxDepth: MAX_NESTING_DEPTH, noun: 'schema' }) as JsonValue;
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    const lines = text.slice(0, error.position).split('\n');
    throw new SchemaError(
      error.isTooDeep ? 'LIMIT_EXCEEDED' : 'INVALID_SCHEMA',
      `${lines.length}:${lines.at(-1)!.length + 1}`,
      error.detail,
    );
  }
}
