import { md5, parseSchema, schemaGuid } from '@millrace/schema';
import { describe, expect, test } from 'vitest';
import { parseRegistryOptions } from '../src/registry/options.js';
import { logRecord, requestsOf, schemaText } from '../src/registry/requests.js';

describe('the registry benchmark', () => {
  test('parses its options', () => {
    expect(parseRegistryOptions([])).toMatchObject({ connections: 16, pipelining: 1, schemas: 10_000, rounds: 5 });
    expect(parseRegistryOptions(['--quick', '--pipelining', '8', '--schemas=50'])).toMatchObject({ pipelining: 8, schemas: 50, rounds: 1 });
    expect(() => parseRegistryOptions(['--connections', 'many'])).toThrow('--connections: "many": expected a whole number of at least 1');
    expect(() => parseRegistryOptions(['--wrong'])).toThrow("Unknown option '--wrong'");
  });

  test('creates different schemas in the form that a registry stores', () => {
    const texts = [1, 2, 3].map(schemaText);
    expect(new Set(texts.map((schema) => schemaGuid({ schema }, md5))).size).toBe(3);
    for (const schema of texts)
      expect(parseSchema('AVRO', { schema, references: [], resolve: () => undefined }).canonicalString).toBe(schema);
    expect(JSON.parse(logRecord(7).value)).toMatchObject({ id: 7, version: 1, schema: schemaText(7) });
  });

  test('sends new versions to the first hundred subjects', () => {
    const [one, other] = [205, 305].map((from) => String(requestsOf('version', { from, count: 1 })[0]).split('\r\n'));
    expect([one[0], other[0]]).toEqual(Array(2).fill('POST /subjects/events.number-6-value/versions HTTP/1.1'));
    expect(one.at(-1)).not.toBe(other.at(-1));
  });

  test('sends valid HTTP/1.1 requests', () => {
    const [request] = requestsOf('known', { from: 3, count: 1 });
    const [head = '', body = ''] = (request?.toString() ?? '').split('\r\n\r\n');
    expect(head).toMatch(/^POST \/subjects\/events\.number-3-value\/versions HTTP\/1\.1\r\n/);
    expect(head).toContain(`Content-Length: ${Buffer.byteLength(body)}`);
    expect(JSON.parse(body)).toEqual({ schema: schemaText(3) });
    expect(requestsOf('by-id', { from: 5, count: 2 }).map((one) => one.toString().split(' ')[1])).toEqual([
      '/schemas/ids/5',
      '/schemas/ids/6',
    ]);
  });
});
