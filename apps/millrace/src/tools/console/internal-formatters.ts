/** Records of internal topics as JSON, in the form of Kafka's tools: one object behind the other, without line ends. */
import { readCoordinatorKey, readCoordinatorValue, storedJson, type CoordinatorLog } from '../stored-records.js';
import type { ConsumedRecord } from './ports.js';

const utf8 = new TextEncoder();
const nothing = new Uint8Array(0);

/** Kafka's formatters of internal topics, by class name. */
export const internalFormatters: Readonly<Record<string, (record: ConsumedRecord) => Uint8Array>> = {
  OffsetsMessageFormatter: formatter('offsets', /OffsetCommitKey$/),
  GroupMetadataMessageFormatter: formatter('offsets', /^GroupMetadataKey$/),
  ShareGroupMessageFormatter: formatter('offsets', /^ShareGroup/),
  TransactionLogMessageFormatter: formatter('transactions', /Key$/),
  ShareGroupStateMessageFormatter: formatter('share-state', /Key$/),
};

/** Records whose key has another name are not printed. */
function formatter(log: CoordinatorLog, keyNames: RegExp): (record: ConsumedRecord) => Uint8Array {
  return ({ key, value }) => {
    if (key === null) return nothing;
    const { type, name, data } = readCoordinatorKey(log, key);
    if (!keyNames.test(name)) return nothing;
    const read = value && readCoordinatorValue(name, value);
    return utf8.encode(storedJson({ key: { type, data }, value: read && { version: read.version, data: read.data } }));
  };
}
