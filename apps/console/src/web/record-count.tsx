/** Brokers do not count records, so the console only knows an upper limit: the number of offsets. */
import type { TopicRow } from '../api.js';
import { plural, shortCount } from './format.js';

const MEANING = 'The number of offsets. It includes transaction markers, aborted records, and records that compaction has removed.';

export function RecordCount({ records }: Pick<TopicRow, 'records'>) {
  return <span title={MEANING}>{records === null || records === 0 ? shortCount(records) : `≤\u00a0${shortCount(records)}`}</span>;
}

/** What the deletion of these topics destroys. */
export function lossText(topics: readonly TopicRow[]): string {
  const records = topics.reduce((sum, topic) => sum + (topic.records ?? Number.NaN), 0);
  const loss = records > 0 ? `Up to ${plural(records, 'record')} will be lost.` : 'All records will be lost.';
  return [loss, ...topics.filter(({ isInternal }) => isInternal).map(({ name }) => internalLoss(name))].join(' ');
}

function internalLoss(topic: string): string {
  if (topic === '_schemas')
    return 'A schema registry stores all its schemas in _schemas. Without them, consumers cannot decode the records that use a schema, in any topic.';
  return `${topic} looks like an internal topic. A service that stores its settings or progress there will lose them.`;
}
