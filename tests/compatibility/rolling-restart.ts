/** A producer and a group member of one client library run while the nodes of a cluster restart one after the other. */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { startCluster } from '@millrace/broker';
import { expect } from 'vitest';

const TOPIC = 'orders';
/** Between two restarts, so that the clients have used the new leaders. */
const RECORDS_BETWEEN = 20;

/** What the application does with its client. Errors that the library hides from it do not count. */
export interface Traffic {
  /** @throws the error that the application gets */
  send(value: string): Promise<void>;
  /** Ends the producer when all records are acknowledged. @throws Error if the application got an error at any time */
  finish(): Promise<void>;
  /** Ends the member of the group. @throws as `finish` */
  leave(): Promise<void>;
  /** Ends both at once, to clean up. */
  kill(): void;
}

export type Connect = (bootstrapServers: string, topic: string, received: (value: string) => void) => Promise<Traffic>;

export async function surviveRollingRestart(connect: Connect): Promise<void> {
  const cluster = await startCluster({ nodes: 3 });
  const { bootstrapServers } = cluster;
  const admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  let traffic: Traffic | null = null;
  let isOver = false;
  try {
    await resultsOf(admin.createTopics([{ topic: TOPIC, partitions: 3, replicationFactor: 3 }]));
    const received = new Set<string>();
    const client = (traffic = await connect(bootstrapServers, TOPIC, (value) => received.add(value)));
    let sent = 0;
    const sending = (async () => {
      while (!isOver) {
        await client.send(String(sent++));
        await new Promise((resolve) => setTimeout(resolve, 5));
      }
    })();
    const restarting = (async () => {
      for (const node of cluster.nodes) {
        const before = received.size;
        await expect.poll(() => isOver || received.size > before + RECORDS_BETWEEN).toBe(true);
        if (isOver) return;
        await node.stop();
        await node.start();
        await giveLeadershipsBack(admin);
      }
      isOver = true;
    })();
    await Promise.all([sending, restarting]);
    await client.finish();
    await expect.poll(() => received.size).toBe(sent);
    await client.leave();
  } finally {
    isOver = true;
    traffic?.kill();
    await admin.close();
    await cluster.stop();
  }
}

/** As docs/operations.md says. Otherwise clients have no reason to connect to a restarted node, and kcat ends when it has lost all three. */
async function giveLeadershipsBack(admin: Admin): Promise<void> {
  const isBalanced = async (): Promise<boolean> => {
    await resultsOf(admin.electLeaders('preferred', null));
    const [described] = await admin.describeTopics([TOPIC]);
    return described!.partitions.every(({ leader, replicas }) => leader?.nodeId === replicas[0]);
  };
  await expect.poll(isBalanced).toBe(true);
}
