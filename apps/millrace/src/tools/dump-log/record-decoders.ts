/** How `dump-log` prints keys and values. */
import { Reader, type RecordView } from '@millrace/protocol/internal';
import { oneLine } from '../../cli/one-line.js';
import {
  readCoordinatorKey,
  readCoordinatorValue,
  readFramedRecord,
  readMessage,
  storedJson,
  type CoordinatorLog,
  type StoredMessage,
  type StoredStruct,
  type StoredValue,
} from '../stored-records.js';
import { ToolError } from '../../cli/tool.js';
import type { DumpLogFlags } from './dump-log.js';

/** A part that is null is not printed. */
export type RecordDecoder = (record: RecordView) => { key: string | null; payload: string | null };

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
const nothing = new Uint8Array(0);

const decoderClasses: Readonly<Record<string, (bytes: Uint8Array) => string>> = {
  StringDecoder: (bytes) => utf8.decode(bytes),
  IntegerDecoder: (bytes) => String(new Reader(bytes).readInt32()),
  LongDecoder: (bytes) => String(new Reader(bytes).readInt64Exact()),
  // Kafka's tool prints the address of the array.
  DefaultDecoder: (bytes) => Buffer.from(bytes).toString('hex'),
};

/** Null if the flags do not ask for keys and values. */
export function recordDecoder(flags: DumpLogFlags): RecordDecoder | null {
  if (flags.offsetsDecoder) return coordinatorDecoder('offsets');
  if (flags.transactionLogDecoder) return coordinatorDecoder('transactions');
  if (flags.clusterMetadataDecoder) return framedDecoder('metadata-record');
  if (flags.remoteLogMetadataDecoder) return framedDecoder('remote-log-metadata-record');
  if (flags.shareGroupStateDecoder) return coordinatorDecoder('share-state');
  if (!flags.printDataLog && flags.keyDecoderClass === undefined && flags.valueDecoderClass === undefined) return null;
  const keyText = decoderClass('--key-decoder-class', flags.keyDecoderClass);
  const valueText = decoderClass('--value-decoder-class', flags.valueDecoderClass);
  return ({ key, value, offset }) => {
    try {
      return { key: key && keyText(key), payload: value && valueText(value) };
    } catch (error) {
      throw new Error(`the record at offset ${offset} does not fit the decoder: ${oneLine(error)}`, { cause: error });
    }
  };
}

/** A class is named with or without its package. */
function decoderClass(flag: string, className: string | true = true): (bytes: Uint8Array) => string {
  const name = className === true ? 'StringDecoder' : className.slice(className.lastIndexOf('.') + 1);
  if (!Object.hasOwn(decoderClasses, name)) throw new ToolError(`${flag} ${className}: expected ${Object.keys(decoderClasses).join(', ')}`);
  return decoderClasses[name]!;
}

function coordinatorDecoder(log: CoordinatorLog): RecordDecoder {
  return ({ key, value, offset }) => {
    if (key === null) throw new Error(`the record at offset ${offset} has no key, so it does not belong to the topic of this decoder`);
    try {
      const { type, name, data } = readCoordinatorKey(log, key);
      if (data === null) return { key: `Unknown record type ${type} at offset ${offset}, skipping.`, payload: null };
      const payload = value === null ? '<DELETE>' : valueJson(readCoordinatorValue(name, value));
      return { key: storedJson({ type: String(type), data }), payload };
    } catch (error) {
      return { key: `Error at offset ${offset}, skipping. ${oneLine(error)}`, payload: null };
    }
  };
}

function valueJson({ name, version, data }: StoredMessage): string {
  if (name === 'GroupMetadataValue' && data['protocolType'] === 'consumer')
    for (const member of data['members'] as StoredStruct[]) {
      member['subscription'] = embedded('ConsumerProtocolSubscription', member['subscription'] as Uint8Array);
      member['assignment'] = embedded('ConsumerProtocolAssignment', member['assignment'] as Uint8Array);
    }
  return storedJson({ version: String(version), data });
}

/** Clients write these bytes, and the broker does not check them. They stay bytes if they are not such a message. */
function embedded(name: string, bytes: Uint8Array): StoredValue {
  try {
    const reader = new Reader(bytes);
    return readMessage(name, reader, reader.readInt16()).data;
  } catch {
    return bytes;
  }
}

/** Kafka's tool prints the records of the remote log as Java objects. Here they have the form of metadata records. */
function framedDecoder(kind: 'metadata-record' | 'remote-log-metadata-record'): RecordDecoder {
  return ({ value, offset }) => {
    try {
      const { name, version, data } = readFramedRecord(kind, value ?? nothing);
      return { key: null, payload: storedJson({ type: name.replaceAll(/\B(?=[A-Z])/g, '_').toUpperCase(), version, data }) };
    } catch (error) {
      return { key: null, payload: `Error at ${offset}, skipping. ${oneLine(error)}` };
    }
  };
}
