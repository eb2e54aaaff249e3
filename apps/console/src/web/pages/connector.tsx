import { useState } from 'react';
import { Link, useLocation } from 'wouter';
import type { ConnectorDetails } from '../../api.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import { plural } from '../format.js';
import { Confirm, Figures, Loaded, Page, Panel, Tabs } from '../parts.js';
import { ConnectorForm } from './connector-form.js';
import { ConnectorHealth, ConnectorState } from './connectors.js';

/** What each button does, and what is said before. */
const actions = {
  restart: {
    text: 'Restart',
    title: 'Restart',
    note: 'The connector and all its tasks stop and start again. They continue where they stopped.',
  },
  pause: { text: 'Pause', title: 'Pause', note: 'Its tasks keep their resources, but copy nothing until you resume it.' },
  resume: { text: 'Resume', title: 'Resume', note: 'Its tasks continue where they stopped.' },
  stop: {
    text: 'Stop',
    title: 'Stop',
    note: 'Its tasks end and free their resources. Its settings and offsets stay, and you can resume it.',
  },
  delete: {
    text: 'Delete',
    title: 'Delete',
    note: 'Its tasks end and its settings are lost. Its offsets stay: a new connector of this name continues there.',
  },
} as const;
type Action = keyof typeof actions;

export function ConnectorPage({ name, tab }: { name: string; tab: string }) {
  const query = useApi<ConnectorDetails>(`/api${path('connectors', name)}`);
  const { isReadOnly } = useSettings();
  const [, navigate] = useLocation();
  const [action, setAction] = useState<Action | null>(null);
  const change = useChange(
    (wanted: Action) =>
      wanted === 'delete'
        ? call('DELETE', `/api${path('connectors', name)}`)
        : call('POST', `/api${path('connectors', name, 'actions')}`, { action: wanted }),
    (wanted) => `${name}: ${actions[wanted].text.toLowerCase()} requested.`,
  );
  const connector = query.data;
  const isRunning = connector?.state !== 'PAUSED' && connector?.state !== 'STOPPED';
  const possible: readonly Action[] = isRunning ? ['delete', 'stop', 'pause', 'restart'] : ['delete', 'resume'];
  return (
    <Page
      title={name}
      crumb={['Connectors', '/connectors']}
      badge={connector !== undefined && <ConnectorHealth connector={connector} />}
      actions={
        connector !== undefined &&
        !isReadOnly &&
        possible.map((one) => (
          <button key={one} type="button" className={one === 'delete' ? 'button danger' : 'button'} onClick={() => setAction(one)}>
            {actions[one].text}
          </button>
        ))
      }
    >
      <Loaded query={query} missing={`There is no connector “${name}”.`}>
        {(details) => (
          <>
            <Figures
              items={[
                ['Type', details.type],
                ['Class', <span title={details.className}>{details.className.split('.').at(-1)}</span>],
                ['Tasks', details.tasks.length],
                ['Worker', <span className="mono">{details.worker}</span>],
              ]}
            />
            <Tabs
              label="Parts of the connector"
              items={[
                { text: 'Tasks', href: path('connectors', name), isCurrent: tab !== 'settings' },
                { text: 'Settings', href: path('connectors', name, 'settings'), isCurrent: tab === 'settings' },
              ]}
            />
            {tab === 'settings' ? (
              <ConnectorForm className={details.className} name={name} initial={details.config} />
            ) : (
              <Tasks connector={details} />
            )}
          </>
        )}
      </Loaded>
      {action !== null && (
        <Confirm
          title={`${actions[action].title} ${name}?`}
          action={actions[action].text}
          change={change}
          isDangerous={action === 'delete'}
          onClose={() => setAction(null)}
          onConfirm={() =>
            change.start(action, () => {
              setAction(null);
              if (action === 'delete') navigate('/connectors');
            })
          }
        >
          {actions[action].note} {action === 'delete' && connector?.cleanup}
        </Confirm>
      )}
    </Page>
  );
}

function Tasks({ connector: { name, type, trace, tasks, topics, notes } }: { connector: ConnectorDetails }) {
  const { isReadOnly } = useSettings();
  const [restarting, setRestarting] = useState<number | null>(null);
  const restart = useChange(
    (task: number) => call('POST', `/api${path('connectors', name, 'actions')}`, { action: 'restart', task }),
    (task) => `Task ${task} restarts.`,
  );
  return (
    <>
      {trace !== null && <Trace title="The connector failed" trace={trace} />}
      <Notes name={name} notes={notes} />
      {restarting !== null && (
        <Confirm
          title={`Restart task ${restarting} of ${name}?`}
          action="Restart"
          change={restart}
          isDangerous={false}
          onClose={() => setRestarting(null)}
          onConfirm={() => restart.start(restarting, () => setRestarting(null))}
        >
          It stops and starts again, and continues at its last offsets. The other tasks go on.
        </Confirm>
      )}
      <Panel title="Tasks" note={plural(tasks.length, 'task')}>
        {tasks.length === 0 ? (
          <div className="state">No task runs.</div>
        ) : (
          <table className="plain-table">
            <thead>
              <tr>
                <th>Task</th>
                <th>State</th>
                <th>Worker</th>
                {!isReadOnly && (
                  <th>
                    <span className="visually-hidden">Restart</span>
                  </th>
                )}
              </tr>
            </thead>
            <tbody>
              {tasks.map((task) => (
                <tr key={task.id}>
                  <td>{task.id}</td>
                  <td>
                    <ConnectorState state={task.state} />
                  </td>
                  <td className="mono">{task.worker}</td>
                  {!isReadOnly && (
                    <td className="right">
                      <button
                        type="button"
                        className="text-button"
                        aria-label={`Restart task ${task.id}`}
                        onClick={() => setRestarting(task.id)}
                      >
                        Restart
                      </button>
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </Panel>
      {tasks.map(({ id, state, trace: ofTask }) => {
        if (ofTask === null) return null;
        if (state === 'FAILED') return <Trace key={id} title={`Task ${id} failed`} trace={ofTask} />;
        const lines = ofTask.split('\n').filter((line) => !notes.some((note) => line.includes(note.id)));
        return lines.map((line) => <Trace key={`${id} ${line}`} title={`Task ${id}`} trace={line} />);
      })}
      <p className="links">
        {topics.length > 0 && (
          <>
            Uses{' '}
            {topics.map((topic, index) => (
              <span key={topic}>
                {index > 0 && ', '}
                <Link href={path('topics', topic)}>{topic}</Link>
              </span>
            ))}
            .{' '}
          </>
        )}
        {type === 'sink' && (
          <>
            Its lag is that of the group <Link href={path('groups', `connect-${name}`)}>connect-{name}</Link>.
          </>
        )}
      </p>
    </>
  );
}

function Notes({ name, notes }: Pick<ConnectorDetails, 'name' | 'notes'>) {
  const { isReadOnly } = useSettings();
  const [chosen, setChosen] = useState<string | null>(null);
  const dismiss = useChange(
    (id: string) => call('DELETE', `/api${path('connectors', name, 'notes', id)}`),
    () => 'The note is dismissed.',
  );
  return (
    <>
      {notes.map(({ id, subject, reason }) => (
        <div key={id} className="notice error" role="alert">
          <div>
            <strong>Not delivered: {subject}:</strong> {reason}{' '}
            {!isReadOnly && (
              <button type="button" className="text-button" aria-label={`Dismiss the note on ${subject}`} onClick={() => setChosen(id)}>
                Dismiss
              </button>
            )}
          </div>
        </div>
      ))}
      {chosen !== null && (
        <Confirm
          title="Dismiss this note?"
          action="Dismiss"
          change={dismiss}
          onClose={() => setChosen(null)}
          onConfirm={() => dismiss.start(chosen, () => setChosen(null))}
        >
          This repairs nothing, and the connector does not find the same damage again.
        </Confirm>
      )}
    </>
  );
}

/** The first line of a stack trace says the most. */
function Trace({ title, trace }: { title: string; trace: string }) {
  const [first = '', ...rest] = trace.trim().split('\n');
  const cause = rest.findLast((line) => line.startsWith('Caused by: '));
  return (
    <div className="notice error" role="alert">
      <div>
        <strong>{title}:</strong> {first}
        {cause !== undefined && <div>{cause}</div>}
        {rest.length > 0 && (
          <details>
            <summary>Stack trace</summary>
            <pre className="content">{trace}</pre>
          </details>
        )}
      </div>
    </div>
  );
}
