/** A source and a sink that each report damage at their first record, as long as their option `damage` is set. */
import { defineSink, defineSource } from '@millrace/connect';

const options = {
  damage: { type: 'STRING', default: null, doc: 'The reason.' },
  repairs: { type: 'BOOLEAN', default: true, doc: 'False accepts the damage.' },
} as const;

function report({ options: { damage }, reportDamage }): void {
  if (damage !== null) void reportDamage('rows of t', damage, { option: 'repairs' });
}

export const damagingConnectors = [
  defineSource({
    name: 'test.Leaky',
    version: '1',
    options,
    async *read(context) {
      if (context.offsetOf({}) !== null) return;
      report(context);
      yield [{ topic: 'rows', value: 'x', sourcePartition: {}, sourceOffset: { at: 1 }, flushesOffsets: true }];
    },
  }),
  defineSink({ name: 'test.Lossy', version: '1', options, open: (context) => ({ put: () => report(context) }) }),
];

export const damagingConfigs = {
  source: { 'connector.class': 'test.Leaky' },
  sink: { 'connector.class': 'test.Lossy', topics: 'rows' },
};
