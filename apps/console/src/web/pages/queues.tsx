/** Share groups as queues: their waiting jobs, their workers and their dead letters. */
import { useState } from 'react';
import { Link } from 'wouter';
import type { GroupDetails, GroupPartition, GroupRow, Overview } from '../../api.js';
import { path, useApi, useSettings } from '../api-client.js';
import { Chart } from '../chart.js';
import { type Column, DataTable } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { count, shortCount } from '../format.js';
import { Figures, Loaded, Name, NoneYet, Page, Panel, State, Tabs } from '../parts.js';
import { DeadLetters, useDeadLetters } from './dead-letters.js';
import { memberColumns } from './group.js';
import { Problems } from './overview.js';
import { ResetDialog } from './reset-dialog.js';

const tabs = { '': 'Dead letters', waiting: 'Waiting jobs', workers: 'Workers' } as const;

function QueueState({ state }: { state: string }) {
  if (state === 'Stable') return <span className="badge good">running</span>;
  return state === 'Empty' ? <span className="badge warning">no workers</span> : <span className="badge">{state || 'unknown'}</span>;
}

const queueColumns: readonly Column<GroupRow>[] = [
  {
    title: 'Queue',
    width: 'minmax(110px, 4fr)',
    isName: true,
    by: ({ groupId }) => groupId,
    show: ({ groupId }) => (
      <Link href={path('queues', groupId)}>
        <Name text={groupId} />
      </Link>
    ),
  },
  { title: 'State', width: '140px', by: ({ state }) => state, show: ({ state }) => <QueueState state={state} /> },
  { title: 'Waiting jobs', width: '100px', isNumber: true, by: ({ lag }) => lag, show: ({ lag }) => count(lag) },
  { title: 'Topics', width: 'minmax(120px, 3fr)', isSecondary: true, isCut: true, show: ({ topics }) => topics.join(', ') },
];

const waitingColumns: readonly Column<GroupPartition>[] = [
  { title: 'Topic', width: 'minmax(90px, 3fr)', isName: true, by: ({ topic }) => topic, show: ({ topic }) => <Name text={topic} /> },
  { title: 'Partition', width: '62px', isNumber: true, by: ({ partition }) => partition, show: ({ partition }) => partition },
  { title: 'Waiting', width: '84px', isNumber: true, by: ({ lag }) => lag, show: ({ lag }) => count(lag) },
  {
    title: 'Jobs',
    width: 'minmax(130px, 1fr)',
    isNumber: true,
    show: ({ topic, partition, committed, lag }) =>
      committed === null || lag === 0 ? (
        '–'
      ) : (
        <Link
          href={`${path('topics', topic)}?from=offset&at=${committed}&partition=${partition}`}
          title="Later jobs can be finished already"
        >
          from offset {count(committed)}
        </Link>
      ),
  },
];

/** @param topics default: all */
function MissingSchedulers({ topics }: { topics?: readonly string[] }) {
  const { problems = [] } = useApi<Overview>('/api/overview').data ?? {};
  const own = problems.filter(({ withoutScheduler: topic }) => topic !== undefined && (topics?.includes(topic) ?? true));
  return own.length > 0 && <Problems problems={own} />;
}

export function QueuesPage() {
  const query = useApi<GroupRow[]>('/api/groups');
  return (
    <Page title="Queues">
      <MissingSchedulers />
      <Loaded query={query}>
        {(groups) => (
          <FilteredTable
            label="Queues"
            noun="queue"
            filterBy="queue or topic"
            rows={groups.filter(({ type }) => type === 'share')}
            textOf={({ groupId, topics }) => `${groupId} ${topics.join(' ')}`}
            columns={queueColumns}
            keyOf={({ groupId }) => groupId}
            empty={
              <NoneYet noun="queue">
                <h2>No queue yet</h2>
                <p>A queue is a share group. It appears here when its first worker, a shareConsumer, connects.</p>
              </NoneYet>
            }
          />
        )}
      </Loaded>
    </Page>
  );
}

export function QueuePage({ groupId, tab }: { groupId: string; tab: string }) {
  const query = useApi<GroupDetails>(`/api${path('groups', groupId)}`);
  const letters = useDeadLetters(`/api${path('groups', groupId, 'dead-letters')}`);
  const { isReadOnly } = useSettings();
  const [isResetting, setResetting] = useState(false);
  const queue = query.data?.type === 'share' ? query.data : undefined;
  return (
    <Page
      title={groupId}
      crumb={['Queues', '/queues']}
      badge={queue !== undefined && <QueueState state={queue.state} />}
      actions={
        queue !== undefined && (
          <>
            <Link className="button" href={path('groups', groupId)}>
              Show the group
            </Link>
            {!isReadOnly && (
              <button type="button" className="button" onClick={() => setResetting(true)}>
                Reset offsets
              </button>
            )}
          </>
        )
      }
    >
      <Loaded query={query} missing="There is no such queue.">
        {({ type, lag, coordinator, members, topics, partitions, lagHistory }) =>
          type !== 'share' ? (
            <State title="This group is not a queue.">
              <Link href={path('groups', groupId)}>Show the group</Link>
            </State>
          ) : (
            <>
              <MissingSchedulers topics={topics} />
              <Figures
                items={[
                  ['Waiting jobs', count(lag), 'including running ones'],
                  ['Workers', count(coordinator === null ? null : members.length)],
                  ['Dead letters', count(letters.data?.count)],
                  ['Topics', count(topics.length)],
                ]}
              />
              <Tabs
                label="Parts of the queue"
                items={Object.entries(tabs).map(([name, text]) => ({
                  text,
                  href: name === '' ? path('queues', groupId) : path('queues', groupId, name),
                  isCurrent: name === tab,
                }))}
              />
              {tab === 'waiting' ? (
                <>
                  <Panel title="Waiting jobs">
                    <Chart label="Waiting jobs" series={{ jobs: lagHistory }} format={shortCount} />
                  </Panel>
                  <DataTable
                    label="Waiting jobs of each partition"
                    rows={partitions}
                    columns={waitingColumns}
                    keyOf={({ topic, partition }) => `${topic}-${partition}`}
                    empty="No worker has read a topic yet."
                  />
                </>
              ) : tab === 'workers' ? (
                <DataTable
                  label="Workers"
                  rows={members}
                  columns={memberColumns}
                  keyOf={({ memberId }) => memberId}
                  empty="No worker is connected, so jobs wait."
                />
              ) : (
                <Loaded query={letters}>{(list) => <DeadLetters list={list} groupId={groupId} />}</Loaded>
              )}
            </>
          )
        }
      </Loaded>
      {isResetting && queue !== undefined && <ResetDialog group={queue} onClose={() => setResetting(false)} />}
    </Page>
  );
}
