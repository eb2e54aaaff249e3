/** Compares the topics with what the handlers of a recipe have processed. */
import type { RunningBroker, TopicRecord } from '@millrace/broker';
import { expect } from 'vitest';
import type { Recipe } from './recipes.js';

/** The partition and offset in the input topic, also for a record of a retry or dead-letter topic. */
export function originOf({ partition, offset, headers }: Pick<TopicRecord, 'partition' | 'offset' | 'headers'>): string {
  const header = (name: string): string =>
    new TextDecoder().decode(headers.find(({ key }) => key === `__consumer.errors.${name}`)?.value ?? undefined);
  return header('offset') === '' ? `${partition}@${offset}` : `${header('partition')}@${header('offset')}`;
}

/** @param processed the origins of the records, in the order of their first success */
export async function checkPromise(recipe: Recipe, broker: RunningBroker, processed: ReadonlySet<string>): Promise<void> {
  const read = async (topic: string | undefined): Promise<TopicRecord[]> => (topic === undefined ? [] : broker.readRecords({ topic }));
  const values = (records: readonly TopicRecord[]): string[] => records.map(({ valueText }) => valueText!).toSorted();
  const input = await read(recipe.input);
  const dead = await read(recipe.deadLetters);
  // The delay of a third retry topic is longer than the simulation.
  const waiting = await read(recipe.retryTopics?.[2]);
  const moved = new Set([...dead, ...waiting].map(originOf));
  const lost = input.map(originOf).filter((origin) => !processed.has(origin) && !moved.has(origin));
  expect(lost, 'records that are neither processed nor dead letters').toEqual([]);

  if (recipe.outlastsOutages === true) {
    const valid = values(dead).filter((value) => value.startsWith('{'));
    expect(valid, 'valid records among the dead letters').toEqual([]);
  }
  if (recipe.results !== undefined) {
    const { topic, prefix } = recipe.results;
    const results = values(await read(topic)).map((value) => value.slice(prefix.length));
    expect([...results, ...values(dead)].toSorted(), 'committed results').toEqual(values(input));
  }
  if (recipe.isShared === true || recipe.retryTopics !== undefined) return;
  const order = [...processed];
  const lastPlaces = new Map<string, number>();
  for (const record of input) {
    const origin = originOf(record);
    if (moved.has(origin) || (recipe.isByKey === true && record.key === null)) continue;
    const sequence = `${record.partition} ${recipe.isByKey === true ? record.keyText : ''}`;
    const place = order.indexOf(origin);
    expect(place, `the place of ${origin} in the order of processing`).toBeGreaterThan(lastPlaces.get(sequence) ?? -1);
    lastPlaces.set(sequence, place);
  }
}
