/** The connections of a task, and what it knows while they last. */
import { readFileSync } from 'node:fs';
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { SourceRecord } from '@millrace/connect';
import {
  CAPTURE_QUIET_TICKS,
  CaptureSession,
  type CaptureTask,
  type Change,
  ServerWatch,
  type TableName,
} from '@millrace/connect-sql/internal';
import { readTls } from '@millrace/key-stores';
import { addressText } from '@millrace/text/address';
import { Charsets } from '../binlog/charsets.js';
import type { Catalog } from '../ddl/catalog.js';
import { Client } from '../wire/client.js';
import { Cascades } from './cascades.js';
import type { MysqlEnvelope } from './envelope.js';
import { HistoryTopic } from './history-topic.js';
import type { CdcOptions } from './options.js';
import type { Progress } from './progress.js';
import { describeServer, type Server } from './server.js';
import type { Setup } from './setup.js';

export type Task = CaptureTask<Setup, MysqlEnvelope>;

/** The server must wait while Kafka is slow, and while the log is quiet. This is the most that all systems allow. */
const PATIENCE_SECONDS = 2_147_483;

export class Session extends CaptureSession<Task> {
  readonly hasKeylessTombstones = true;
  readonly address: string = addressText({ host: this.setup.options['database.hostname'], port: this.setup.options['database.port'] });
  readonly watch: ServerWatch = new ServerWatch(this.context.platform.timers, {
    logIn: async (createSocket) => {
      const client = await this.#logIn(createSocket);
      return { close: async () => this.disconnect(client) };
    },
    quietTicks: CAPTURE_QUIET_TICKS,
  });
  readonly history: HistoryTopic;
  readonly cascades: Cascades;
  /** `open` sets the next three. The other two come from the offset and the history, or from a snapshot. */
  client!: Client;
  server!: Server;
  charsets!: Charsets;
  progress!: Progress;
  catalog!: Catalog;
  /** Captured tables that exist although the catalog lacks them, by full name. */
  readonly undescribed: Map<string, TableName> = new Map();
  readonly #clients = new Set<Client>();
  /** Records whose offset does not count them yet, because their change has a further record. */
  readonly #unfinished = new WeakSet<SourceRecord>();

  constructor(task: Task) {
    super(task);
    const { context, setup } = task;
    this.history = new HistoryTopic(setup.options['schema.history.internal.kafka.topic'], setup.historyClients, context);
    this.cascades = new Cascades(this);
  }

  async open(): Promise<void> {
    const { options } = this.setup;
    this.context.signal.addEventListener('abort', this.close);
    this.client = await this.connect(options['database.query.timeout.ms']);
    this.server = await describeServer(this.client, Number(options['database.server.id']));
    this.charsets = new Charsets(this.client);
  }

  /** The connection ends with the session at the latest. @param timeoutMs how long the server may be silent */
  async connect(timeoutMs: number): Promise<Client> {
    const { options } = this.setup;
    const client = await this.#logIn(this.watch.createSocket);
    for (const statement of options['database.initial.statements']?.match(/(?:[^;]|;;)+/g) ?? [])
      if (statement.trim() !== '') await client.query(statement.replaceAll(';;', ';'));
    const lockSeconds = Math.ceil(Number(options['snapshot.lock.timeout.ms']) / 1_000) || 1;
    await client.query(
      `SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '', autocommit = 1, sql_quote_show_create = 1, sql_select_limit = 18446744073709551615,
       sql_big_selects = 1, wait_timeout = ${PATIENCE_SECONDS}, net_write_timeout = ${PATIENCE_SECONDS}, lock_wait_timeout = ${lockSeconds},
       innodb_lock_wait_timeout = ${lockSeconds}`,
    );
    await client.query('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ');
    client.packets.timeoutMs = timeoutMs;
    return client;
  }

  async #logIn(createSocket: () => Socket): Promise<Client> {
    const { options } = this.setup;
    const { signal, platform } = this.context;
    signal.throwIfAborted();
    const tls = tlsOf(options, platform.clock.now());
    const client = new Client(createSocket(), options['database.hostname'], options['database.port']);
    this.#clients.add(client);
    client.packets.timeoutMs = options['connect.timeout.ms'];
    const needsTls = tls !== null && options['database.ssl.mode'] !== 'preferred';
    try {
      await client.logIn({ user: options['database.user'], password: options['database.password'] ?? '', tls, needsTls });
    } catch (error) {
      this.disconnect(client);
      throw error;
    }
    return client;
  }

  disconnect(client: Client): void {
    client.close();
    this.#clients.delete(client);
  }

  readonly close = (): void => {
    this.context.signal.removeEventListener('abort', this.close);
    for (const client of this.#clients) this.disconnect(client);
    this.history.close();
  };

  override joinedRecords(changes: readonly Change[], advance: () => void): SourceRecord[] {
    const records = this.records(changes, advance);
    for (let index = 0; index < records.length - 1; index++) this.#unfinished.add(records[index]!);
    return records;
  }

  /** With exactly-once support, the worker commits after a batch. If that ended inside a change, a restart would repeat records. */
  takeBatch(records: SourceRecord[]): SourceRecord[] {
    let count = this.setup.options['max.batch.size'];
    while (count < records.length && this.#unfinished.has(records[count - 1]!)) count++;
    return records.splice(0, count);
  }
}

function tlsOf(options: CdcOptions, nowMs: number): ConnectionOptions | null {
  const [mode, host] = [options['database.ssl.mode'], options['database.hostname']];
  if (mode.startsWith('disable')) return null;
  const settings = new Map<string, string | null>();
  for (const store of ['keystore', 'truststore'] as const) {
    const location = options[`database.ssl.${store}`];
    settings.set(`ssl.${store}.location`, location).set(`ssl.${store}.password`, options[`database.ssl.${store}.password`]);
    if (/\.(?:pem|crt)$/i.test(location ?? '')) settings.set(`ssl.${store}.type`, 'PEM');
  }
  const { key, cert, ca } = readTls((name) => settings.get(name) ?? null, readFileSync, nowMs);
  return {
    host,
    key,
    cert,
    ca: ca && [...ca],
    rejectUnauthorized: mode.startsWith('verify'),
    ...(isIP(host) === 0 && { servername: host }),
    ...(mode.endsWith('ca') && { checkServerIdentity: () => undefined }),
  };
}
