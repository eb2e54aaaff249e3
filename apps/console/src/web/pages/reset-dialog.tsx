/** Shows what new offsets of a group would skip and repeat, and sets exactly those. */
import { isRepartitionTopicOf, resetCount } from '@millrace/rules/reset-plan';
import { useState } from 'react';
import type { ConfirmedReset, GroupDetails, ResetPreview, ResetRequest } from '../../api.js';
import { resetOffsets } from '../../commands.js';
import { call, path, useChange, usePolled } from '../api-client.js';
import type { Column } from '../data-table.js';
import { count, localTime, plural } from '../format.js';
import { Dialog, Field, Figures, FormEnd, Name, SameInShell } from '../parts.js';

const previewColumns: readonly Omit<Column<ResetPreview>, 'width'>[] = [
  { title: 'Partition', show: ({ topic, partition }) => <Name text={`${topic}-${partition}`} /> },
  { title: 'Now', isNumber: true, show: ({ from }) => count(from) },
  { title: 'Afterwards', isNumber: true, show: ({ to }) => count(to) },
  { title: 'Change', isNumber: true, show: changeText },
];

function changeText(row: ResetPreview): string {
  const skipped = row.skipped === 0 ? [] : [`${resetCount([row], 'skipped')} skipped`];
  const repeated = row.repeated === 0 ? [] : [`${resetCount([row], 'repeated')} again`];
  return [...skipped, ...repeated].join(', ') || '–';
}

const hints: Partial<Record<ResetRequest['to'], string>> = {
  time: `In your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`,
  shift: 'In each partition that has a committed offset.',
};

export function ResetDialog({ group, onClose }: { group: GroupDetails; onClose: () => void }) {
  // A Streams application would process the records of a repartition topic twice.
  const [topics, setTopics] = useState(group.topics.filter((topic) => !isRepartitionTopicOf(group.groupId, topic)).slice(0, 1));
  const [to, setTo] = useState<ResetRequest['to']>('earliest');
  const [value, setValue] = useState('');
  const needsValue = to === 'offset' || to === 'time' || to === 'shift';
  const number = to === 'time' ? new Date(value).getTime() : Number(value);
  const isComplete = topics.length > 0 && (!needsValue || (value !== '' && Number.isFinite(number)));
  const request: ResetRequest = { topic: topics, to, ...(needsValue && { value: number }) };
  const preview = usePolled<ResetPreview[]>({
    queryKey: ['preview', group.groupId, request],
    queryFn: () => call<ResetPreview[]>('POST', `/api${path('groups', group.groupId, 'preview')}`, request),
    enabled: isComplete,
  });
  const reset = useChange(
    (confirmed: ConfirmedReset) => call('POST', `/api${path('groups', group.groupId, 'offsets')}`, confirmed),
    () => `Group ${group.groupId} continues at the new offsets.`,
  );
  const isQueue = group.type === 'share';
  const isActive = group.members.length > 0;
  return (
    <Dialog title={`Reset offsets of ${group.groupId}`} isWide onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          reset.start(
            { plan: preview.data!.map((row) => ({ topic: row.topic, partition: row.partition, from: row.from, to: row.to })) },
            onClose,
          );
        }}
      >
        {isActive && (
          <p className="notice">
            {plural(group.members.length, 'consumer')} of this group {group.members.length === 1 ? 'is' : 'are'} connected. Stop{' '}
            {group.members.length === 1 ? 'it' : 'them'} first: a running consumer would overwrite the new offsets.
          </p>
        )}
        <fieldset className="field">
          <legend>Topics</legend>
          <div className="checks">
            {group.topics.map((name) => (
              <label key={name}>
                <input
                  type="checkbox"
                  checked={topics.includes(name)}
                  onChange={({ target }) => setTopics(group.topics.filter((one) => (one === name ? target.checked : topics.includes(one))))}
                />{' '}
                <Name text={name} />
              </label>
            ))}
          </div>
        </fieldset>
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
                [isQueue ? 'Finished jobs that run again' : 'Read again', resetCount(preview.data, 'repeated')],
                [isQueue ? 'Unfinished jobs that are skipped' : 'Skipped', resetCount(preview.data, 'skipped')],
              ]}
            />
            <p className="muted">
              These numbers may include transaction markers and gaps.
              {preview.data.some(({ isExact }) => !isExact) && ' The broker reports how many jobs are unfinished, but not which ones.'}
            </p>
            <PreviewTable rows={preview.data} />
            <SameInShell command={resetOffsets(group.groupId, group.type, request, preview.data)} />
          </>
        )}
        <FormEnd
          action="Reset offsets"
          change={reset}
          isDisabled={!isComplete || isActive || preview.data === undefined || preview.error !== null}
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
            <tr key={`${row.topic}-${row.partition}`}>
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
