/** The connections of a task, and what it knows while they last. After an error, a new session starts at the last offset that the worker got. */
import { CAPTURE_QUIET_TICKS, CaptureSession, ServerWatch, type CaptureTask } from '@millrace/connect-sql/internal';
import { addressText } from '@millrace/text/address';
import type { Client } from 'pg';
import { connect } from '../connection.js';
import { checkSettings, valueFormats, type Setting } from '../session-settings.js';
import { select } from './catalog.js';
import type { PostgresEnvelope } from './envelope.js';
import { lossCheckOf, queriesOf, type LossCheck, type Queries } from './lost-connections.js';
import type { Progress } from './progress.js';
import { Selection } from './selection.js';
import type { Setup } from './setup.js';

export { StartAgain, type Batches } from '@millrace/connect-sql/internal';

export type Task = CaptureTask<Setup, PostgresEnvelope>;

/** Older servers lack these settings, and would refuse a connection that names them. */
const NO_TIMEOUTS = `SELECT set_config(name, '0', false) FROM unnest('{idle_session_timeout,transaction_timeout}'::text[]) name
  WHERE current_setting(name, true) <> '0'`;

export class Session extends CaptureSession<Task> {
  readonly hasKeylessTombstones: boolean = this.setup.isDebezium;
  readonly address: string = addressText({ host: this.setup.options['database.hostname'], port: this.setup.options['database.port'] });
  readonly watch: ServerWatch<Queries> = new ServerWatch(this.context.platform.timers, {
    logIn: async (stream) => queriesOf(await connect(this.setup.options, { stream })),
    quietTicks: CAPTURE_QUIET_TICKS,
    isIdle: async (other) => {
      for (const isLost of this.#clients.values()) if (await isLost?.(other)) return true;
      return false;
    },
  });
  /** `open` sets the next three, and the check of the slot the fourth. */
  client!: Client;
  server!: { readonly version: number; readonly moneyScale: number; readonly isStandby: boolean };
  selection!: Selection;
  progress!: Progress;
  /** What the catalog last said about the age of each table's definition, by OID. It saves reading the columns again. */
  readonly stamps: Map<number, string> = new Map();
  /** The last transaction that queries were found to see. It saves asking for each of its rows. */
  visibleXid: number | null = null;
  /** Each with its check, once the server has identified it. */
  readonly #clients = new Map<Client, LossCheck | null>();
  #isClosed = false;

  async open(): Promise<void> {
    this.context.signal.addEventListener('abort', this.close);
    this.client = await this.connect('queries');
    // A server that shuts down ends this connection first. Then it waits until readers of slots have confirmed everything or have left.
    this.client.on('end', this.close);
    const query = `SELECT current_setting('server_version_num')::int AS version, scale(0::money::numeric) AS "moneyScale", pg_is_in_recovery() AS "isStandby"`;
    this.server = (await select<Session['server']>(this.client, query))[0]!;
    await this.setup.choosePublication(this.client);
    this.selection = await Selection.read(this.client, this.setup);
  }

  /** The connection ends with the session at the latest. */
  async connect(purpose: 'queries' | 'snapshot' | 'replication'): Promise<Client> {
    const { options, reader } = this.setup;
    const settings: Setting[] = [
      ['statement_timeout', String(purpose === 'queries' ? options['database.query.timeout.ms'] : 0)],
      // A new slot waits for the locks of all running transactions.
      ['lock_timeout', String(purpose === 'replication' ? 0 : options['snapshot.lock.timeout.ms'])],
      ['idle_in_transaction_session_timeout', '0'],
      // Compiling a query of the catalog takes far longer than running it.
      ['jit', 'off'],
      ...valueFormats,
    ];
    const client = await connect(options, {
      options: settings.map(([name, value]) => `-c ${name}=${value}`).join(' '),
      ...(purpose === 'replication' && { replication: 'database', application_name: reader }),
      stream: this.watch.createSocket,
    }).catch((error: Error) => {
      // The message of the driver does not say which timeout.
      if (error.message === 'timeout expired') error.message += ': no response to a new connection';
      throw error;
    });
    this.#clients.set(client, null);
    client.on('end', () => this.#clients.delete(client));
    if (this.#isClosed || this.context.signal.aborted) {
      this.close();
      return client;
    }
    await checkSettings(client, settings);
    await client.query(NO_TIMEOUTS);
    const check = await lossCheckOf(client);
    if (this.#clients.has(client)) this.#clients.set(client, check);
    return client;
  }

  readonly close = (): void => {
    this.#isClosed = true;
    this.context.signal.removeEventListener('abort', this.close);
    for (const client of this.#clients.keys()) client.end().catch(() => {});
    this.#clients.clear();
  };
}
