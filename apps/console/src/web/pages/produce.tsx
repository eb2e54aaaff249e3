/** The dialog that writes a record: a new one, or an edited copy of a stored one. */
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState } from 'react';
import type { Draft, NewRecord, TopicSchema, TopicSchemas, TypedPart } from '../../api.js';
import { type EditedPart, type EditedRecord, editedRecord, newRecord } from '../../draft.js';
import { call, path, type RequestError, useChange } from '../api-client.js';
import { type Decoders, useDecoders } from '../decoders.js';
import { Dialog, Field, FormEnd } from '../parts.js';
import { HeadersEditor, PartEditor } from './part-editor.js';

interface Place {
  readonly topic: string;
  readonly partitions: number;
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
          schemaProblem={schemas.error?.message ?? null}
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
  onClose,
  schemas,
  schemaProblem,
  initial,
}: Place & { schemas: TopicSchemas; schemaProblem: string | null; initial: EditedRecord }) {
  const [record, setRecord] = useState(initial);
  const [partition, setPartition] = useState('');
  const [acceptedWarning, setAcceptedWarning] = useState('');
  const produce = useChange(
    (written: NewRecord) => call<{ partition: number; offset: number }>('POST', `/api${path('topics', topic, 'records')}`, written),
    (_, written) => `Written to partition ${written.partition}, offset ${written.offset}.`,
  );
  const lacksSchema = ({ now }: EditedPart): boolean => now !== null && now.encoding !== 'schema';
  const warning = [
    ...(schemaProblem !== null && lacksSchema(record.value) ? [`It is not known whether this topic has a schema: ${schemaProblem}`] : []),
    ...(['key', 'value'] as const).flatMap((part) =>
      schemas[part] !== null && lacksSchema(record[part])
        ? [
            `The ${part} is not written with the schema of ${schemas[part].subject}. Consumers that expect the schema will fail at this record.`,
          ]
        : [],
    ),
  ].join(' ');
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        produce.start({ ...newRecord(record), ...(partition !== '' && { partition: Number(partition) }) }, onClose);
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
      {warning !== '' && (
        <div className="notice stack" role="alert">
          <p>{warning}</p>
          <label>
            <input
              type="checkbox"
              checked={acceptedWarning === warning}
              onChange={(event) => setAcceptedWarning(event.target.checked ? warning : '')}
            />{' '}
            Send it without a schema
          </label>
        </div>
      )}
      <FormEnd action="Produce" change={produce} isDisabled={warning !== '' && acceptedWarning !== warning} onClose={onClose} />
    </form>
  );
}
