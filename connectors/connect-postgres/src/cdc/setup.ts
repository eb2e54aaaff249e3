/** The settings of a task in the form in which it uses them. Validation builds them too, so that a wrong one is refused at once. */
import { createHash } from 'node:crypto';
import { ConfigError, type Config } from '@millrace/connect';
import type { Logger } from '@millrace/platform';
import { Filters, matcherOf, NameFilter, type Matcher } from '../capture/filters.js';
import { Masks } from '../capture/masks.js';
import { reselectionsOf, type Reselection } from '../capture/reselect.js';
import type { CdcOptions } from './options.js';

const MAX_REMEMBERED_WARNINGS = 10_000;

interface WantedIdentity {
  readonly matches: Matcher;
  readonly kind: string;
  readonly index: string | null;
}

export class Setup {
  readonly options: CdcOptions;
  readonly isDebezium: boolean;
  readonly filters: Filters;
  readonly masks: Masks;
  readonly reselections: readonly Reselection[];
  readonly identities: readonly WantedIdentity[];
  /** The prefixes of logical messages. Null if none is captured. */
  readonly messages: NameFilter | null;
  readonly takesSnapshots: boolean;
  readonly isInSnapshots: Matcher;
  /** The queries of `snapshot.select.statement.overrides`, by table. */
  readonly queries: ReadonlyMap<string, string>;
  /** The `application_name` of the connection that reads the slot. Other connectors see by it that the slot is taken. */
  readonly reader: string;
  readonly slot: string;
  readonly #logger: Logger | null;
  readonly #warnings = new Set<string>();

  /** @throws ConfigError */
  constructor(options: CdcOptions, config: Config, isDebezium: boolean, logger: Logger | null) {
    this.options = options;
    this.isDebezium = isDebezium;
    this.#logger = logger;
    this.filters = new Filters(config);
    this.masks = new Masks(config);
    this.reselections = reselectionsOf(options['post.processors'], config);
    this.identities = options['replica.identity.autoset.values']
      .split(',')
      .filter((entry) => entry.trim() !== '')
      .map(identityOf);
    this.messages = isDebezium || options['message.prefix.include.list'].length > 0 ? new NameFilter(config, 'message.prefix') : null;
    this.takesSnapshots = !['no_data', 'never'].includes(options['snapshot.mode']);
    this.isInSnapshots = matcherOf('snapshot.include.collection.list', config['snapshot.include.collection.list']) ?? (() => true);
    this.queries = new Map(
      options['snapshot.select.statement.overrides'].map((table) => [table.replaceAll('"', ''), queryOf(table, config)]),
    );
    this.reader = uniqueName(config['name'] ?? '', options['database.dbname']);
    this.slot = options['slot.name'] ?? this.reader;
    const demand = (option: keyof CdcOptions, pattern: RegExp, expected: string): void => {
      const text = String(options[option] ?? '');
      if (!pattern.test(text)) throw new ConfigError(`${option}=${text}: expected ${expected}`);
    };
    demand('skipped.operations', /^(?:none|[cudt](?:,[cudt])*|)$/, 'none, or some of c, u, d and t');
    demand('unavailable.value.placeholder', /^(?!hex:)|^hex:(?:[\da-fA-F]{2})+$/, 'pairs of hexadecimal digits after hex:');
    demand('signal.data.collection', /^$|.\../, 'schema.table');
  }

  /** Logs each message once. */
  warn(message: string): void {
    if (this.#warnings.has(message)) return;
    if (this.#warnings.size === MAX_REMEMBERED_WARNINGS) this.#warnings.clear();
    this.#warnings.add(message);
    this.#logger?.warn(message);
  }
}

function queryOf(table: string, config: Config): string {
  const option = `snapshot.select.statement.overrides.${table}`;
  const query = config[option] ?? config[option.replaceAll('"', '')];
  if (!query) throw new ConfigError(`${option} is missing: expected the query for the snapshot of this table`);
  return query;
}

function identityOf(entry: string): WantedIdentity {
  const option = 'replica.identity.autoset.values';
  const [, tables, kind = 'index', index = null] = /^(.+):\s*(?:(default|full|nothing)|index\s+(\S+))$/i.exec(entry.trim()) ?? [];
  const matches = matcherOf(option, tables);
  if (matches === null) throw new ConfigError(`${option}: expected schema.table:DEFAULT, FULL, NOTHING or INDEX name, but found ${entry}`);
  return { matches, kind: kind.toLowerCase(), index };
}

/** The names of slots are shared by all databases of a server. The hash separates connectors whose names differ only in what a slot cannot have. */
function uniqueName(connector: string, database: string): string {
  const readable = connector.toLowerCase().replaceAll(/[^a-z0-9]/g, '_');
  const hash = createHash('sha256').update(JSON.stringify([connector, database]));
  return `millrace_${readable.slice(0, 45)}_${hash.digest('hex').slice(0, 8)}`;
}
