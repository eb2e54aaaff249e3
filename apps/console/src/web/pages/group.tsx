import { useState } from 'react';
import { Link, useLocation } from 'wouter';
import type { GroupDetails, GroupPartition, ResetPreview, ResetRequest } from '../../api.js';
import { deleteGroup, resetOffsets } from '../../commands.js';
import { call, path, useApi, useChange, usePolled, useSettings } from '../api-client.js';
import { Chart } from '../chart.js';
import { DataTable, type Column } from '../data-table.js';
import { count, localTime, plural, shortCount } from '../format.js';
import { Confirm, Dialog, Field, Figures, FormEnd, Loaded, Name, Page, Panel, SameInShell } from '../parts.js';
import { GroupState } from './groups.js';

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

const memberColumns: readonly Column<GroupDetails['members'][number]>[] = [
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
            <Figures
              items={[
                ['Lag', count(details.lag)],
                ['Members', count(details.coordinator === null ? null : details.members.length)],
                ['Partitions', count(details.partitions.length)],
                ['Type', details.type],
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

const previewColumns: readonly Column<ResetPreview>[] = [
  { title: 'Partition', width: '70px', show: ({ partition }) => partition },
  { title: 'Now', width: 'minmax(60px, 1fr)', isNumber: true, show: ({ from }) => count(from) },
  { title: 'Afterwards', width: 'minmax(60px, 1fr)', isNumber: true, show: ({ to }) => count(to) },
  {
    title: 'Change',
    width: 'minmax(90px, 1.5fr)',
    isNumber: true,
    show: ({ from, to }) => (from === null || from === to ? '–' : from > to ? `${count(from - to)} again` : `${count(to - from)} skipped`),
  },
];

const hints: Partial<Record<ResetRequest['to'], string>> = {
  time: `In your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`,
  shift: 'In each partition that has a committed offset.',
};

function ResetDialog({ group, onClose }: { group: GroupDetails; onClose: () => void }) {
  const [topic, setTopic] = useState(group.topics[0] ?? '');
  const [to, setTo] = useState<ResetRequest['to']>('earliest');
  const [value, setValue] = useState('');
  const needsValue = to === 'offset' || to === 'time' || to === 'shift';
  const number = to === 'time' ? new Date(value).getTime() : Number(value);
  const isComplete = topic !== '' && (!needsValue || (value !== '' && Number.isFinite(number)));
  const request: ResetRequest = { topic, to, ...(needsValue && { value: number }) };
  const preview = usePolled<ResetPreview[]>({
    queryKey: ['preview', group.groupId, request],
    queryFn: () => call<ResetPreview[]>('POST', `/api${path('groups', group.groupId, 'preview')}`, request),
    enabled: isComplete,
  });
  const reset = useChange(
    () => call('POST', `/api${path('groups', group.groupId, 'offsets')}`, request),
    () => `Group ${group.groupId} continues at the new offsets.`,
  );
  const isActive = group.members.length > 0;
  return (
    <Dialog title={`Reset offsets of ${group.groupId}`} isWide onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          reset.start(undefined, onClose);
        }}
      >
        {isActive && (
          <p className="notice">
            {plural(group.members.length, 'consumer')} of this group {group.members.length === 1 ? 'is' : 'are'} connected. Stop{' '}
            {group.members.length === 1 ? 'it' : 'them'} first: a running consumer would overwrite the new offsets.
          </p>
        )}
        <Field label="Topic">
          <select value={topic} onChange={(event) => setTopic(event.target.value)}>
            {group.topics.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </Field>
        <div className="fields">
          <Field label="Continue">
            <select
              value={to}
              onChange={(event) => {
                const next = event.target.value as ResetRequest['to'];
                setTo(next);
                setValue(next === 'time' ? localTime(Date.now() - 3_600_000) : '');
              }}
            >
              <option value="earliest">at the first record</option>
              <option value="latest">after the last record</option>
              <option value="time">at a time</option>
              <option value="offset">at an offset</option>
              <option value="shift">some records before or after</option>
            </select>
          </Field>
          {needsValue && (
            <Field label={to === 'time' ? 'Time' : to === 'offset' ? 'Offset' : 'Records (-100: go back by 100)'} hint={hints[to]}>
              <input
                type={to === 'time' ? 'datetime-local' : 'number'}
                step={1}
                min={to === 'offset' ? 0 : undefined}
                value={value}
                onChange={(event) => setValue(event.target.value)}
              />
            </Field>
          )}
        </div>
        {preview.error !== null && (
          <p className="notice error" role="alert">
            {preview.error.message}
          </p>
        )}
        {isComplete && preview.data !== undefined && (
          <>
            <Figures
              items={[
                ['Read again', count(preview.data.reduce((sum, row) => sum + Math.max(0, (row.from ?? row.to) - row.to), 0))],
                ['Skipped', count(preview.data.reduce((sum, row) => sum + Math.max(0, row.to - (row.from ?? row.to)), 0))],
              ]}
            />
            <PreviewTable rows={preview.data} />
            <SameInShell command={resetOffsets(group.groupId, group.type, request)} />
          </>
        )}
        <FormEnd
          action="Reset offsets"
          change={reset}
          isDisabled={!isComplete || isActive || preview.data === undefined}
          onClose={onClose}
        />
      </form>
    </Dialog>
  );
}

/** A plain table: rows that are drawn by the position of the window do not fit into a dialog. */
function PreviewTable({ rows }: { rows: readonly ResetPreview[] }) {
  return (
    <div className="scroll">
      <table className="plain-table">
        <thead>
          <tr>
            {previewColumns.map(({ title, isNumber }) => (
              <th key={title} className={isNumber === true ? 'right' : undefined}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.partition}>
              {previewColumns.map(({ title, isNumber, show }) => (
                <td key={title} className={isNumber === true ? 'right' : undefined}>
                  {show(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
