/** The log shows a commit before queries do. A snapshot must wait for that, or its rows would overwrite newer changes. */
import { ServerError } from '../wire/packets.js';
import { comparePlaces } from './progress.js';
import { visiblePlace } from './server.js';
import type { Session } from './session.js';

const POLL_MS = 20;
const COMMIT_MS = 1_000;
/** InnoDB renews its list of transactions only if nobody has read it for 100 ms. */
const TRANSACTION_LIST_MS = 150;
const NEEDS_PRIVILEGE = 1227;

/** Waits until queries see what has been read of the log. Without GTIDs, MySQL cannot tell, and locks wait for such a commit. */
export async function awaitVisible({ client, server, progress: { place }, context }: Session): Promise<void> {
  const isVisible = async (): Promise<boolean> => {
    if (server.isMariadb) return comparePlaces(await visiblePlace(client), place) >= 0;
    return place.gtids === null || (await client.value(`SELECT GTID_SUBSET('${place.gtids}', @@global.gtid_executed)`)) === '1';
  };
  if (place.server !== null) while (!(await isVisible())) await context.sleep(POLL_MS);
}

/** Without GTIDs, MySQL does not say which logged transactions are visible. But the sessions of the others are still in their commits. */
export async function awaitRunningWrites({ client, context, setup }: Session): Promise<void> {
  const list = async (): Promise<string[]> => {
    await context.sleep(TRANSACTION_LIST_MS);
    const rows = await client.query(
      `SELECT trx_id FROM information_schema.innodb_trx JOIN information_schema.processlist ON id = trx_mysql_thread_id
       WHERE trx_rows_modified > 0 AND command <> 'Sleep'`,
    );
    return rows.map(([id]) => id!);
  };
  try {
    for (let waiting = await list(); waiting.length > 0;) {
      const listed = new Set(await list());
      waiting = waiting.filter((id) => listed.has(id));
    }
  } catch (error) {
    if (!(error instanceof ServerError) || error.errno !== NEEDS_PRIVILEGE) throw error;
    setup.warn(
      'Without a lock and without GTIDs, a snapshot misses a commit that needs more than a second at its start. Grant PROCESS to the user, or set gtid_mode=ON.',
    );
    await context.sleep(COMMIT_MS);
  }
}

/**
 * MariaDB's visible position passes an XA COMMIT before the tables show its rows. Until then the transaction is listed as prepared. One that
 * stays in the list for a second is taken to be waiting for its coordinator.
 */
export async function awaitXaCommits({ client, context }: Session, mayBeCommitting: (xid: string) => boolean): Promise<void> {
  const list = async (): Promise<string[]> =>
    (await client.query('XA RECOVER')).map(([format, size, , data]) => {
      const bytes = Buffer.from(data!, 'latin1');
      return `X'${bytes.toString('hex', 0, Number(size))}',X'${bytes.toString('hex', Number(size))}',${format}`;
    });
  let waiting = (await list()).filter(mayBeCommitting);
  for (let pauseMs = 3; waiting.length > 0 && pauseMs < COMMIT_MS; pauseMs *= 4) {
    await context.sleep(pauseMs);
    const listed = new Set(await list());
    waiting = waiting.filter((xid) => listed.has(xid));
  }
}
