import { useState } from 'react';
import { Link, useLocation } from 'wouter';
import type { GroupDetails, GroupPartition } from '../../api.js';
import { deleteGroup } from '../../commands.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import { Chart } from '../chart.js';
import { DataTable, type Column } from '../data-table.js';
import { count, shortCount } from '../format.js';
import { Confirm, Figures, Loaded, Name, Page, Panel } from '../parts.js';
import { GroupState } from './groups.js';
import { ResetDialog } from './reset-dialog.js';

const partitionColumns: readonly Column<GroupPartition>[] = [
  {
    title: 'Topic',
    width: 'minmax(90px, 3fr)',
    isName: true,
    by: ({ topic }) => topic,
    show: ({ topic }) => (
      <Link href={path('topics', topic)}>
        <Name text={topic} />
      </Link>
    ),
  },
  { title: 'Partition', width: '62px', isNumber: true, by: ({ partition }) => partition, show: ({ partition }) => partition },
  { title: 'Lag', width: '84px', isNumber: true, by: ({ lag }) => lag, show: ({ lag }) => count(lag) },
  {
    title: 'Committed',
    width: '96px',
    isNumber: true,
    isSecondary: true,
    by: ({ committed }) => committed,
    show: ({ committed }) => count(committed),
  },
  { title: 'End offset', width: '96px', isNumber: true, isSecondary: true, by: ({ end }) => end, show: ({ end }) => count(end) },
  {
    title: 'Member',
    width: 'minmax(120px, 2fr)',
    isExtra: true,
    isCut: true,
    by: ({ memberId }) => memberId,
    show: ({ memberId }) => (memberId === null ? <span className="muted">none</span> : <span className="mono">{memberId}</span>),
  },
];

export const memberColumns: readonly Column<GroupDetails['members'][number]>[] = [
  { title: 'Client ID', width: 'minmax(90px, 1fr)', by: ({ clientId }) => clientId, show: ({ clientId }) => clientId },
  { title: 'Host', width: 'minmax(100px, 1fr)', by: ({ host }) => host, show: ({ host }) => <span className="mono">{host}</span> },
  { title: 'Partitions', width: '80px', isNumber: true, by: ({ partitions }) => partitions, show: ({ partitions }) => partitions },
  {
    title: 'Member ID',
    width: 'minmax(120px, 2fr)',
    isCut: true,
    isSecondary: true,
    show: ({ memberId }) => <span className="mono">{memberId}</span>,
  },
];

export function GroupPage({ groupId }: { groupId: string }) {
  const query = useApi<GroupDetails>(`/api${path('groups', groupId)}`);
  const { isReadOnly } = useSettings();
  const [, navigate] = useLocation();
  const [dialog, setDialog] = useState<'reset' | 'delete' | null>(null);
  const remove = useChange(
    () => call('DELETE', `/api${path('groups', groupId)}`),
    () => `Group ${groupId} is deleted.`,
  );
  const group = query.data;
  return (
    <Page
      title={groupId}
      crumb={['Consumer groups', '/groups']}
      badge={group !== undefined && <GroupState state={group.state} />}
      actions={
        group !== undefined &&
        !isReadOnly && (
          <>
            <button type="button" className="button danger" onClick={() => setDialog('delete')}>
              Delete
            </button>
            <button type="button" className="button" onClick={() => setDialog('reset')}>
              Reset offsets
            </button>
          </>
        )
      }
    >
      <Loaded query={query} missing="There is no such group.">
        {(details) => (
          <>
            {details.isBeyondEnd === true && (
              <p className="notice" role="alert">
                A negative lag means that an offset is beyond the end of its partition, so this group can miss new records. Reset its
                offsets.
              </p>
            )}
            <Figures
              items={[
                ['Lag', count(details.lag)],
                ['Members', count(details.coordinator === null ? null : details.members.length)],
                ['Partitions', count(details.partitions.length)],
                [
                  'Type',
                  details.type === 'share' ? (
                    <Link key="queue" href={path('queues', groupId)}>
                      share (a queue)
                    </Link>
                  ) : (
                    details.type
                  ),
                ],
                ['Assignor', details.assignor === '' ? '–' : details.assignor],
                ['Coordinator', details.coordinator === null ? '–' : `broker ${details.coordinator}`],
              ]}
            />
            <div className="columns">
              <Panel title="Lag">
                <Chart label="Lag" series={{ lag: details.lagHistory }} format={shortCount} />
              </Panel>
              <Panel title="Lag of each partition" note={details.partitions.length > 8 ? 'the 8 that are furthest behind' : undefined}>
                <Chart label="Lag of each partition" series={details.partitionHistories} format={shortCount} />
              </Panel>
            </div>
            <DataTable
              label="Partitions"
              rows={details.partitions}
              columns={partitionColumns}
              keyOf={({ topic, partition }) => `${topic}-${partition}`}
              empty="This group has not committed any offset."
            />
            <DataTable
              label="Members"
              rows={details.members}
              columns={memberColumns}
              keyOf={({ memberId }) => memberId}
              empty="No consumer of this group is connected."
            />
          </>
        )}
      </Loaded>
      {dialog === 'reset' && group !== undefined && <ResetDialog group={group} onClose={() => setDialog(null)} />}
      {dialog === 'delete' && (
        <Confirm
          title={`Delete group ${groupId}?`}
          action="Delete group"
          command={deleteGroup(groupId, group?.type ?? '')}
          change={remove}
          onClose={() => setDialog(null)}
          onConfirm={() => remove.start(undefined, () => navigate('/groups'))}
        >
          Its committed offsets will be lost. Consumers that use this group ID again begin where their auto.offset.reset says.
        </Confirm>
      )}
    </Page>
  );
}
