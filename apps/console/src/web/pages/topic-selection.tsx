/** What can be done with several topics at once. */
import { DAY_MS } from '@millrace/text/time-units';
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { TopicRow } from '../../api.js';
import { alterTopic, type Command, deleteTopic } from '../../commands.js';
import { call, path, RequestError, useChange } from '../api-client.js';
import { plural } from '../format.js';
import { Dialog, Field, FormEnd, SameInShell } from '../parts.js';
import { lossText } from '../record-count.js';

export function TopicSelection({ topics, onClear }: { topics: readonly TopicRow[]; onClear: () => void }) {
  const [dialog, setDialog] = useState<'delete' | 'retention' | null>(null);
  const [days, setDays] = useState('');
  const queries = useQueryClient();
  const isDeleting = dialog === 'delete';
  const config = { name: 'retention.ms', value: days === '-1' ? '-1' : String(Math.round(Number(days) * DAY_MS)) };
  const change = useChange(
    async (names: readonly string[]) => {
      for (const [done, name] of names.entries()) {
        const address = `/api${path('topics', name)}`;
        await (isDeleting ? call('DELETE', address) : call('PATCH', `${address}/configs`, config)).catch((error: RequestError) => {
          void queries.invalidateQueries();
          throw new RequestError({ code: error.code, message: `Stopped at ${name}, after ${plural(done, 'topic')}: ${error.message}` });
        });
      }
    },
    (names) => `${isDeleting ? 'Deleted' : 'Changed'} ${plural(names.length, 'topic')}.`,
  );
  const command: Command = (settings) =>
    topics.map(({ name }) => (isDeleting ? deleteTopic(name) : alterTopic(name, config))(settings)).join('\n');
  const close = (): void => setDialog(null);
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
      {dialog !== null && (
        <Dialog title={`${isDeleting ? 'Delete' : 'Set the retention of'} ${plural(topics.length, 'topic')}?`} onClose={close}>
          <form
            onSubmit={(event) => {
              event.preventDefault();
              change.start(
                topics.map(({ name }) => name),
                onClear,
              );
            }}
          >
            <pre className="content names" tabIndex={0} aria-label="Selected topics">
              {topics.map(({ name }) => name).join('\n')}
            </pre>
            {isDeleting ? (
              <p>{lossText(topics)}</p>
            ) : (
              <Field label="Keep records for (days)" hint="Older records are deleted soon. -1 keeps them for ever.">
                <input type="number" required step="any" min={-1} value={days} onChange={(event) => setDays(event.target.value)} />
              </Field>
            )}
            {(isDeleting || days !== '') && <SameInShell command={command} {...(!isDeleting && { tool: "Millrace's command line" })} />}
            <FormEnd action={isDeleting ? 'Delete topics' : 'Set retention'} change={change} isDangerous={isDeleting} onClose={close} />
          </form>
        </Dialog>
      )}
    </div>
  );
}
