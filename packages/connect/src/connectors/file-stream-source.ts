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
      doc: 'The file to read. After a rotation, the task first finishes files such as `app.log.1` or `app-2030-01-31.log`. Standard input is not supported.',
    },
    topic: { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The topic to write to.' },
    'batch.size': { type: 'INT', default: 2000, importance: 'LOW', doc: 'The maximum number of lines that are read at once.' },
  },

  check: ({ file }) => void requireFile(file),

  async *read({ options, config, signal, sleep, offsetOf, platform, reportDamage }) {
    const filename = requireFile(options.file);
    const sourcePartition = { filename };
    const { position = 0, checksum, hasMore } = offsetOf(sourcePartition) ?? {};
    const start = { position: Number(position), checksum: typeof checksum === 'number' ? checksum : null, hasMore: hasMore === true };
    using file = new FollowedFile(platform.files, filename, start, (offset) => {
      const problem = `${filename} was truncated or replaced, and the task cannot identify its old content in that directory`;
      const lines = `lines after byte ${offset.position}`;
      if (offset.hasMore === true && config['errors.tolerance'] !== 'all')
        throw new Error(
          `${problem}. The ${lines} are unread. Put the old file at ${filename}.1, and restart the task. To go on without them, stop the connector, delete its offsets, and resume it.`,
        );
      void reportDamage?.(`lines of ${filename}`, `${problem}. If the old file has ${lines}, send them yourself.`);
    });
    let lacksChecksum = start.checksum === null && start.position > 0;
    while (!signal.aborted) {
      const lines = await file.read(options['batch.size']);
      if (lacksChecksum && file.offset.checksum !== null) {
        lacksChecksum = false;
        // A file that gets no further line must be recognized after its rotation too.
        if (lines.length === 0) yield [{ topic: options.topic, sourcePartition, sourceOffset: file.offset, isOffsetOnly: true }];
      }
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
