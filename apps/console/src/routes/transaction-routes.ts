/** Transactions, as their coordinators see them. */
import type { FastifyInstance } from 'fastify';
import type { TransactionRow } from '../api.js';
import { ConsoleError } from '../errors.js';
import type { Services } from '../services.js';

const openStates: ReadonlySet<string> = new Set(['Ongoing', 'PrepareCommit', 'PrepareAbort', 'PrepareEpochFence']);
/** Each description is a request. A cluster with more open transactions shows the rest without details. */
const MAX_DESCRIBED = 200;

export function addTransactionRoutes(server: FastifyInstance, { admin, brokers, changes }: Services): void {
  server.get('/api/transactions', async (): Promise<TransactionRow[]> => {
    const cluster = await admin.describeCluster();
    const lists = await brokers.fromEach(cluster, (nodeId, signal) => admin.listTransactions({ brokerIds: [nodeId] }, { signal }));
    const listed = lists.flatMap((list) => list ?? []);
    const open = listed.filter(({ state }) => openStates.has(state)).slice(0, MAX_DESCRIBED);
    const described = new Map(
      (await admin.describeTransactions(open.map(({ transactionalId }) => transactionalId)))
        .filter(({ error }) => error === null)
        .map((transaction) => [transaction.transactionalId, transaction]),
    );
    return listed
      .map(({ transactionalId, state, coordinatorId, producerId }) => {
        const details = described.get(transactionalId);
        return {
          transactionalId,
          state: details?.state ?? state,
          coordinator: coordinatorId,
          producerId,
          startTimeMs: details === undefined || details.startTimeMs < 0 ? null : details.startTimeMs,
          timeoutMs: details?.timeoutMs ?? null,
          partitions: details?.partitions.map(({ topic, partition }) => `${topic}-${partition}`) ?? null,
        };
      })
      .toSorted(
        (left, right) =>
          (left.startTimeMs ?? Infinity) - (right.startTimeMs ?? Infinity) || (left.transactionalId < right.transactionalId ? -1 : 1),
      );
  });

  /** Aborts the open transaction, and refuses its producer from now on. `startTimeMs` spares a later transaction of the same ID. */
  server.delete<{ Params: { id: string }; Querystring: { startTimeMs?: string } }>('/api/transactions/:id', async ({ params, query }) => {
    // Fencing succeeds in every state, also after a commit.
    const { error, state, startTimeMs } = (await changes.describeTransactions([params.id]))[0]!;
    if (error !== null) throw error;
    const isSame = query.startTimeMs === undefined || query.startTimeMs === String(startTimeMs);
    if (state !== 'Ongoing' || !isSame) {
      const outcome = isSame && state.endsWith('Commit') ? 'has committed' : 'has already ended';
      throw new ConsoleError(409, 'TRANSACTION_ENDED', `Nothing was aborted: this transaction of ${params.id} ${outcome}.`);
    }
    await changes.fenceProducer(params.id);
    return {};
  });
}
