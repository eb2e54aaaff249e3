/** What PostgreSQL adds to the settings of a task. */
import { createHash } from 'node:crypto';
import { ConfigError, type Config } from '@millrace/connect';
import {
  CaptureSetup,
  matcherOf,
  NameFilter,
  patternsOf,
  reselectionsOf,
  type Matcher,
  type Reselection,
} from '@millrace/connect-sql/internal';
import type { Logger } from '@millrace/platform';
import type { Client } from 'pg';
import { select } from './catalog.js';
import type { CdcOptions } from './options.js';

interface WantedIdentity {
  readonly matches: Matcher;
  readonly kind: string;
  readonly index: string | null;
}

const MAX_NAME_LENGTH = 63;

export class Setup extends CaptureSetup<CdcOptions> {
  readonly isDebezium: boolean;
  /** Whether the user has declined to get rows again because their table has a new name. */
  readonly declinesRepeats: boolean;
  readonly reselections: readonly Reselection[];
  readonly identities: readonly WantedIdentity[];
  /** The prefixes of logical messages. Null if none is captured. */
  readonly messages: NameFilter | null;
  /** The `application_name` of the connection that reads the slot. Other connectors see by it that the slot is taken. */
  readonly reader: string;
  readonly slot: string;
  /** `choosePublication` may change it. */
  publication: string;
  /** Publishes only inserts, of the tables without a key that the first start has found. */
  readonly insertPublication: string;
  /** The value of `publication.autocreate.mode` that applies. Plugins that know no publications get only the captured tables. */
  readonly autocreateMode: string;
  /** The tables that `table.include.list` names in full, in small letters. */
  readonly namedTables: ReadonlySet<string>;
  /** The tables that the status of the task shows as not delivered. */
  undelivered: readonly string[] = [];
  readonly #mayOwnPublication: boolean;

  /** @throws ConfigError */
  constructor(options: CdcOptions, config: Config, isDebezium: boolean, logger: Logger | null) {
    super(options, config, 'schema', logger);
    if (!/^(?:true|false)$/i.test(config['flush.lsn.source']?.trim() ?? 'true'))
      throw new ConfigError(`flush.lsn.source=${config['flush.lsn.source']}: expected true or false`);
    this.isDebezium = isDebezium;
    const repeats = options['snapshot.altered.tables'];
    this.declinesRepeats = this.routesOutbox ? repeats !== true : repeats === false && !this.keepsCopiesEqual;
    this.reselections = reselectionsOf(options['post.processors'], config);
    this.identities = options['replica.identity.autoset.values']
      .split(',')
      .filter((entry) => entry.trim() !== '')
      .map(identityOf);
    this.messages = isDebezium || options['message.prefix.include.list'].length > 0 ? new NameFilter(config, 'message.prefix') : null;
    this.reader = uniqueName(config['name'] ?? '', options['database.dbname']);
    this.slot = options['slot.name'] ?? this.reader;
    const isEmulated = options['publication.autocreate.mode'] === 'all_tables' && options['plugin.name'] !== 'pgoutput';
    this.publication = options['publication.name'];
    this.insertPublication = `inserts_${this.slot}`.slice(0, MAX_NAME_LENGTH);
    this.autocreateMode = isEmulated ? 'filtered' : options['publication.autocreate.mode'];
    this.#mayOwnPublication = isEmulated && config['publication.name'] === undefined;
    const included = patternsOf(config['table.include.list'] ?? config['table.whitelist'] ?? '');
    this.namedTables = new Set(included.map((pattern) => pattern.replaceAll(/^\^|\$$|\\/g, '').toLowerCase()));
  }

  /**
   * Other connectors expect all tables in a publication with the default name, so one that knows no publications creates its own. It keeps
   * using an existing one, because a slot cannot decode changes that are older than its publication.
   */
  async choosePublication(client: Client): Promise<void> {
    if (!this.#mayOwnPublication) return;
    const shared = this.options['publication.name'];
    const own = `millrace_${this.slot}`.slice(0, MAX_NAME_LENGTH);
    const names = (await select<{ name: string }>(client, 'SELECT pubname AS name FROM pg_publication')).map(({ name }) => name);
    this.publication = names.includes(shared) && !names.includes(own) ? shared : own;
  }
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
