/** Debezium's converter for an outbox with binary payloads. Bytes pass unchanged, and a delegate writes the rest, such as heartbeats. */
import { schemaOf } from '../data/schema.js';
import { typeName } from '../data/logical.js';
import { ConfigError, DataError } from '../errors.js';
import { configWithPrefix, type Config, type OptionTable } from '../options/option.js';
import { enforceRules } from '../options/option-rules.js';
import { CONNECT_VERSION } from '../version.js';
import type { Converter, ConverterPlugin } from './converter.js';

const DELEGATE = 'delegate.converter.type';
const bytesSchema = schemaOf('bytes', { isOptional: true });

const options = {
  [DELEGATE]: {
    type: 'STRING',
    default: null,
    importance: 'HIGH',
    doc: 'The converter for records that are not bytes, such as heartbeats. Without it, they are an error.',
  },
} as const satisfies OptionTable;

export function binaryDataConverter(find: (className: string) => ConverterPlugin | null): ConverterPlugin {
  const delegateOf = (config: Config): Converter | null => {
    const className = config[DELEGATE]?.trim() ?? '';
    if (className === '') return null;
    const plugin = find(className);
    if (plugin === null) throw new ConfigError(`${DELEGATE}=${className}: there is no such converter`);
    const own = { ...configWithPrefix(config, `${DELEGATE}.`), 'converter.type': config['converter.type'] ?? 'value' };
    enforceRules(plugin, own, `${DELEGATE}.`);
    return plugin.create(own);
  };
  return {
    name: 'io.debezium.converters.BinaryDataConverter',
    version: CONNECT_VERSION,
    options,
    unsupported: [{ names: [`${DELEGATE}.*`], works: 'The options of the delegate.' }],
    isForHeaders: true,
    isForRecords: true,
    check: (_options, config) => void delegateOf(config),
    create(config) {
      const delegate = delegateOf(config);
      return {
        toBytes(schema, value, topic) {
          if (value === null || value instanceof Uint8Array) return value;
          if (delegate !== null) return delegate.toBytes(schema, value, topic);
          throw new DataError(`BinaryDataConverter expects bytes, but got ${typeName(value)}. Set ${DELEGATE} for such records`);
        },
        fromBytes: (bytes) => ({ schema: bytesSchema, value: bytes }),
      };
    },
  };
}
