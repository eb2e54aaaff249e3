import { Ajv } from 'ajv';
import avsc from 'avsc';
import { expect, test } from 'vitest';
import { parseSerdeOptions, rowName } from '../src/serde/options.js';
import { shapes, valuesOf, type Shape } from '../src/serde/shapes.js';

test('selects the parts and the topics', () => {
  const names = (...args: string[]): string[] => parseSerdeOptions(args).topicRows.map(rowName);
  expect(names('--quick')).toEqual(['Avro, order, bulk', 'JSON Schema, order, bulk', 'zod, order, bulk']);
  expect(names('--job', 'zod, order')).toEqual(['zod, order, bulk', 'zod, order, single']);
  expect(names('--only', 'codecs')).toEqual([]);
  expect([[], ['--only', 'topics'], ['--job', 'zod']].map((args) => parseSerdeOptions(args).hasCodecs)).toEqual([true, false, false]);
  expect(() => names('--job', 'XML')).toThrow('--job XML: no topic has this text in its name');
  expect(() => names('--only', 'all')).toThrow('--only all: expected codecs or topics');
  expect(() => names('--rounds', '0')).toThrow('--rounds 0: expected a whole number from 1');
});

test.each(Object.keys(shapes) as Shape[])('the values of the shape %s are valid in all three formats', (shape) => {
  const { avro, json, zod } = shapes[shape];
  const type = avsc.Type.forSchema(avro as never);
  const validate = new Ajv().compile(json);
  const values = valuesOf(shape, 3, true);
  expect(values.map((value) => type.isValid(value) && validate(value))).toEqual([true, true, true]);
  expect(valuesOf(shape, 3, false).map((value) => zod.parse(value))).toEqual(values);
});
