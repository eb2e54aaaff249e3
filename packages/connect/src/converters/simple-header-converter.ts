/** The default converter for headers: text whose type is guessed. */
import { parseText } from '../data/parse-text.js';
import { valueText } from '../data/java-text.js';
import { CONNECT_VERSION } from '../version.js';
import { noValue, type ConverterPlugin } from './converter.js';

export const simpleHeaderConverter: ConverterPlugin = {
  name: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  version: CONNECT_VERSION,
  options: {},
  isForHeaders: true,
  isForRecords: false,
  keepsDigits: true,
  create: () => ({
    toBytes: (schema, value) => (value === null ? null : Buffer.from(valueText(schema, value))),
    fromBytes: (bytes) => (bytes === null ? noValue : parseText(Buffer.from(bytes).toString())),
  }),
};
