/** What the server says about itself and its log. */
import { GtidSet } from '../binlog/gtids.js';
import { isTemporary } from '../connection.js';
import type { Client } from '../wire/client.js';
import { ServerError } from '../wire/packets.js';
import { comparePlaces, Gap, type Place, type Position } from './progress.js';

export interface Server {
  readonly isMariadb: boolean;
  /** The UUID of MySQL, or the ID of MariaDB. */
  readonly identity: string;
  readonly hasGtids: boolean;
  readonly charset: string;
  readonly collation: string;
  readonly foldsNames: boolean;
  /** Whether the log has the rows that foreign keys change, as from MySQL 9.6. */
  readonly logsCascades: boolean;
}

const SYNTAX_ERROR = 1064;
const names =
  'version log_bin binlog_format binlog_row_image gtid_mode server_id server_uuid character_set_server collation_server lower_case_table_names innodb_native_foreign_keys';

/** @throws Error if its log cannot be captured */
export async function describeServer(client: Client, ownId: number): Promise<Server> {
  const rows = await client.query(`SHOW GLOBAL VARIABLES WHERE Variable_name IN ('${names.replaceAll(' ', "', '")}')`);
  const variables = new Map(rows.map(([name, value]) => [name!, value!]));
  for (const [name, ...allowed] of [
    ['log_bin', 'ON'],
    ['binlog_format', 'ROW'],
    ['binlog_row_image', 'FULL', 'NOBLOB', 'FULL_NODUP'],
  ])
    if (!allowed.includes(variables.get(name!)!))
      throw new Error(`the server has ${name}=${variables.get(name!)}: set ${name}=${allowed[0]} there`);
  if (variables.get('server_id') === String(ownId))
    throw new Error(`database.server.id=${ownId} is the ID of the server itself: choose another one`);
  const isMariadb = variables.get('version')!.includes('MariaDB');
  return {
    isMariadb,
    identity: variables.get('server_uuid') ?? variables.get('server_id')!,
    hasGtids: isMariadb || variables.get('gtid_mode') === 'ON',
    charset: variables.get('character_set_server')!,
    collation: variables.get('collation_server')!,
    foldsNames: variables.get('lower_case_table_names') !== '0',
    logsCascades: variables.get('innodb_native_foreign_keys') === 'OFF',
  };
}

export async function endOfLog(client: Client, server: Server): Promise<Place> {
  // MySQL 8.4 has dropped the old name of this statement.
  const [status] = await client.query('SHOW MASTER STATUS').catch((error: unknown) => {
    if (error instanceof ServerError && error.errno === SYNTAX_ERROR) return client.query('SHOW BINARY LOG STATUS');
    throw error;
  });
  const [file, pos, , , executed] = status!;
  const gtids = server.isMariadb ? await client.value('SELECT @@global.gtid_binlog_pos') : executed;
  return { server: server.identity, file: file!, pos: Number(pos), gtids: server.hasGtids ? new GtidSet(gtids ?? '').toString() : null };
}

/** MariaDB knows the place in the log that the open transaction sees. Outside of one, it is the place that the next query sees. */
export async function visiblePlace(client: Client): Promise<Position> {
  const status = new Map(
    (await client.query("SHOW STATUS LIKE 'binlog_snapshot_%'")).map(([name, value]) => [name!.toLowerCase(), value!]),
  );
  return { file: status.get('binlog_snapshot_file')!, pos: Number(status.get('binlog_snapshot_position')) };
}

/** The end of each file, oldest first. */
export async function logFiles(client: Client): Promise<Position[]> {
  return (await client.query('SHOW BINARY LOGS')).map(([file, size]) => ({ file: file!, pos: Number(size) }));
}

/** Whether this is a replica that has yet to apply transactions which were read from another server. */
export async function isBehind(client: Client, server: Server, place: Place): Promise<boolean> {
  if (place.server === server.identity || !(await lacksTransactions(client, server, place))) return false;
  const hasRows = (query: string): Promise<boolean | null> =>
    client.query(query).then(
      (rows) => rows.length > 0,
      (error: unknown) => {
        if (error instanceof ServerError && !isTemporary(error)) return null;
        throw error;
      },
    );
  const isInCluster = await hasRows(
    "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_on', 'group_replication_group_name') AND Value NOT IN ('', 'OFF')",
  );
  // MariaDB shows its status only to a user with SLAVE MONITOR, and MySQL has renamed the statement in 8.0.22.
  const [status, fallback] = server.isMariadb
    ? ['SHOW ALL SLAVES STATUS', "SELECT 1 FROM DUAL WHERE @@global.gtid_slave_pos <> ''"]
    : ['SHOW REPLICA STATUS', 'SHOW SLAVE STATUS'];
  return isInCluster === true || ((await hasRows(status)) ?? (await hasRows(fallback)) ?? false);
}

async function lacksTransactions(client: Client, server: Server, { gtids }: Place): Promise<boolean> {
  return gtids !== null && server.hasGtids && !new GtidSet((await endOfLog(client, server)).gtids!).contains(new GtidSet(gtids));
}

/** Returns the place from which the log is requested: by GTIDs if it has no `server`. @throws Gap */
export async function checkPlace(client: Client, server: Server, place: Place): Promise<Place> {
  const hasGtids = place.gtids !== null && server.hasGtids;
  if (await lacksTransactions(client, server, place))
    throw new Gap(
      `the server lacks some of the transactions ${place.gtids} that have been read: it is another server, or has been restored or reset`,
    );
  if (place.server !== server.identity && hasGtids) return { ...place, server: null };
  if (place.server !== null && place.server !== server.identity)
    throw new Gap(`the offset is a position in the log of the server ${place.server}, but this is ${server.identity}`);
  const files = await logFiles(client);
  const found = files.find(({ file }) => file === place.file);
  if (found !== undefined && found.pos >= place.pos) return { ...place, server: server.identity };
  if (found !== undefined || comparePlaces(place, files[0]!) >= 0)
    throw new Gap(`the binary log does not reach ${place.file}:${place.pos}`);
  // The purged files may have had no further transactions. The server knows that.
  if (hasGtids) return { ...place, server: null };
  throw new Gap(`the server has purged the binary log ${place.file}`);
}
