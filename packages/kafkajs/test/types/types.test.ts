/** Values of the types of kafkajs fit ours, and ours fit theirs. `npm run typecheck` checks that. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as theirs from 'kafkajs';
import { expect, expectTypeOf, test } from 'vitest';
import type * as ours from '../../src/index.js';

test('exports each type that kafkajs declares', () => {
  const namesIn = (text: string): string[] =>
    Array.from(text.matchAll(/^(?:export )?(?:interface|type|class|enum) (\w+)/gm), ([, name]) => name!);
  const declared = namesIn(readFileSync(createRequire(import.meta.url).resolve('kafkajs/types/index.d.ts'), 'utf8'));
  const source = new URL('../../src/', import.meta.url);
  const files = ['errors.ts', 'constants.ts', 'kafka.ts', ...readdirSync(new URL('types', source)).map((name) => `types/${name}`)];
  const own = files.flatMap((file) => namesIn(readFileSync(new URL(file, source), 'utf8')));
  // kafkajs does not export these helpers.
  expect(declared.filter((name) => !own.includes(name))).toEqual(['Without', 'XOR', 'SASLMechanismOptionsMap', 'SASLMechanismOptions']);
});

test('takes the arguments of kafkajs, and returns its results', () => {
  expectTypeOf<theirs.KafkaConfig>().toExtend<ours.KafkaConfig>();
  expectTypeOf<theirs.ProducerConfig>().toExtend<ours.ProducerConfig>();
  expectTypeOf<theirs.ConsumerRunConfig>().toExtend<ours.ConsumerRunConfig>();
  expectTypeOf<ours.ConsumerConfig>().toExtend<theirs.ConsumerConfig>();
  expectTypeOf<ours.Kafka>().toExtend<theirs.Kafka>();
});
