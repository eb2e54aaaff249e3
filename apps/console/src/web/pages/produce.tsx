/** The dialog that writes a record: a new one, or an edited copy of a stored one. */
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { type Draft, type NewRecord, OTHER_SCHEMA, type TopicSchema, type TopicSchemas, type TypedPart } from '../../api.js';
import { type EditedRecord, editedRecord, newRecord } from '../../draft.js';
import { call, type Change, path, type RequestError, useChange } from '../api-client.js';
import { type Decoders, useDecoders } from '../decoders.js';
import { Dialog, Field, FormEnd } from '../parts.js';
import { HeadersEditor, PartEditor } from './part-editor.js';

interface Place {
  readonly topic: string;
  readonly partitions: number;
  /** That of the record which is edited. */
  readonly partition?: number;
  readonly onClose: () => void;
}

/** A form must not change while somebody types, and must not begin with an old schema. */
const once = { refetchInterval: false, staleTime: Infinity, gcTime: 0 } as const;

/** Each `user` has its own reading, so a dialog gets the schema of the moment when it opens. */
export function useTopicSchemas(topic: string, user: 'page' | 'dialog' = 'dialog'): UseQueryResult<TopicSchemas, RequestError> {
  const address = `/api${path('topics', topic, 'schemas')}`;
  return useQuery({ queryKey: [address, user], queryFn: () => call<TopicSchemas>('GET', address), ...once });
}

/** `record` is the address of a record to begin with, such as one that failed. */
export function ProduceDialog({ record, ...place }: Place & { record?: string }) {
  const [decoders] = useDecoders(place.topic);
  const schemas = useTopicSchemas(place.topic);
  const address = `${record}/draft?${new URLSearchParams(decoders)}`;
  const draft = useQuery<Draft, RequestError>({
    queryKey: [address],
    queryFn: () => call('GET', address),
    enabled: record !== undefined,
    ...once,
  });
  return (
    <Dialog title={`Produce to ${place.topic}`} isWide onClose={place.onClose}>
      {draft.error !== null ? (
        <p className="notice error" role="alert">
          {draft.error.message}
        </p>
      ) : !schemas.isFetched || (record !== undefined && draft.data === undefined) ? (
        <p className="muted">Loading …</p>
      ) : (
        <ProduceForm
          {...place}
          schemas={schemas.data ?? { key: null, value: null }}
          initial={draft.data === undefined ? blankRecord(schemas.data, decoders) : editedRecord(draft.data)}
        />
      )}
    </Dialog>
  );
}

function blankRecord(schemas: TopicSchemas | undefined, { keyAs, valueAs }: Decoders): EditedRecord {
  const blank = (schema: TopicSchema | null | undefined, decoder: string): TypedPart =>
    schema?.samples[0] ?? {
      encoding: (['int32', 'int64', 'double', 'uuid', 'hex', 'msgpack'] as const).find((one) => one === decoder) ?? 'text',
      text: '',
    };
  const key = blank(schemas?.key, keyAs);
  return {
    key: { now: key.encoding === 'text' ? null : key, original: null },
    value: { now: blank(schemas?.value, valueAs), original: null },
    headers: [],
  };
}

function ProduceForm({
  topic,
  partitions,
  partition: original,
  onClose,
  schemas,
  initial,
}: Place & { schemas: TopicSchemas; initial: EditedRecord }) {
  const [record, setRecord] = useState(initial);
  const [chosen, setPartition] = useState<string | null>(null);
  // The producer of the record may have chosen its partition. In another one, compaction would keep both values of the key.
  const hasSameKey = JSON.stringify(newRecord(record).key) === JSON.stringify(newRecord(initial).key);
  const partition = chosen ?? (hasSameKey ? String(original ?? '') : '');
  const produce = useChange(
    ({ written, isPlain }: { written: NewRecord; isPlain: boolean }) =>
      call<{ partition: number; offset: number }>('POST', `/api${path('topics', topic, 'records')}?plain=${isPlain}`, written),
    (_, written) => `Written to partition ${written.partition}, offset ${written.offset}.`,
  );
  const expected = (['key', 'value'] as const).flatMap((part) =>
    schemas[part] !== null && (record[part].now?.encoding ?? 'schema') !== 'schema'
      ? `The ${part} is not written with the schema of ${schemas[part].subject}. Consumers that expect the schema will fail at this record.`
      : [],
  );
  const warning = useSchemaWarning(produce, expected.join(' '));
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        const written = { ...newRecord(record), ...(partition !== '' && { partition: Number(partition) }) };
        produce.start({ written, isPlain: warning.isAccepted }, onClose);
      }}
    >
      <PartEditor label="Key" part={record.key} schema={schemas.key} onChange={(key) => setRecord({ ...record, key })} />
      <PartEditor label="Value" part={record.value} schema={schemas.value} onChange={(value) => setRecord({ ...record, value })} />
      <HeadersEditor headers={record.headers} onChange={(headers) => setRecord({ ...record, headers })} />
      <Field label="Partition">
        <select value={partition} onChange={(event) => setPartition(event.target.value)}>
          <option value="">chosen by the key</option>
          {Array.from({ length: partitions }, (_, number) => (
            <option key={number}>{number}</option>
          ))}
        </select>
      </Field>
      {warning.notice}
      <FormEnd action="Produce" change={warning.change} isDisabled={expected.length > 0 && !warning.isAccepted} onClose={onClose} />
    </form>
  );
}

/** Shows the server's refusal of a record without the topic's schema, or else `expected`, with a box to send the record all the same. */
export function useSchemaWarning<Input>(
  change: Change<Input>,
  expected: string = '',
): { notice: ReactNode; isAccepted: boolean; change: Change<Input> } {
  const [accepted, setAccepted] = useState('');
  const refusal = change.error?.code === OTHER_SCHEMA ? change.error.message : '';
  const text = expected || refusal;
  const isAccepted = text !== '' && accepted === text;
  const notice = text !== '' && (
    <div className="notice stack" role="alert">
      <p>{text}</p>
      <label>
        <input type="checkbox" checked={isAccepted} onChange={(event) => setAccepted(event.target.checked ? text : '')} /> Send it without
        the schema of the topic
      </label>
    </div>
  );
  return { notice, isAccepted, change: refusal === '' ? change : { ...change, error: null } };
}
