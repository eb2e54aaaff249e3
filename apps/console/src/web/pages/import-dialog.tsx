/** Writes the records of an exported file to a topic. */
import { useEffect, useRef, useState } from 'react';
import { IMPORT_TOO_LARGE, MAX_IMPORT_BYTES } from '../../api.js';
import { call, newRequestId, path, RequestError, useChange } from '../api-client.js';
import { plural } from '../format.js';
import { Dialog, Field, FormEnd } from '../parts.js';
import { useToast } from '../toasts.js';
import { useTopicSchemas } from './produce.js';

export function ImportDialog({ topic, onClose }: { topic: string; onClose: () => void }) {
  const { data: schemas, error } = useTopicSchemas(topic);
  const toast = useToast();
  const [running, setRunning] = useState({ id: '', isStopping: false });
  const send = useChange(
    ({ form, id }: { form: FormData; id: string }) => {
      const query = new URLSearchParams(['partitions', 'timestamps', 'plain'].map((name) => [name, String(form.has(name))]));
      const file = new Blob([form.get('file')!], { type: 'application/jsonl' });
      // The server closes the connection during such an upload, so a browser may not get its response.
      if (file.size > MAX_IMPORT_BYTES) throw new RequestError({ code: 'WRONG_REQUEST', message: IMPORT_TOO_LARGE });
      return call<{ records: number }>('POST', `/api${path('topics', topic, 'import')}?${query}`, file, id);
    },
    (_, { records }) => `Imported ${plural(records, 'record')}.`,
  );
  // The same file would begin at its first line again, and write those records twice.
  const hasEndedEarly = send.error?.code === 'IMPORT_STOPPED';
  const fileInput = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (hasEndedEarly && fileInput.current !== null) fileInput.current.value = '';
  }, [hasEndedEarly]);
  const stop = (): void => {
    setRunning({ ...running, isStopping: true });
    call('DELETE', `/api${path('imports', running.id)}`).catch((failure: RequestError) => {
      setRunning(running);
      toast(`The import into ${topic} may go on.`, 'error', failure.message);
    });
  };
  return (
    <Dialog title={`Import into ${topic}`} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          const id = newRequestId();
          setRunning({ id, isStopping: false });
          send.start({ form: new FormData(event.currentTarget), id }, onClose);
        }}
      >
        <Field label="File" hint="As Export writes it, up to 32 MiB. Keys, values and headers get the bytes that they had.">
          <input name="file" type="file" required ref={fileInput} />
        </Field>
        <label>
          <input name="partitions" type="checkbox" defaultChecked /> Keep the partitions
        </label>
        <label>
          <input name="timestamps" type="checkbox" /> Keep the timestamps. Records that are older than the retention are deleted soon.
        </label>
        {(error !== null || (schemas?.key ?? schemas?.value ?? null) !== null) && (
          <label>
            <input name="plain" type="checkbox" /> Also write records without the schema of this topic. Consumers may fail at them.
          </label>
        )}
        <FormEnd
          action="Import"
          change={send}
          isPartlyDone={hasEndedEarly}
          stop={
            <button type="button" className="button danger" onClick={stop}>
              {running.isStopping ? 'Stopping …' : 'Stop'}
            </button>
          }
          onClose={onClose}
        />
      </form>
    </Dialog>
  );
}
