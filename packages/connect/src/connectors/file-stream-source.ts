/** Each line of a file becomes a record. Lines that are appended later follow within a second. */
import { defineSource, type SourceConnector, type SourceRecord } from '../connector.js';
import { ConfigError } from '../errors.js';
import { schemaOf } from '../data/schema.js';
import { CONNECT_VERSION } from '../version.js';
import { FollowedFile } from './followed-file.js';

const string = schemaOf('string');
const WAIT_MS = 1_000;

export const fileStreamSource: SourceConnector = defineSource({
  name: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  version: CONNECT_VERSION,
  isExactlyOnce: true,
  options: {
    file: {
      type: 'STRING',
      default: null,
      importance: 'HIGH',
      doc: 'The file to read. The task fails without it: standard input is not supported.',
    },
    topic: { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The topic to write to.' },
    'batch.size': { type: 'INT', default: 2000, importance: 'LOW', doc: 'The maximum number of lines that are read at once.' },
  },

  check: ({ file }) => void requireFile(file),

  async *read({ options, signal, sleep, offsetOf, platform, reportDamage }) {
    const filename = requireFile(options.file);
    const sourcePartition = { filename };
    const { position = 0, checksum } = offsetOf(sourcePartition) ?? {};
    const start = { position: Number(position), checksum: typeof checksum === 'number' ? checksum : null };
    using file = new FollowedFile(platform.files, filename, start, () => {
      const problem = `${filename} was rotated while the task was not running, and is read from its start`;
      void reportDamage?.(
        `lines of ${filename}`,
        `${problem}. If the old file has lines after byte ${start.position}, send them yourself.`,
      );
    });
    while (!signal.aborted) {
      const lines = await file.read(options['batch.size']);
      if (lines.length === 0) await sleep(WAIT_MS);
      else
        yield lines.map(({ text, offset }): SourceRecord => {
          return { topic: options.topic, valueSchema: string, value: text, sourcePartition, sourceOffset: offset };
        });
    }
  },

  checkOffset(_options, partition, offset) {
    const position = offset?.['position'];
    if (offset !== null && position === undefined) throw new Error("Offset objects should either be null or contain the key 'position'");
    if (offset !== null && !Number.isInteger(position))
      throw new Error("The value for the 'position' key in the offset is expected to be a Long value");
    if (Number(position) < 0) throw new Error("The value for the 'position' key in the offset should be a non-negative value");
    if (offset !== null && !('filename' in partition)) throw new Error("Partition objects should contain the key 'filename'");
  },
});

/** Kafka's connectors use standard input and output without a file. A worker that serves others has none to offer. @throws ConfigError */
export function requireFile(file: string | null): string {
  if (file === null || file === '') throw new ConfigError('file is not set: the standard input and output are not supported');
  return file;
}
