/** What PostgreSQL adds to the settings of a task. */
import { createHash } from 'node:crypto';
import { ConfigError, type Config } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';
import {
  CaptureSetup,
  choiceIn,
  matcherOf,
  NameFilter,
  quoted,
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
  /** Whether the task sends truncate events of its own. Only the shapes of tables show when they are due, so it must never miss one. */
  readonly truncatesTopics: boolean = this.ruleOf('keys gone') === 'truncate';
  /** Whether records get the generated columns and the large values that a copy needs and the log lacks. */
  readonly readsUnlogged: boolean = this.ruleOf('value not logged') === 'read';
  /** Matches the full names of the columns in `column.text.list`. */
  readonly isText: Matcher;
  readonly reselections: readonly Reselection[];
  readonly identities: readonly WantedIdentity[];
  /** The prefixes of logical messages. Null if none is captured. */
  readonly messages: NameFilter | null;
  /** The `application_name` of the connection that reads the slot. Other connectors see by it that the slot is taken. */
  readonly reader: string;
  readonly slot: string;
  /** `choosePublication` may change it. */
  publication: string;
  /** Publishes only the inserts of tables without a key. A slot that has one must go on reading it. @compat 0.9 */
  readonly insertPublication: string;
  /** The value of `publication.autocreate.mode` that applies. Plugins that know no publications get only the captured tables. */
  readonly autocreateMode: string;
  /** Debezium adds no tables by default, so a publication that others have created may be what keeps tables out of Kafka. */
  readonly sparesForeignPublication: boolean;
  /** Whether the large values that an update has not changed are read from the table. */
  readonly readsLargeValues: boolean;
  /** Whether records have the header by which a sink recognizes their database. */
  readonly namesOrigin: boolean;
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
    this.declinesRepeats = this.routesOutbox ? repeats !== true : repeats === false && this.ruleOf('values changed') !== 'snapshot';
    this.isText = matcherOf('column.text.list', config['column.text.list']) ?? (() => false);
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
    const isDefault = isDebezium && isAuto(config['publication.autocreate.mode']);
    this.sparesForeignPublication = isDefault && options['plugin.name'] === 'pgoutput';
    this.#mayOwnPublication = (isEmulated || isDefault) && config['publication.name'] === undefined;
    const mayCopy = !isDebezium && choiceIn(config, 'keep.copies.equal') !== 'false';
    this.readsLargeValues = mayCopy && !('unavailable.value.placeholder' in config || 'toasted.value.placeholder' in config);
    this.namesOrigin = mayCopy || options['extended.headers.enabled'];
  }

  /** What stays in the database when the connector is deleted. Null if it reads no changes. */
  get cleanup(): string | null {
    if (this.options['snapshot.mode'] === 'initial_only') return null;
    const publication = this.#mayOwnPublication ? this.#ownPublication : this.publication;
    return `The replication slot ${this.slot} stays in the database ${this.options['database.dbname']}, and PostgreSQL keeps its write-ahead log until the disk is full. Unless you create this connector again, run: SELECT pg_drop_replication_slot('${this.slot}'). If no other connector uses the publication, also run: DROP PUBLICATION IF EXISTS ${quoted(publication)}`;
  }

  get #ownPublication(): string {
    return `millrace_${this.slot}`.slice(0, MAX_NAME_LENGTH);
  }

  /**
   * Other connectors expect all tables in a publication with the default name, so one that publishes fewer creates its own. It keeps
   * using an existing one, because a slot cannot decode changes that are older than its publication.
   */
  async choosePublication(client: Client): Promise<void> {
    if (!this.#mayOwnPublication) return;
    const shared = this.options['publication.name'];
    const own = this.#ownPublication;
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
