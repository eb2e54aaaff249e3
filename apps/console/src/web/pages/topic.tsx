import { useEffect, useState } from 'react';
import { Link, useLocation } from 'wouter';
import { useSearch } from 'wouter/use-browser-location';
import type { GroupRow, PartitionRow, TopicDetails } from '../../api.js';
import { addPartitions, deleteTopic } from '../../commands.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import { Chart } from '../chart.js';
import { DataTable, type Column } from '../data-table.js';
import { bytes, count, plural, rate } from '../format.js';
import { useStatus } from '../outage.js';
import { Confirm, Dialog, Field, Figures, FormEnd, Loaded, NoneYet, Page, Panel, SameInShell, Tabs } from '../parts.js';
import { lossText, RecordCount } from '../record-count.js';
import { Acls } from './acls.js';
import { ConfigTable } from './configs.js';
import { TopicDeadLetters } from './dead-letters.js';
import { groupColumns } from './groups.js';
import { ImportDialog } from './import-dialog.js';
import { ProduceDialog, useTopicSchemas } from './produce.js';
import { Records } from './records.js';
import { ElectionDialog, MoveDialog, Moves, withOtherLeader } from './replicas.js';
import { retentionText, TopicHealth } from './topics.js';

const tabs = ['messages', 'partitions', 'settings', 'groups', 'dead-letters', 'access'] as const;

/** Each tab is a new page, and the list of records keeps its search while the user looks at the others. */
let lastSearch = { topic: '', search: '' };

export function TopicPage({ name, tab }: { name: string; tab: string }) {
  const query = useApi<TopicDetails>(`/api${path('topics', name)}`);
  const { isReadOnly } = useSettings();
  const { down } = useStatus();
  const [dialog, setDialog] = useState<'produce' | 'import' | 'delete' | null>(null);
  const [, navigate] = useLocation();
  const remove = useChange(
    () => call('DELETE', `/api${path('topics', name)}`),
    () => `Topic ${name} is deleted.`,
  );
  const schemas = useTopicSchemas(name, 'page').data;
  const subjects = (['key', 'value'] as const).flatMap((part) => {
    const schema = schemas?.[part] ?? null;
    const link = schema !== null && <Link href={path('schemas', schema.subject)}>version {schema.version}</Link>;
    return link === false ? [] : [[`Schema of ${part}s`, link] as const];
  });
  const search = useSearch();
  useEffect(() => {
    if (tab === 'messages') lastSearch = { topic: name, search };
  }, [name, tab, search]);
  const keptSearch = tab !== 'messages' && lastSearch.topic === name ? lastSearch.search : '';
  const isThere = query.data !== undefined && query.error?.code !== 'UNKNOWN_TOPIC_OR_PARTITION';
  return (
    <Page
      title={name}
      crumb={['Topics', '/topics']}
      badge={query.data !== undefined && <TopicHealth topic={query.data} />}
      actions={
        isThere &&
        !isReadOnly && (
          <>
            <button type="button" className="button danger" onClick={() => setDialog('delete')}>
              Delete
            </button>
            <button type="button" className="button" onClick={() => setDialog('import')}>
              Import
            </button>
            <button type="button" className="button primary" onClick={() => setDialog('produce')}>
              Produce
            </button>
          </>
        )
      }
    >
      <Loaded query={query} missing={query.data === undefined ? `There is no topic “${name}”.` : 'This topic was deleted.'}>
        {(topic) => (
          <>
            <Figures
              items={[
                ['Records', <RecordCount key="records" records={topic.records} />, 'may include transaction markers and gaps'],
                ['Records/s', rate(topic.rate)],
                ['Size with replicas', bytes(topic.bytes)],
                ['Partitions', count(topic.partitions)],
                ['Replicas', count(topic.replicationFactor)],
                ['Clean-up', topic.configs.find((config) => config.name === 'cleanup.policy')?.value ?? '–'],
                ['Retention', retentionOf(topic)],
                ...subjects,
              ]}
            />
            <Tabs
              label="Parts of the topic"
              items={tabs.map((one) => ({
                text: {
                  messages: 'Messages',
                  partitions: 'Partitions',
                  settings: 'Settings',
                  groups: down.length === 0 ? `Groups (${topic.groups.length})` : 'Groups',
                  'dead-letters': 'Dead letters',
                  access: 'Access',
                }[one],
                href: one === 'messages' ? path('topics', name) + keptSearch : path('topics', name, one),
                isCurrent: one === tab,
              }))}
            />
            {tab === 'partitions' ? (
              <Partitions topic={topic} />
            ) : tab === 'settings' ? (
              <ConfigTable owner={{ topic: name }} configs={topic.configs} />
            ) : tab === 'dead-letters' ? (
              <TopicDeadLetters topic={topic} />
            ) : tab === 'access' ? (
              <Acls topic={name} />
            ) : tab === 'groups' ? (
              <DataTable<GroupRow>
                label="Groups that read this topic"
                rows={topic.groups}
                columns={groupColumns}
                keyOf={({ groupId }) => groupId}
                empty={<NoneYet noun="group that reads this topic">No group has committed offsets of this topic.</NoneYet>}
              />
            ) : (
              <Records topic={topic} />
            )}
          </>
        )}
      </Loaded>
      {dialog === 'produce' && <ProduceDialog topic={name} partitions={query.data?.partitions ?? 1} onClose={() => setDialog(null)} />}
      {dialog === 'import' && <ImportDialog topic={name} onClose={() => setDialog(null)} />}
      {dialog === 'delete' && (
        <Confirm
          title={`Delete topic ${name}?`}
          action="Delete topic"
          command={deleteTopic(name)}
          change={remove}
          onClose={() => setDialog(null)}
          onConfirm={() => remove.start(undefined, () => navigate('/topics'))}
        >
          {lossText(query.data === undefined ? [] : [query.data])}
          {(query.data?.groups.length ?? 0) > 0 &&
            ` ${plural(query.data?.groups.length ?? 0, 'group')} read it: ${query.data?.groups.map(({ groupId }) => groupId).join(', ')}.`}
        </Confirm>
      )}
    </Page>
  );
}

function retentionOf({ configs }: TopicDetails): string {
  const valueOf = (key: string): string | null => configs.find(({ name }) => name === key)?.value ?? null;
  const policy = valueOf('cleanup.policy');
  if (policy === null) return '–';
  return retentionText({ policy, ms: Number(valueOf('retention.ms') ?? -1), bytes: Number(valueOf('retention.bytes') ?? -1) });
}

const partitionColumns = (lags: TopicDetails['lags']): readonly Column<PartitionRow>[] => [
  { title: 'Partition', width: '62px', by: ({ partition }) => partition, show: ({ partition }) => partition },
  {
    title: 'Leader',
    width: 'minmax(70px, 1fr)',
    by: ({ leader }) => leader,
    show: ({ leader }) => (leader === null ? <span className="badge error">none</span> : `broker ${leader}`),
  },
  {
    title: 'In-sync replicas',
    width: 'minmax(90px, 2fr)',
    show: ({ replicas, inSyncReplicas }) => (
      <>
        {replicas.filter((nodeId) => inSyncReplicas.includes(nodeId)).join(', ')}{' '}
        {inSyncReplicas.length < replicas.length && (
          <span className="badge warning">behind: {replicas.filter((nodeId) => !inSyncReplicas.includes(nodeId)).join(', ')}</span>
        )}
      </>
    ),
  },
  {
    title: 'Highest lag',
    width: 'minmax(110px, 2fr)',
    isExtra: true,
    isCut: true,
    isNumber: true,
    by: ({ partition }) => lags[partition]?.lag ?? null,
    show: ({ partition }) => {
      const worst = lags[partition];
      return worst === undefined ? (
        '–'
      ) : (
        <Link href={path('groups', worst.groupId)}>
          {count(worst.lag)} in {worst.groupId}
        </Link>
      );
    },
  },
  {
    title: 'First offset',
    width: '96px',
    isNumber: true,
    isSecondary: true,
    by: ({ startOffset }) => startOffset,
    show: ({ startOffset }) => count(startOffset),
  },
  {
    title: 'End offset',
    width: '96px',
    isNumber: true,
    by: ({ endOffset }) => endOffset,
    show: ({ endOffset }) => count(endOffset),
  },
  {
    title: 'Size',
    width: '66px',
    isNumber: true,
    isSecondary: true,
    by: (partition) => partition.bytes,
    show: (partition) => bytes(partition.bytes),
  },
];

function Partitions({ topic }: { topic: TopicDetails }) {
  const { isReadOnly, isAdmin } = useSettings();
  const [dialog, setDialog] = useState<'add' | 'move' | 'elect' | null>(null);
  const [total, setTotal] = useState(topic.partitions + 1);
  const close = (): void => setDialog(null);
  const add = useChange(
    () => call('POST', `/api${path('topics', topic.name, 'partitions')}`, { count: total }),
    () => `${topic.name} has ${total} partitions.`,
  );
  return (
    <>
      <div className="columns">
        <Panel title="Records per second">
          <Chart label="Records per second" series={{ records: topic.rateHistory }} format={rate} />
        </Panel>
        <Panel title="Size with replicas">
          <Chart label="Size" series={{ size: topic.bytesHistory }} unit="bytes" format={bytes} />
        </Panel>
      </div>
      <Moves topic={topic.name} />
      {!isReadOnly && (
        <div className="toolbar">
          <button
            type="button"
            className="button"
            onClick={() => {
              setTotal(topic.partitions + 1);
              setDialog('add');
            }}
          >
            Add partitions
          </button>
          {isAdmin && (
            <>
              <button type="button" className="button" onClick={() => setDialog('move')}>
                Move replicas
              </button>
              {withOtherLeader(topic).length > 0 && (
                <button type="button" className="button" onClick={() => setDialog('elect')}>
                  Elect preferred leaders
                </button>
              )}
            </>
          )}
        </div>
      )}
      <DataTable
        label="Partitions"
        rows={topic.partitionRows}
        columns={partitionColumns(topic.lags)}
        keyOf={({ partition }) => String(partition)}
        empty="No partitions"
      />
      {dialog === 'elect' && <ElectionDialog topic={topic} onClose={close} />}
      {dialog === 'move' && <MoveDialog topics={[topic]} onClose={close} />}
      {dialog === 'add' && (
        <Dialog title="Add partitions" onClose={close}>
          <form
            onSubmit={(event) => {
              event.preventDefault();
              add.start(undefined, close);
            }}
          >
            <Field
              label="Partitions afterwards"
              hint="Partitions cannot be removed again, and new records of a key may go to another partition than old ones."
            >
              <input
                type="number"
                min={topic.partitions + 1}
                value={total}
                required
                onChange={(event) => setTotal(event.target.valueAsNumber || 0)}
              />
            </Field>
            <SameInShell command={addPartitions(topic.name, total)} />
            <FormEnd action="Add" change={add} onClose={close} />
          </form>
        </Dialog>
      )}
    </>
  );
}
