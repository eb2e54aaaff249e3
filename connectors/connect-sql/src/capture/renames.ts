/** A renamed table has a new topic. A sink cannot tell a topic that has ended from a quiet one, so only the source can show this. */
import type { TableName } from '../table-filter.js';
import { topicName } from './names.js';
import type { Reporter } from './findings.js';
import type { VacatedName } from './vacated-names.js';

export function warnOfRename({ setup }: Reporter, former: string, name: string): void {
  setup.warn(
    `${former} was renamed to ${name}, so its changes go to the topic for that name. Each sink and consumer must subscribe to it, best by a pattern.`,
  );
}

/** Shows a renamed table in the status for as long as a sink of this cluster reads only its former topic. */
export function reportMissedRenames({ context, setup }: Reporter, vacated: readonly VacatedName[]): void {
  const { options, missedRenames } = setup;
  const topicOf = (name: string): string => {
    const { schema, table } = tableNameOf(name);
    return topicName(options, options['topic.prefix'], schema, table);
  };
  const sinksOf = (table: string): readonly string[] => context.sinksOf?.(topicOf(table)) ?? [];
  const ended = new Set(missedRenames);
  missedRenames.clear();
  for (const [former, name] of vacated) {
    if (name === null || !setup.filters.hasTable(tableNameOf(name))) continue;
    const served = sinksOf(name);
    const sinks = sinksOf(former).filter((sink) => !served.includes(sink));
    if (sinks.length === 0) continue;
    const problem = `it was renamed to ${name}, and the sink ${sinks.join(', ')} does not read the topic ${topicOf(name)}`;
    const remedy = `Give the sink a topics.regex that matches all topics of this source. If it should not have the table, leave ${topicOf(former)} out too`;
    context.reportUndelivered?.(former, `${problem}. ${remedy}.`);
    missedRenames.add(former);
    ended.delete(former);
  }
  for (const former of ended) context.reportUndelivered?.(former, null);
}

function tableNameOf(name: string): TableName {
  const dot = name.indexOf('.');
  return { schema: name.slice(0, dot), table: name.slice(dot + 1) };
}
