import { Link } from 'wouter';
import type { ConnectorRow } from '../../api.js';
import { path, useApi, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { Icon } from '../icons.js';
import { Loaded, Page } from '../parts.js';

export function ConnectorState({ state }: { state: string }) {
  const kind =
    state === 'RUNNING' ? 'good' : state === 'FAILED' ? 'error' : state === 'RESTARTING' || state === 'UNASSIGNED' ? 'warning' : '';
  return <span className={`badge ${kind}`}>{state.toLowerCase()}</span>;
}

/** Connect calls a connector running even if all its tasks have failed. A task that runs has a trace if it does not deliver a table. */
export function ConnectorHealth({ connector: { state, tasks } }: { connector: ConnectorRow }) {
  const failed = tasks.filter((task) => task.state === 'FAILED').length;
  if (state === 'RUNNING' && failed === 0 && tasks.some((task) => task.trace !== null))
    return <span className="badge error">incomplete</span>;
  if (state !== 'RUNNING' || failed === 0) return <ConnectorState state={state} />;
  return <span className="badge error">{failed === 1 ? 'task failed' : 'tasks failed'}</span>;
}

const columns: readonly Column<ConnectorRow>[] = [
  {
    title: 'Connector',
    width: 'minmax(110px, 3fr)',
    isName: true,
    by: ({ name }) => name,
    show: ({ name }) => <Link href={path('connectors', name)}>{name}</Link>,
  },
  {
    title: 'State',
    width: '92px',
    by: ({ state, tasks }) => (tasks.some((task) => task.state === 'FAILED') ? 'FAILED' : state),
    show: (connector) => <ConnectorHealth connector={connector} />,
  },
  {
    title: 'Tasks',
    isSecondary: true,
    width: 'minmax(170px, 1.5fr)',
    by: ({ tasks }) => tasks.length,
    show: ({ tasks }) => {
      const running = tasks.filter(({ state }) => state === 'RUNNING').length;
      const failed = tasks.filter(({ state }) => state === 'FAILED').length;
      return (
        <>
          {running} of {tasks.length} running {failed > 0 && <span className="badge error">{failed} failed</span>}
        </>
      );
    },
  },
  { title: 'Type', width: '56px', isSecondary: true, by: ({ type }) => type, show: ({ type }) => type },
  {
    title: 'Class',
    width: 'minmax(120px, 2fr)',
    isExtra: true,
    by: ({ className }) => className,
    show: ({ className }) => <span title={className}>{className.split('.').at(-1)}</span>,
  },
];

export function ConnectorsPage() {
  const query = useApi<ConnectorRow[]>('/api/connectors');
  const { isReadOnly, connectUrl } = useSettings();
  const create = !isReadOnly && connectUrl !== null && (
    <Link href="/new-connector" className="button primary">
      <Icon name="plus" /> Create connector
    </Link>
  );
  return (
    <Page title="Connectors" actions={create}>
      <Loaded query={query} missing="No Connect worker">
        {(connectors) => (
          <FilteredTable
            label="Connectors"
            noun="connector"
            filterBy="name or class"
            rows={connectors}
            textOf={({ name, className }) => `${name} ${className}`}
            columns={columns}
            keyOf={({ name }) => name}
            empty={
              <>
                <h2>No connectors yet</h2>
                <p>A connector copies records between topics and other systems.</p>
              </>
            }
          />
        )}
      </Loaded>
    </Page>
  );
}
