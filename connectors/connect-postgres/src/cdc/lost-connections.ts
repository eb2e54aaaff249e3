/** Finds the connections of a capture that a proxy or a NAT has dropped without closing them. */
import type { Socket } from 'node:net';
import type { Result, Row } from '@millrace/connect-sql';
import type { Client } from 'pg';
import { identify } from '../server-session.js';

export interface Queries {
  readonly query: (sql: string, parameters?: readonly unknown[]) => Promise<Pick<Result, 'rows'>>;
  close(): Promise<void>;
}

/** Whether a connection waits for a statement that, as the other one finds, the server is not running. */
export type LossCheck = (other: Queries) => Promise<boolean>;

export function queriesOf(client: Client): Queries {
  return {
    query: (text, values = []) => client.query<Row[number][]>({ text, values: [...values], rowMode: 'array' }),
    close: () => client.end(),
  };
}

/** Null if the server does not show the session. */
export async function lossCheckOf(client: Client): Promise<LossCheck | null> {
  const backend = await identify(client, queriesOf(client).query);
  if (backend === null) return null;
  const socket = client.connection.stream as Socket;
  // The server is also idle while the task waits for Kafka. So only a statement that was sent after the last response counts.
  let completedBytes = socket.bytesWritten;
  client.on('drain', () => (completedBytes = socket.bytesWritten));
  // A paused socket may hold the whole response.
  return async (other) => socket.bytesWritten > completedBytes && !socket.isPaused() && backend.isIdle(other);
}
