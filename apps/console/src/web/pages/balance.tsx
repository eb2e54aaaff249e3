/** How uneven the brokers are, the moves that would even them out or drain one, and the progress of those that run. */
import { Link } from 'wouter';
import type { Balance, BalanceRow, BrokerShare, MoveRow, Overview, PlannedMove } from '../../api.js';
import { balanceCluster } from '../../commands.js';
import { useAddressState } from '../address.js';
import { path, useApi } from '../api-client.js';
import { DataTable, type Column } from '../data-table.js';
import { bytes, count, plural } from '../format.js';
import { Figures, Loaded, Page, SameInShell, State } from '../parts.js';
import { Moves } from './replicas.js';

const measures: readonly { title: string; of: keyof BrokerShare; text: (value: number) => string }[] = [
  { title: 'Size', of: 'bytes', text: bytes },
  { title: 'Replicas', of: 'replicas', text: count },
  { title: 'Leaders', of: 'leaders', text: count },
];

export function BalancePage() {
  const [{ drain = '' }, setAddress] = useAddressState();
  const query = useApi<Balance>(drain === '' ? '/api/balance' : `/api/balance?drain=${encodeURIComponent(drain)}`);
  const { data: overview } = useApi<Overview>('/api/overview');
  return (
    <Page
      title="Balance"
      crumb={['Brokers', '/brokers']}
      actions={
        <select aria-label="Goal of the plan" value={drain} onChange={({ target }) => setAddress({ drain: target.value })}>
          <option value="">Even out all brokers</option>
          {overview?.brokers.map(({ nodeId }) => (
            <option key={nodeId} value={nodeId}>
              Drain broker {nodeId}
            </option>
          ))}
        </select>
      }
    >
      <Loaded query={query}>
        {(balance) => (
          <>
            <Summary balance={balance} />
            <Sentences className="notice error" sentences={balance.problems} />
            <Sentences className="notice" sentences={balance.warnings} />
            <DataTable
              label="Brokers now and after the plan"
              rows={balance.brokers}
              columns={brokerColumns(balance.brokers)}
              keyOf={({ nodeId }) => String(nodeId)}
              empty="No broker is registered."
            />
            <Moves />
            {balance.problems.length === 0 && <PlannedMoves balance={balance} drain={drain} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Summary({ balance }: { balance: Balance }) {
  const { data: running = [] } = useApi<MoveRow[]>('/api/reassignments');
  const uncopied = running.reduce((sum, { totalBytes, copiedBytes }) => sum + Math.max(0, (totalBytes ?? 0) - (copiedBytes ?? 0)), 0);
  const gaps = measures.map(({ title, of, text }) => {
    const values = balance.brokers.map(({ now }) => now[of]);
    return [`${title}, most minus least`, text(Math.max(...values) - Math.min(...values))] as const;
  });
  return (
    <Figures
      items={[
        ...gaps,
        ['Moving', plural(balance.runningCount, 'partition')],
        ['Planned', plural(balance.moveCount, 'partition')],
        ['Left to copy', bytes(balance.bytes + uncopied)],
      ]}
    />
  );
}

/** The planner puts commands between backticks. */
function Sentences({ className, sentences }: { className: string; sentences: readonly string[] }) {
  return sentences.map((sentence) => (
    <p key={sentence} className={className} role="status">
      {sentence.replaceAll('`', '"')}
    </p>
  ));
}

function brokerColumns(rows: readonly BalanceRow[]): Column<BalanceRow>[] {
  const ofMeasures = measures.map(({ title, of, text }): Column<BalanceRow> => {
    const most = Math.max(1, ...rows.flatMap(({ now, after }) => [now[of], after[of]]));
    return {
      title,
      width: 'minmax(70px, 1fr)',
      by: ({ now }) => now[of],
      show: ({ nodeId, now, after }) => (
        <>
          <progress className="secondary" aria-label={`${title} of broker ${nodeId}`} max={most} value={now[of]} /> {text(now[of])}{' '}
          {text(after[of]) !== text(now[of]) && <span className="muted">→ {text(after[of])}</span>}
        </>
      ),
    };
  });
  const link = ({ nodeId }: BalanceRow) => <Link href={path('brokers', nodeId)}>{nodeId}</Link>;
  return [{ title: 'Broker', width: '64px', by: ({ nodeId }) => nodeId, show: link }, ...ofMeasures];
}

const moveColumns: readonly Column<PlannedMove>[] = [
  {
    title: 'Partition',
    width: 'minmax(120px, 2fr)',
    isName: true,
    by: ({ topic, partition }) => `${topic}-${partition}`,
    show: ({ topic, partition }) => (
      <Link href={path('topics', topic, 'partitions')}>
        {topic}-{partition}
      </Link>
    ),
  },
  { title: 'Brokers now', width: 'minmax(70px, 1fr)', show: ({ from }) => from.join(', ') },
  {
    title: 'Afterwards',
    width: 'minmax(70px, 1fr)',
    show: ({ from, to, directories }) => (
      <>
        {to.map((id) => [id, ...directories.filter(({ brokerId }) => brokerId === id).map((one) => one.path)].join(':')).join(', ')}{' '}
        {directories.length === 0 && to.every((id) => from.includes(id)) && <span className="badge">leader only</span>}
      </>
    ),
  },
  { title: 'Copies', width: '70px', isNumber: true, by: (move) => move.bytes, show: (move) => bytes(move.bytes) },
];

function PlannedMoves({ balance: { moves, moveCount, runningCount }, drain }: { balance: Balance; drain: string }) {
  if (moveCount === 0)
    return runningCount > 0 ? null : <State title={drain === '' ? 'There is nothing to move.' : `Broker ${drain} has no replicas.`} />;
  return (
    <>
      <div className="page-header">
        <h2>Plan</h2>
        {moveCount > moves.length && (
          <span className="muted">
            the first {count(moves.length)} of {count(moveCount)}
          </span>
        )}
      </div>
      <SameInShell command={balanceCluster(drain === '' ? null : Number(drain))} title="To carry it out" />
      <DataTable
        label="Planned moves"
        rows={moves}
        columns={moveColumns}
        keyOf={({ topic, partition }) => `${topic}-${partition}`}
        empty=""
      />
    </>
  );
}
