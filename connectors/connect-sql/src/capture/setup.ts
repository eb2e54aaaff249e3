/** The settings of a task in the form in which it uses them. Validation builds them too, so that a wrong one is refused at once. */
import { crc32 } from 'node:zlib';
import { ConfigError, type Config, type Schema, type SourcePosition } from '@millrace/connect';
import { describeChange, fieldChanges } from '@millrace/connect/internal';
import type { ConsumerOptions } from '@millrace/consumer';
import type { Logger } from '@millrace/platform';
import { ruleOf, type CaptureMode, type Fact } from './copy-rules.js';
import { Filters, matcherOf, type Matcher } from './filters.js';
import { Masks } from './masks.js';
import { choiceIn, routesOnlyOutbox, routesOutbox, type CaptureOptions } from './options.js';
import { signalConsumerOptions } from './signal-topic.js';
import type { UnusedPattern } from './unused-patterns.js';

const MAX_REMEMBERED_WARNINGS = 10_000;
const MAX_REMEMBERED_SCHEMAS = 10_000;
/** Options of Debezium 1 that are translated, and their values. */
const olderChoices: readonly (readonly [string, ...string[]])[] = [
  ['sanitize.field.names', 'true', 'false'],
  ['truncate.handling.mode', 'skip', 'include'],
];

export class CaptureSetup<Options extends CaptureOptions> {
  readonly options: Options;
  readonly filters: Filters;
  readonly masks: Masks;
  readonly takesSnapshots: boolean;
  readonly isInSnapshots: Matcher;
  readonly mode: CaptureMode;
  readonly routesOutbox: boolean;
  /** Whether keys are partitioned by their values. The task sets it at its start. */
  ordersKeys = false;
  /** The former names of the renamed tables that the status shows. */
  readonly missedRenames: Set<string> = new Set();
  /** The tables whose incremental snapshot this task has begun, and has found no damage in since. */
  readonly wholeSnapshots: Set<string> = new Set();
  /** The queries of `snapshot.select.statement.overrides`, by table. */
  readonly queries: ReadonlyMap<string, string>;
  /** Whether any column may be excluded or masked. */
  readonly hidesColumns: boolean;
  /** What offsets keep of the options, so that the next task notices a change. */
  storedOptions: SourcePosition;
  /** The exclusions and masks that have matched no column at the start of the task. */
  unusedProtections: readonly UnusedPattern[] = [];
  /** Each is null if its channel is off. */
  readonly signalTable: string | null;
  readonly signalConsumer: Partial<ConsumerOptions> | null;
  readonly logger: Logger | null;
  readonly #warnings = new Set<string>();
  readonly #schemas = new Map<string, Schema>();

  /** @throws ConfigError */
  constructor(options: Options, config: Config, level: 'schema' | 'database', logger: Logger | null) {
    this.options = options;
    this.logger = logger;
    this.filters = new Filters(config, level);
    this.masks = new Masks(config);
    this.takesSnapshots = !['no_data', 'never', 'schema_only'].includes(options['snapshot.mode']);
    this.isInSnapshots = matcherOf('snapshot.include.collection.list', config['snapshot.include.collection.list']) ?? (() => true);
    this.queries = new Map(
      options['snapshot.select.statement.overrides'].map((table) => [table.replaceAll('"', ''), queryOf(table, config)]),
    );
    const demand = (option: keyof CaptureOptions, pattern: RegExp, expected: string): void => {
      const text = String(options[option] ?? '');
      if (!pattern.test(text)) throw new ConfigError(`${option}=${text}: expected ${expected}`);
    };
    demand('skipped.operations', /^(?:none|[cudt](?:,[cudt])*|)$/, 'none, or some of c, u, d and t');
    const otherMode = routesOnlyOutbox(config) ? 'outbox' : 'events';
    this.mode = options['keep.copies.equal'] ? 'copy' : otherMode;
    this.routesOutbox = routesOutbox(config);
    demand('unavailable.value.placeholder', /^(?!hex:)|^hex:(?:[\da-fA-F]{2})+$/, 'pairs of hexadecimal digits after hex:');
    demand('signal.data.collection', /^$|.\../, `${level}.table`);
    for (const [name, ...choices] of olderChoices)
      if (!choices.includes(choiceIn(config, name) ?? choices[0]!))
        throw new ConfigError(`${name}=${config[name]}: expected ${choices.join(' or ')}`);
    demand('signal.enabled.channels', /^(?:(?:source|kafka|jmx)(?:,|$))*$/i, 'source, kafka or both');
    this.hidesColumns = Object.keys(config).some((name) => /^column\.(?:exclude|blacklist|mask|truncate)/.test(name));
    const lists = `${options['column.include.list'].join()};${options['column.exclude.list'].join()}`;
    this.storedOptions = { ...(lists !== ';' && { column_filter: crc32(lists) }), ...(this.mode === 'copy' && { copy_mode: true }) };
    const channels = options['signal.enabled.channels'].map((name) => name.toLowerCase());
    this.signalTable = channels.includes('source') ? options['signal.data.collection'] : null;
    this.signalConsumer = channels.includes('kafka') ? signalConsumerOptions(options, config) : null;
    if (this.signalConsumer !== null)
      demand(
        'signal.kafka.topic',
        /^(?!\.\.?$)[\w.-]{0,249}$/,
        "a topic name of up to 249 letters, digits, '.', '_' and '-', other than '.' and '..'",
      );
    if (channels.includes('jmx')) this.warn('signal.enabled.channels: jmx has no effect, because the worker has no JMX server.');
    if (options['signal.kafka.topic'] && this.signalConsumer === null)
      this.warn('signal.kafka.topic has no effect until you add kafka to signal.enabled.channels.');
  }

  ruleOf(fact: Fact): ReturnType<typeof ruleOf> {
    return ruleOf(fact, this.mode);
  }

  /** Logs how the schema of a table's rows differs from its previous one. */
  readonly noteSchema = (table: string, row: Schema): void => {
    const changes = fieldChanges(this.#schemas.get(table) ?? row, row).map((change) => `${change.name} ${describeChange(change)}`);
    if (changes.length > 0) this.logger?.info(`The records of ${table} have a new schema: ${changes.join(', ')}.`);
    if (this.#schemas.size === MAX_REMEMBERED_SCHEMAS) this.#schemas.clear();
    this.#schemas.set(table, row);
  };

  /** Logs each message once. */
  warn(message: string): void {
    if (this.#warnings.has(message)) return;
    if (this.#warnings.size === MAX_REMEMBERED_WARNINGS) this.#warnings.clear();
    this.#warnings.add(message);
    this.logger?.warn(message);
  }
}

function queryOf(table: string, config: Config): string {
  const option = `snapshot.select.statement.overrides.${table}`;
  const query = config[option] ?? config[option.replaceAll('"', '')];
  if (!query) throw new ConfigError(`${option} is missing: expected the query for the snapshot of this table`);
  return query;
}
