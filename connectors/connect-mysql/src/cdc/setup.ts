/** What MySQL adds to the settings of a task. */
import { ConfigError, type Config } from '@millrace/connect';
import { CaptureSetup, fullName, hides, type TableName } from '@millrace/connect-sql/internal';
import type { Logger } from '@millrace/platform';
import { tableListsOf } from './added-tables.js';
import { historyClientOptions, type HistoryClientOptions } from './history-topic.js';
import { hasOlderHistory, type CdcOptions } from './options.js';
import { originalsOf } from './origins.js';

/** The name in records. Either class reads either kind of server. */
export type Flavor = 'mysql' | 'mariadb';

export class Setup extends CaptureSetup<CdcOptions> {
  readonly flavor: Flavor;
  readonly historyClients: HistoryClientOptions;
  /** Whether records have the header by which a sink recognizes their server. */
  readonly namesOrigin: boolean;
  /** Whether the first start fails at a foreign key that changes rows without logging them, because the user has chosen no way to handle that. */
  readonly refusesCascades: boolean;

  /** @throws ConfigError */
  constructor(options: CdcOptions, config: Config, flavor: Flavor, isDebezium: boolean, logger: Logger | null) {
    super(options, config, 'database', logger);
    this.flavor = flavor;
    this.namesOrigin = !isDebezium || options['extended.headers.enabled'];
    this.refusesCascades =
      !isDebezium && this.ruleOf('cascade') === 'snapshot' && !this.repairsCascades && options['cascade.notes.enabled'];
    this.storedOptions = { ...this.storedOptions, ...tableListsOf(config) };
    this.historyClients = historyClientOptions(options['schema.history.internal.kafka.bootstrap.servers'], config);
    const store = config['database.history']?.trim() ?? '';
    if (!/^$|\.Kafka\w+$/.test(store)) this.warn(`database.history=${store} has no effect: the history is kept in Kafka.`);
    if (!hasOlderHistory(config) && Object.keys(config).some((name) => name.startsWith('database.history.')))
      this.warn('the options database.history.* have no effect, because schema.history.internal.kafka.topic is set. Remove them.');
    const topic = options['schema.history.internal.kafka.topic'];
    if (options['include.schema.changes'] && topic === options['topic.prefix'])
      throw new ConfigError(
        `schema.history.internal.kafka.topic=${topic} is also the topic for schema changes, so a restart could not read it. Give the history a topic of its own.`,
      );
  }

  /** Whether a table is read again when a foreign key may have changed its rows. */
  get repairsCascades(): boolean {
    return this.ruleOf('cascade') === 'snapshot' && this.options['cascade.snapshot.max.rows'] !== null;
  }

  captures(name: TableName): boolean {
    const { filters } = this;
    return (
      !this.#isBuiltIn(name.schema) && filters.hasTable(name) && !originalsOf(name).some((original) => filters.excludesTable(original))
    );
  }

  /** Whether a column is excluded or masked under this full name. */
  readonly hides = (column: string): boolean => hides(this, [column]);

  hasSignals(name: TableName): boolean {
    return fullName(name) === this.signalTable;
  }

  /** Whether the history has the definition of a table. */
  stores(name: TableName): boolean {
    if (this.hasSignals(name)) return true;
    return this.options['schema.history.internal.store.only.captured.tables.ddl'] ? this.captures(name) : this.storesDatabase(name.schema);
  }

  storesDatabase(name: string): boolean {
    return !this.#isBuiltIn(name) && (!this.storesOnlyCaptured || this.filters.hasSchema(name));
  }

  get storesOnlyCaptured(): boolean {
    const { options } = this;
    return (
      options['schema.history.internal.store.only.captured.tables.ddl'] ||
      options['schema.history.internal.store.only.captured.databases.ddl']
    );
  }

  /** Fails, warns or goes on, as the option says. @throws Error */
  handle(option: 'inconsistent.schema.handling.mode' | 'event.processing.failure.handling.mode', problem: string): void {
    if (this.options[option] === 'fail') throw new Error(`${problem} To go on regardless, set ${option}=warn.`);
    if (this.options[option] === 'warn') this.warn(problem);
  }

  #isBuiltIn(database: string): boolean {
    return (
      /^(?:information|performance)_schema$/i.test(database) || (this.options['table.ignore.builtin'] && /^(?:mysql|sys)$/.test(database))
    );
  }
}
