/** What can be done with several topics at once. */
import { DAY_MS } from '@millrace/text/time-units';
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { TopicRow } from '../../api.js';
import { alterTopic, type Command, deleteTopic } from '../../commands.js';
import { call, path, RequestError, useChange } from '../api-client.js';
import { useLossCheck } from '../data-loss.js';
import { plural } from '../format.js';
import { Dialog, Field, FormEnd, SameInShell } from '../parts.js';
import { lossText } from '../record-count.js';

export function TopicSelection({ topics, onClear }: { topics: readonly TopicRow[]; onClear: () => void }) {
  const [dialog, setDialog] = useState<'delete' | 'retention' | null>(null);
  return (
    <div className="toolbar selection">
      <strong>{plural(topics.length, 'topic')} selected</strong>
      <button type="button" className="button" onClick={() => setDialog('retention')}>
        Set retention
      </button>
      <button type="button" className="button danger" onClick={() => setDialog('delete')}>
        Delete
      </button>
      <button type="button" className="button plain" onClick={onClear}>
        Select none
      </button>
      {dialog !== null && <BulkDialog topics={topics} isDeleting={dialog === 'delete'} onDone={onClear} onClose={() => setDialog(null)} />}
    </div>
  );
}

function BulkDialog({
  topics,
  isDeleting,
  onDone,
  onClose,
}: {
  topics: readonly TopicRow[];
  isDeleting: boolean;
  onDone: () => void;
  onClose: () => void;
}) {
  const [days, setDays] = useState('');
  const queries = useQueryClient();
  const config = { name: 'retention.ms', value: days === '-1' ? '-1' : String(Math.round(Number(days) * DAY_MS)) };
  const request = { ...config, topics: topics.map(({ name }) => name) };
  const change = useChange(
    async ({ topics: chosen, ...setting }: typeof request) => {
      for (const [done, name] of chosen.entries()) {
        const address = `/api${path('topics', name)}`;
        await (isDeleting ? call('DELETE', address) : call('PATCH', `${address}/configs`, setting)).catch((error: RequestError) => {
          void queries.invalidateQueries();
          throw new RequestError({ code: error.code, message: `Stopped at ${name}, after ${plural(done, 'topic')}: ${error.message}` });
        });
      }
    },
    ({ topics: chosen }) => `${isDeleting ? 'Deleted' : 'Changed'} ${plural(chosen.length, 'topic')}.`,
  );
  const check = useLossCheck(request, change);
  const command: Command = (settings) =>
    topics.map(({ name }) => (isDeleting ? deleteTopic(name) : alterTopic(name, config))(settings)).join('\n');
  return (
    <Dialog title={`${isDeleting ? 'Delete' : 'Set the retention of'} ${plural(topics.length, 'topic')}?`} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (isDeleting) change.start(request, onDone);
          else check.submit(() => change.start(request, onDone));
        }}
      >
        <pre className="content names" tabIndex={0} aria-label="Selected topics">
          {request.topics.join('\n')}
        </pre>
        {isDeleting ? (
          <p>{lossText(topics)}</p>
        ) : (
          <Field label="Keep records for (days)" hint="-1 keeps them for ever. Topics that are only compacted ignore it.">
            <input type="number" required step="any" min={-1} value={days} onChange={(event) => setDays(event.target.value)} />
          </Field>
        )}
        {(isDeleting || days !== '') && <SameInShell command={command} {...(!isDeleting && { tool: "Millrace's command line" })} />}
        {check.notice}
        <FormEnd
          action={isDeleting ? 'Delete topics' : 'Set retention'}
          change={check.change}
          isDangerous={isDeleting || Boolean(check.notice)}
          onClose={onClose}
        />
      </form>
    </Dialog>
  );
}
