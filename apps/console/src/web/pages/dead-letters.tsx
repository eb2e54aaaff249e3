/** The dead letters that wait for a replay: on the page of a queue, and on that of a dead-letter topic. */
import { type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import { type DeadLetterList, type DeadLetterRow, HIDDEN, type TopicDetails } from '../../api.js';
import { closeRecord, openRecord, useAddressState } from '../address.js';
import { call, path, type Polled, slowQuery, usePolled, useSettings } from '../api-client.js';
import { type Column, DataTable } from '../data-table.js';
import { count, plural, time } from '../format.js';
import { Loaded, Name, State } from '../parts.js';
import { rowKey } from '../record-stream.js';
import { RecordPanel } from './record.js';
import { Preview } from './records.js';
import { ReplayDialog } from './replay-dialog.js';

const MIN_PAUSE_MS = 3_000;
/** Each count reads the whole topic, so it runs for at most a fifth of the time. */
const PAUSE_FACTOR = 4;

export function useDeadLetters(address: string): Polled<DeadLetterList> {
  return usePolled<DeadLetterList & { readonly tookMs: number }>({
    queryKey: ['dead letters', address],
    queryFn: async () => {
      const startMs = performance.now();
      return { ...(await call<DeadLetterList>('GET', address)), tookMs: performance.now() - startMs };
    },
    meta: slowQuery,
    refetchInterval: ({ state }) => Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (state.data?.tookMs ?? 0)),
  });
}

function columnsFor(rows: readonly DeadLetterRow[], isNarrow: boolean): readonly Column<DeadLetterRow>[] {
  const all: readonly Column<DeadLetterRow>[] = [
    {
      title: 'Failed at',
      width: rows.some(({ timestamp }) => time(timestamp).length > 12) ? '184px' : '104px',
      isCut: true,
      // The click goes on to the row. The button is there for the keyboard.
      show: (row) => (
        <button type="button" className="row-button" title={`Open partition ${row.partition}, offset ${row.offset}`}>
          {time(row.timestamp)}
        </button>
      ),
    },
    { title: 'Error', width: 'minmax(80px, 3fr)', isCut: true, show: ({ error }) => <ErrorText error={error} /> },
    { title: 'Key', width: 'minmax(50px, 1fr)', isCut: true, isSecondary: true, show: ({ key }) => <Preview content={key} /> },
    { title: 'Value', width: 'minmax(50px, 3fr)', isCut: true, isSecondary: true, show: ({ value }) => <Preview content={value} /> },
    { title: 'From', width: 'minmax(80px, 1fr)', isCut: true, isExtra: true, show: ({ origin }) => origin?.topic ?? '–' },
  ];
  return isNarrow ? all.slice(0, 2) : all;
}

function ErrorText({ error }: Pick<DeadLetterRow, 'error'>) {
  if (error === HIDDEN) return <span className="badge warning">masked for your role</span>;
  return error === null ? <span className="muted">not recorded</span> : error;
}

/** @param groupId the group by which the list is filtered */
export function DeadLetters({ list, groupId, children }: { list: DeadLetterList; groupId: string | undefined; children?: ReactNode }) {
  const { isReadOnly } = useSettings();
  const [{ record = '' }] = useAddressState();
  // The dialog keeps the list of the moment when it opens, so that its number cannot change under a click.
  const [counted, setCounted] = useState<DeadLetterList | null>(null);
  const { source, rows } = list;
  const [partition, offset] = record.split('-').map(Number);
  const open = rows.find((row) => rowKey(row) === record);
  const isOpen = source !== null && partition !== undefined && offset !== undefined;
  return (
    <>
      <div className="toolbar">
        {children}
        <span className="muted grow" role="status">
          {plural(list.count, 'dead letter waits', 'dead letters wait')}
          {list.count > rows.length && `, and these are the newest ${count(rows.length)}`}.{' '}
          {source !== null && (
            <Link href={path('topics', source.topic)}>
              Search all of <Name text={source.topic} />
            </Link>
          )}
        </span>
        {!isReadOnly && (
          <button type="button" className="button primary" disabled={list.count === 0} onClick={() => setCounted(list)}>
            Replay
          </button>
        )}
      </div>
      <div className={isOpen ? 'records open' : 'records'}>
        <DataTable
          label="Dead letters"
          rows={rows}
          columns={columnsFor(rows, isOpen)}
          keyOf={rowKey}
          onOpen={(row) => openRecord(rowKey(row))}
          isOpen={(row) => row === open}
          empty="Records that have failed for good appear here, until they are replayed."
        />
        {isOpen && (
          <RecordPanel
            key={record}
            topic={{ ...source, name: source.topic }}
            partition={partition}
            offset={offset}
            decoders={{ keyAs: 'auto', valueAs: 'auto' }}
            preview={undefined}
            wanted={{ key: '', value: '', headers: '' }}
            failure={open === undefined ? null : <Failure letter={open} />}
            onClose={closeRecord}
          />
        )}
      </div>
      {counted !== null && counted.source !== null && (
        <ReplayDialog list={counted} source={counted.source} groupId={groupId} onClose={() => setCounted(null)} />
      )}
    </>
  );
}

function Failure({ letter: { error, origin, groupId } }: { letter: DeadLetterRow }) {
  return (
    <section>
      <header>
        <h3>Error{groupId !== null && ` in group ${groupId}`}</h3>
      </header>
      <pre className="content" tabIndex={0}>
        <ErrorText error={error} />
      </pre>
      {origin !== null && origin.offset >= 0 && (
        <Link href={`${path('topics', origin.topic)}?record=${rowKey(origin)}`}>
          Open the original in <Name text={origin.topic} />
        </Link>
      )}
    </section>
  );
}

export function TopicDeadLetters({ topic }: { topic: TopicDetails }) {
  const [{ group }, setAddress] = useAddressState();
  const query = useDeadLetters(
    `/api${path('topics', topic.name, 'dead-letters')}?${new URLSearchParams(group === undefined ? {} : { group })}`,
  );
  return (
    <Loaded query={query}>
      {(list) => {
        if (list.source === null)
          return <State title="This is not a dead-letter topic">Its records do not name a topic in which they have failed.</State>;
        // The records of a retry topic have the same headers.
        const reader = topic.groups.find(({ groupId }) => list.groups.includes(groupId));
        return (
          <>
            {reader !== undefined && (
              <p className="notice" role="note">
                Group {reader.groupId} reads this topic itself. If it is a retry topic, a replay processes its records once more.
              </p>
            )}
            <DeadLetters list={list} groupId={group}>
              <select aria-label="Group" value={group ?? ''} onChange={(event) => setAddress({ group: event.target.value, record: null })}>
                <option value="">All groups</option>
                {(group === undefined ? list.groups : [group]).map((name) => (
                  <option key={name} value={name}>
                    {name}
                  </option>
                ))}
              </select>
            </DeadLetters>
          </>
        );
      }}
    </Loaded>
  );
}
