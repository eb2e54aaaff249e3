/** The log shows a commit before queries do, for long if the commit waits for a synchronous standby. */
import type { Client } from 'pg';
import { select } from './catalog.js';
import type { Session } from './session.js';

const POLL_MS = 20;
/** The commit may be waiting for this very connector, if it counts as a synchronous standby. */
const MAX_POLLS = 250;

export async function waitUntilVisible(session: Session, xid: number): Promise<void> {
  for (let polls = 0; polls < MAX_POLLS && session.visibleXid !== xid; polls++) {
    if (await areVisible(session.client, [xid])) session.visibleXid = xid;
    else await session.context.sleep(POLL_MS);
  }
}

/** Whether the next query sees these committed transactions. The log has only the low 32 bits of their IDs. */
export async function areVisible(client: Client, xids: readonly number[]): Promise<boolean> {
  const [found] = await select<{ snapshot: string }>(client, 'SELECT txid_current_snapshot() AS snapshot');
  const [, end, ...running] = found!.snapshot.match(/\d+/g)!.map((xid) => Number(BigInt.asUintN(32, BigInt(xid))));
  return xids.every((xid) => ((xid - end!) | 0) < 0 && !running.includes(xid));
}
