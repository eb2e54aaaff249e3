/** Heartbeats, and the records for the begin and end of transactions. */
import { type DataObject, type Schema, schemaOf, structOf } from '@millrace/connect';
import type { Change } from './captured-table.js';
import { topicName } from './names.js';
import type { CaptureOptions } from './options.js';

const [text, long] = [schemaOf('string'), schemaOf('int64')];
const common = (name: string, fields: Record<string, Schema>): Schema =>
  structOf(fields, { name: `io.debezium.connector.common.${name}`, version: 1 });
const serverKey = common('ServerNameKey', { serverName: text });
const heartbeatValue = common('Heartbeat', { ts_ms: long });
const transactionKey = common('TransactionMetadataKey', { id: text });
const transactionValue = common('TransactionMetadataValue', {
  status: text,
  id: text,
  event_count: schemaOf('int64', { isOptional: true }),
  data_collections: schemaOf('array', {
    isOptional: true,
    valueSchema: structOf({ data_collection: text, event_count: long }, { name: 'event.collection', version: 1, isOptional: true }),
  }),
  ts_ms: long,
});

export const transactionBlock: Schema = structOf(
  { id: text, total_order: long, data_collection_order: long },
  { name: 'event.block', version: 1, isOptional: true },
);

export function heartbeat(options: CaptureOptions, nowMs: number): Change {
  const serverName = options['topic.prefix'];
  const topic = options['topic.heartbeat.name'] || topicName(options, options['topic.heartbeat.prefix'], serverName);
  return { topic, keySchema: serverKey, key: { serverName }, valueSchema: heartbeatValue, value: { ts_ms: nowMs } };
}

/** Numbers the changes of one transaction. */
export class TransactionCounts {
  readonly #byTable = new Map<string, number>();
  #total = 0;

  /** Returns the member `transaction` of the next change. */
  count(id: string, table: string): DataObject {
    const order = (this.#byTable.get(table) ?? 0) + 1;
    this.#byTable.set(table, order);
    return { id, total_order: ++this.#total, data_collection_order: order };
  }

  record(options: CaptureOptions, status: 'BEGIN' | 'END', id: string, committedMs: number): Change {
    const tables = Array.from(this.#byTable, ([table, count]) => ({ data_collection: table, event_count: count }));
    return {
      topic:
        options['transaction.topic']?.replaceAll('${database.server.name}', options['topic.prefix']) ||
        topicName(options, options['topic.prefix'], options['topic.transaction']),
      keySchema: transactionKey,
      key: { id },
      valueSchema: transactionValue,
      value: {
        status,
        id,
        event_count: status === 'END' ? this.#total : null,
        data_collections: status === 'END' ? tables : null,
        ts_ms: committedMs,
      },
    };
  }
}
