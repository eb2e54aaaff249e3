/** The transactions that a polling source must wait for. Every user can list them in `pg_locks`. */
import type { OpenWrites, RowRange, WriteWatch } from '@millrace/connect-sql';

/** The `application_name` of polling sources. They never write, so they need not wait for each other. */
export const POLLER_NAME = 'millrace-connect-poll';
/** Lower OIDs are those of the catalog. */
const FIRST_USER_OID = 16_384;
const IN_DATABASE = 'database = (SELECT oid FROM pg_database WHERE datname = current_database())';

/** `now()` is the start of a transaction, so even one that has not written yet can add an old timestamp. Autovacuum has no user. */
const TRANSACTIONS = `SELECT DISTINCT virtualtransaction, pid FROM pg_locks
  WHERE pid IS NULL AND ${IN_DATABASE} OR locktype = 'virtualxid' AND pid IN (SELECT pid FROM pg_stat_activity
    WHERE datname = current_database() AND usesysid IS NOT NULL AND pid <> pg_backend_pid()
      AND application_name NOT IN ('pg_dump', '${POLLER_NAME}'))`;

/**
 * A transaction that has taken an ID keeps a lock on the table or its sequence. This runs in one statement with the source's table, view
 * or query, so that the statement's own locks show all tables and partitions behind that.
 */
const WRITERS = `WITH
  locks AS (SELECT * FROM pg_locks WHERE ${IN_DATABASE} AND relation >= ${FIRST_USER_OID}),
  tables AS (SELECT relation FROM locks WHERE pid = pg_backend_pid()),
  sequences AS (
    SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND refobjid IN (TABLE tables)
    UNION SELECT refobjid FROM pg_depend JOIN pg_attrdef d ON classid = 'pg_attrdef'::regclass AND objid = d.oid WHERE adrelid IN (TABLE tables))
  SELECT DISTINCT virtualtransaction, pid FROM locks
  WHERE mode = 'RowExclusiveLock' AND relation IN (TABLE tables UNION TABLE sequences)`;

/** A subscriber applies a transaction only after its commit. As for the writers, the statement's own locks show the tables of the source. */
const IS_SUBSCRIBED = `EXISTS (SELECT FROM pg_subscription_rel, pg_locks WHERE pid = pg_backend_pid() AND relation >= ${FIRST_USER_OID}
  AND (srrelid = relation OR srrelid IN (SELECT relid FROM pg_partition_ancestors(relation))))`;

export const openWrites: OpenWrites = {
  async isStandby(connection, from) {
    const { rows } = await connection.query(`SELECT pg_is_in_recovery() OR ${IS_SUBSCRIBED}, (SELECT 1 FROM ${from} t LIMIT 0)`);
    return rows[0]![0] === 't';
  },
  watch,
};

function watch({ from, isByTime }: RowRange): WriteWatch {
  // The source's query stays outside of the WITH, whose names would hide its tables.
  const sql = isByTime ? TRANSACTIONS : `SELECT w.*, (SELECT 1 FROM ${from} t LIMIT 0) FROM (${WRITERS}) w`;
  let awaited: Set<string> | null = null;
  let mayPrepare = false;
  return async (connection) => {
    const { rows } = await connection.query(sql);
    // PREPARE TRANSACTION takes the process from a transaction, and can change its ID.
    const open = rows.filter(([id, pid]) => awaited === null || awaited.has(String(id)) || (pid === null && mayPrepare));
    awaited = new Set(open.map(([id]) => String(id)));
    const pid = open.find((row) => row[1] !== null)?.[1];
    mayPrepare = pid !== undefined;
    if (open.length === 0) return null;
    return pid === undefined ? 'a transaction in pg_prepared_xacts' : `the transaction of process ${String(pid)}`;
  };
}
