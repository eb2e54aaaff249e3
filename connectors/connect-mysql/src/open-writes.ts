/** The writes that a polling source must wait for: statements that are still running, and rows that are not committed. */
import type { Connection, OpenWrites, RowRange, WriteWatch } from '@millrace/connect-sql';

/** `NOW()` is the start of a statement, which can then wait for a lock. `time` is in whole seconds. */
const RUNNING_WRITE = `SELECT id FROM information_schema.processlist WHERE command IN ('Query', 'Execute', 'Bulk_execute')
  AND id <> CONNECTION_ID() AND time + 1 > ? AND info NOT REGEXP '^[[:space:](]*(SELECT|SHOW|SET TRANSACTION|BEGIN|COMMIT)([[:space:]]|$)' LIMIT 1`;
/** An INSERT stores its row at once after it has taken the ID. */
const MAX_INSERT_MS = 1_000;
/** Limits the size of a summary. */
const BUCKETS = 65_536;
const MISSING_PRIVILEGE = 1227;
const SYNTAX_ERROR = 1064;

export const openWrites: OpenWrites = {
  async isStandby(connection) {
    const [flags] = (await connection.query('SELECT @@read_only, @@innodb_read_only')).rows;
    return flags!.some((flag) => !['0', 'OFF'].includes(String(flag))) || (await isReplicating(connection));
  },
  watch,
};

/** MariaDB shows this to every user. MySQL needs the privilege REPLICATION CLIENT, and the version 8.0.22. */
async function isReplicating(connection: Connection): Promise<boolean> {
  const [status] = (await connection.query("SHOW GLOBAL STATUS LIKE 'Slaves_running'")).rows;
  if (status !== undefined) return Number(status[1]) > 0;
  try {
    const { columns, rows } = await connection.query('SHOW REPLICA STATUS');
    const index = columns.findIndex(({ name }) => name === 'Replica_SQL_Running');
    return rows.some((row) => String(row[index]) === 'Yes');
  } catch (error) {
    if ([MISSING_PRIVILEGE, SYNTAX_ERROR].includes((error as NodeJS.ErrnoException).errno ?? 0)) return false;
    throw error;
  }
}

function watch(range: RowRange): WriteWatch {
  let mayHideStatements = true;
  return async (connection, ageMs) => {
    const [running] = (await connection.query(RUNNING_WRITE, [ageMs / 1_000])).rows;
    if (running !== undefined) return `the statement of connection ${String(running[0])}`;
    mayHideStatements &&= await hasHiddenStatements(connection, range, ageMs);
    if (mayHideStatements) return 'a statement that the user can see only with the privilege PROCESS';
    return (await hasUncommittedRows(connection, range)) ? 'a transaction that has written to the table' : null;
  };
}

/**
 * Without PROCESS, a user sees only whether any statement of others uses a table. A busy table always has one, so this wait ends when a
 * statement would have given up waiting for a lock.
 */
async function hasHiddenStatements(connection: Connection, { table, isByTime }: RowRange, ageMs: number): Promise<boolean> {
  const { rows } = await connection.query('SHOW OPEN TABLES WHERE In_use > 0');
  if (!rows.some(([, name]) => table === null || String(name).toLowerCase() === table.toLowerCase())) return false;
  try {
    // This small table needs the privilege. The list of statements would only be incomplete without it.
    await connection.query('SELECT 1 FROM information_schema.innodb_cmp');
    return false;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).errno !== MISSING_PRIVILEGE) throw error;
  }
  if (!isByTime) return ageMs < MAX_INSERT_MS;
  return ageMs < Number((await connection.query('SELECT @@global.innodb_lock_wait_timeout')).rows[0]![0]) * 1_000;
}

/**
 * Compares the committed rows with those that a later dirty read finds. Updates and deletes also take rows out of the range, which could
 * hide a new one in a single count. So rows are counted by their hashes.
 */
async function hasUncommittedRows(connection: Connection, { from, where, parameters, identity }: RowRange): Promise<boolean> {
  const hash = `CRC32(CONCAT_WS(',', ${identity.map((one) => `CAST(${one} AS BINARY)`).join()}))`;
  const sql = `SELECT ${hash} % ${BUCKETS}, COUNT(*), SUM(${hash}) FROM ${from} t WHERE ${where} GROUP BY 1`;
  const committed = new Map((await connection.query(sql, parameters)).rows.map(([bucket, ...summary]) => [bucket, summary]));
  await connection.query('SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED');
  await connection.query('BEGIN');
  const { rows } = await connection.query(sql, parameters);
  await connection.query('COMMIT');
  return rows.some(([bucket, count, sum]) => {
    const [known = 0, knownSum] = committed.get(bucket!) ?? [];
    return Number(count) > Number(known) || (Number(count) === Number(known) && sum !== knownSum);
  });
}
