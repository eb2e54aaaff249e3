import { useState } from 'react';
import type { TransactionRow } from '../../api.js';
import { endTransaction } from '../../commands.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { duration, time } from '../format.js';
import { useStatus } from '../outage.js';
import { Confirm, Loaded, NoneYet, Page } from '../parts.js';

const isOpen = ({ startTimeMs }: TransactionRow): boolean => startTimeMs !== null;
const isLate = ({ startTimeMs, timeoutMs }: TransactionRow): boolean =>
  startTimeMs !== null && timeoutMs !== null && Date.now() - startTimeMs > timeoutMs;

const columns = (end: ((row: TransactionRow) => void) | null): readonly Column<TransactionRow>[] => [
  {
    title: 'Transactional ID',
    width: 'minmax(120px, 3fr)',
    isName: true,
    by: ({ transactionalId }) => transactionalId,
    show: ({ transactionalId }) => <strong title={transactionalId}>{transactionalId}</strong>,
  },
  {
    title: 'State',
    width: '130px',
    by: ({ state }) => state,
    show: (row) => <span className={`badge ${isLate(row) ? 'warning' : isOpen(row) ? 'good' : ''}`}>{row.state}</span>,
  },
  {
    title: 'Open for',
    width: '92px',
    isNumber: true,
    by: ({ startTimeMs }) => (startTimeMs === null ? null : -startTimeMs),
    show: ({ startTimeMs }) =>
      startTimeMs === null ? '–' : <span title={`since ${time(startTimeMs)}`}>{duration(Date.now() - startTimeMs)}</span>,
  },
  {
    title: 'Writes to',
    width: 'minmax(90px, 3fr)',
    isCut: true,
    isSecondary: true,
    show: ({ partitions }) => <span title={partitions?.join(', ')}>{partitions?.join(', ') ?? ''}</span>,
  },
  {
    title: 'Producer ID',
    width: '90px',
    isExtra: true,
    isNumber: true,
    by: ({ producerId }) => producerId,
    show: ({ producerId }) => producerId,
  },
  {
    title: 'Coordinator',
    width: '90px',
    isExtra: true,
    by: ({ coordinator }) => coordinator,
    show: ({ coordinator }) => `broker ${coordinator}`,
  },
  ...(end === null
    ? []
    : [
        {
          title: '',
          width: '44px',
          isNumber: true,
          show: (row: TransactionRow) =>
            isOpen(row) && (
              <button type="button" className="text-button danger" aria-label={`End ${row.transactionalId}`} onClick={() => end(row)}>
                End
              </button>
            ),
        },
      ]),
];

export function TransactionsPage() {
  const query = useApi<TransactionRow[]>('/api/transactions');
  const { isAdmin } = useSettings();
  const { down } = useStatus();
  const [ending, setEnding] = useState<TransactionRow | null>(null);
  const end = useChange(
    ({ transactionalId, startTimeMs }: TransactionRow) =>
      call('DELETE', `/api${path('transactions', transactionalId)}?startTimeMs=${startTimeMs}`),
    ({ transactionalId }) => `The transaction of ${transactionalId} is aborted.`,
  );
  return (
    <Page title="Transactions">
      <Loaded query={query}>
        {(transactions) => (
          <FilteredTable
            label="Transactions"
            noun="transactional ID"
            filterBy="ID, state or partition"
            rows={transactions}
            textOf={({ transactionalId, state, partitions }) => `${transactionalId} ${state} ${partitions?.join(' ') ?? ''}`}
            columns={columns(isAdmin ? setEnding : null)}
            keyOf={({ transactionalId }) => transactionalId}
            summary={(shown) => `, ${shown.filter(isOpen).length} open${down.length === 0 ? '' : ', on the brokers that respond'}`}
            empty={
              <NoneYet noun="transaction">
                <h2>No transactions yet</h2>
                <p>Producers with a transactional.id appear here, and Kafka Streams with exactly-once processing.</p>
              </NoneYet>
            }
          />
        )}
      </Loaded>
      {ending !== null && (
        <Confirm
          title={`End the transaction of ${ending.transactionalId}?`}
          action="Abort transaction"
          command={endTransaction(ending.transactionalId)}
          change={end}
          onClose={() => setEnding(null)}
          onConfirm={() => end.start(ending, () => setEnding(null))}
        >
          The coordinator aborts it: consumers with read_committed never see its records. Its producer, if it still runs, gets an error and
          must start again.
        </Confirm>
      )}
    </Page>
  );
}
