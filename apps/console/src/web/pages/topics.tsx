import { DAY_MS } from '@millrace/text/time-units';
import { useMemo, useState } from 'react';
import { Link, useLocation } from 'wouter';
import type { ListedTopic, Retention, TopicRow } from '../../api.js';
import { createTopic } from '../../commands.js';
import { useAddressState } from '../address.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { bytes, configMeaning, count, plural, rate } from '../format.js';
import { Icon } from '../icons.js';
import { Dialog, Field, FormEnd, Loaded, Name, Page, SameInShell, typed } from '../parts.js';
import { RecordCount } from '../record-count.js';
import { TopicSelection } from './topic-selection.js';

const columns: readonly Column<ListedTopic>[] = [
  {
    title: 'Name',
    width: 'minmax(120px, 3fr)',
    isName: true,
    by: ({ name }) => name,
    show: (topic) => (
      <>
        <Link href={path('topics', topic.name)}>
          <Name text={topic.name} />
        </Link>{' '}
        <TopicHealth topic={topic} />
      </>
    ),
  },
  { title: 'Records/s', width: '72px', isNumber: true, isSecondary: true, by: (topic) => topic.rate, show: (topic) => rate(topic.rate) },
  {
    title: 'Records',
    width: '72px',
    isNumber: true,
    by: ({ records }) => records,
    show: ({ records }) => <RecordCount records={records} />,
  },
  { title: 'Size', width: '66px', isNumber: true, isExtra: true, by: (topic) => topic.bytes, show: (topic) => bytes(topic.bytes) },
  {
    title: 'Partitions',
    width: '70px',
    isNumber: true,
    isExtra: true,
    by: ({ partitions }) => partitions,
    show: ({ partitions }) => count(partitions),
  },
  {
    title: 'Replicas',
    width: '62px',
    isNumber: true,
    isExtra: true,
    by: ({ replicationFactor }) => replicationFactor,
    show: ({ replicationFactor }) => replicationFactor,
  },
  {
    title: 'Clean-up',
    width: '112px',
    isExtra: true,
    by: ({ retention }) => retention?.policy ?? null,
    show: ({ retention }) => retention?.policy.replace(',', ', ') ?? '–',
  },
  {
    title: 'Retention',
    width: '104px',
    isNumber: true,
    isSecondary: true,
    by: ({ retention }) =>
      retention === null ? null : retention.ms < 0 || !retention.policy.includes('delete') ? Number.MAX_VALUE : retention.ms,
    show: ({ retention }) => (retention === null ? '–' : <span title={retentionText(retention)}>{retentionText(retention)}</span>),
  },
];

export function retentionText({ policy, ms, bytes: size }: Retention): string {
  if (!policy.includes('delete')) return policy.includes('compact') ? 'compacted' : 'no limit';
  const limits = [...(ms < 0 ? [] : [configMeaning('retention.ms', String(ms)) || `${ms} ms`]), ...(size < 0 ? [] : [bytes(size)])];
  return limits.join(', ') || 'no limit';
}

const isUnhealthy = ({ withoutLeader, underReplicated }: TopicRow): boolean => withoutLeader + underReplicated > 0;

export function TopicHealth({ topic: { withoutLeader, underReplicated, isInternal } }: { topic: TopicRow }) {
  if (withoutLeader > 0) return <span className="badge error">{plural(withoutLeader, 'partition')} without leader</span>;
  if (underReplicated > 0) return <span className="badge warning">{count(underReplicated)} under-replicated</span>;
  return isInternal ? <span className="badge">internal</span> : null;
}

export function TopicsPage() {
  const query = useApi<ListedTopic[]>('/api/topics');
  const [{ show = '' }, setAddress] = useAddressState();
  const { isReadOnly } = useSettings();
  const [isCreating, setCreating] = useState(false);
  const [keys, setKeys] = useState<ReadonlySet<string>>(new Set());
  const selected = (query.data ?? []).filter(({ name }) => keys.has(name));
  const rows = useMemo(
    () => (query.data ?? []).filter((topic) => (show === 'unhealthy' ? isUnhealthy(topic) : show === 'all' || !topic.isInternal)),
    [query.data, show],
  );
  return (
    <Page
      title="Topics"
      actions={
        !isReadOnly && (
          <button type="button" className="button primary" onClick={() => setCreating(true)}>
            <Icon name="plus" /> Create topic
          </button>
        )
      }
    >
      {/* It shows below the list, but Tab must not have to pass every topic to reach it. */}
      {selected.length > 0 && <TopicSelection topics={selected} onClear={() => setKeys(new Set())} />}
      <Loaded query={query}>
        {() => (
          <FilteredTable
            label="Topics"
            noun="topic"
            filterBy="name"
            rows={rows}
            textOf={({ name }) => name}
            columns={columns}
            keyOf={({ name }) => name}
            selection={isReadOnly ? undefined : { keys, onChange: setKeys }}
            choices={
              <select aria-label="Which topics" value={show} onChange={(event) => setAddress({ show: event.target.value })}>
                <option value="">Without internal topics</option>
                <option value="all">All topics</option>
                <option value="unhealthy">With problems</option>
              </select>
            }
            summary={(shown) =>
              `, ${plural(
                shown.reduce((sum, { partitions }) => sum + partitions, 0),
                'partition',
              )}`
            }
            empty={
              show === 'unhealthy' ? (
                'All partitions have a leader, and all replicas are in sync.'
              ) : (
                <>
                  <h2>This cluster has no topics yet.</h2>
                  <p>Create one here, or let a producer create it.</p>
                </>
              )
            }
          />
        )}
      </Loaded>
      {isCreating && <CreateTopic onClose={() => setCreating(false)} />}
    </Page>
  );
}

interface NewTopic {
  readonly name: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly configs: Readonly<Record<string, string>>;
}

function newTopic(form: FormData): NewTopic {
  const text = (name: string): string => typed(form, name).trim();
  const configs = Object.fromEntries(
    [
      ['cleanup.policy', text('cleanup')],
      ['retention.ms', text('days') === '' ? '' : String(Math.round(Number(text('days')) * DAY_MS))],
    ].filter(([, value]) => value !== ''),
  ) as Record<string, string>;
  return {
    name: text('name'),
    configs,
    ...(text('partitions') !== '' && { partitions: Number(text('partitions')) }),
    ...(text('replicas') !== '' && { replicationFactor: Number(text('replicas')) }),
  };
}

function CreateTopic({ onClose }: { onClose: () => void }) {
  const [, navigate] = useLocation();
  const create = useChange(
    (created: NewTopic) => call('POST', '/api/topics', created),
    ({ name }) => `Topic ${name} is created.`,
  );
  const [topic, setTopic] = useState<NewTopic>({ name: '', configs: {} });
  return (
    <Dialog title="Create a topic" onClose={onClose}>
      <form
        onChange={(event) => setTopic(newTopic(new FormData(event.currentTarget)))}
        onSubmit={(event) => {
          event.preventDefault();
          create.start(topic, () => {
            onClose();
            navigate(path('topics', topic.name));
          });
        }}
      >
        <Field label="Name">
          <input
            name="name"
            required
            maxLength={249}
            pattern="[a-zA-Z0-9._\-]+"
            title="Letters, digits, dots, underscores and hyphens"
            autoComplete="off"
          />
        </Field>
        <div className="fields">
          <Field label="Partitions">
            <input name="partitions" type="number" min={1} max={10_000} placeholder="as the broker says" />
          </Field>
          <Field label="Replicas">
            <input name="replicas" type="number" min={1} placeholder="as the broker says" />
          </Field>
        </div>
        <div className="fields">
          <Field label="Old records are">
            <select name="cleanup" defaultValue="">
              <option value="">deleted (default)</option>
              <option value="compact">compacted: the last of each key stays</option>
              <option value="compact,delete">compacted and deleted</option>
            </select>
          </Field>
          <Field label="Keep records for (days)">
            <input name="days" type="number" min={0} step="any" placeholder="as the broker says" />
          </Field>
        </div>
        {topic.name !== '' && <SameInShell command={createTopic(topic)} />}
        <FormEnd action="Create" change={create} onClose={onClose} />
      </form>
    </Dialog>
  );
}
