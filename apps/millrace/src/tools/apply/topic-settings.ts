/** Compares the values of topic settings, and describes their changes. */
import type { Admin, ConfigEntry } from '@millrace/admin';
import { dataLosses, type DataLoss, type TopicChanges } from '@millrace/admin/internal/data-loss';
import type { Change } from './section.js';

export const FEWER_COPIES = 'fewer copies survive the loss of a disk';

/** The lines of a plan for changes of settings, by topic. */
export async function settingChanges(admin: Admin, topics: readonly TopicChanges[], nowMs: number): Promise<Map<string, Change[]>> {
  const losses = await dataLosses(admin, topics, nowMs);
  return new Map(topics.map((one) => [one.topic, linesOf(one, losses.get(one.topic)!)]));
}

function linesOf({ topic, configs, changes }: TopicChanges, losses: ReadonlyMap<string, DataLoss>): Change[] {
  return changes.map(({ name, value }) => {
    const current = configs.find((entry) => entry.name === name);
    const origin = current?.source === 'DYNAMIC_TOPIC_CONFIG' ? '' : ' (default)';
    const detail = `${name} ${current?.value ?? ''}${origin} -> ${value ?? '(default)'}`;
    const { consequence, records } = losses.get(name) ?? {};
    const dataLoss = records ? `${consequence}, up to ${records.toLocaleString('en')} at once` : consequence;
    return { action: 'update', resource: `topic ${topic}`, detail, dataLoss };
  });
}

export function partitionsChange(resource: string, before: number, after: number): Change {
  const warning = 'keys map to other partitions, so their new records can overtake the old ones';
  return { action: 'update', resource, detail: `partitions ${before} -> ${after}`, warning };
}

/** Brokers return values in their own spelling, such as 0.5 for .50. */
export function hasValue({ name, type, value }: ConfigEntry, wanted: string): boolean {
  const normal = (text: string): unknown => {
    if (type === 'LIST') return [...new Set(text.split(',').flatMap((item) => item.trim() || []))].join();
    if (type === 'BOOLEAN') return text.toLowerCase();
    if (type === 'DOUBLE' && text !== '') return Number(text.replace(/[df]$/i, ''));
    return type !== 'STRING' && /^[+-]?\d+$/.test(text) ? BigInt(text) : text;
  };
  if (name === 'cleanup.policy' && value !== null && normal(value) === normal(wanted.toLowerCase())) return true;
  return value !== null && (value === wanted || normal(value.trim()) === normal(wanted.trim()));
}
