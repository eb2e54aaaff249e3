import { formatJson } from '@millrace/text';
import { useQuery } from '@tanstack/react-query';
import { useDeferredValue, useState } from 'react';
import { useLocation } from 'wouter';
import type { Compatibility, SubjectDetails } from '../../api.js';
import { call, path, useChange, usePaused, type RequestError } from '../api-client.js';
import { Dialog, Field, FormEnd } from '../parts.js';

const examples = {
  AVRO: '{\n  "type": "record",\n  "name": "Order",\n  "fields": [\n    { "name": "id", "type": "string" }\n  ]\n}',
  JSON: '{\n  "type": "object",\n  "properties": {\n    "id": { "type": "string" }\n  }\n}',
  PROTOBUF: 'syntax = "proto3";\n\nmessage Order {\n  string id = 1;\n}\n',
} as const;
type SchemaType = keyof typeof examples;

/** Registers a schema, and checks while typing whether it is compatible with the registered ones. */
export function SchemaDialog({ latest, onClose }: { latest?: SubjectDetails; onClose: () => void }) {
  const [, navigate] = useLocation();
  const last = latest?.versions.at(-1);
  const [subject, setSubject] = useState(latest?.subject ?? '');
  const [schemaType, setSchemaType] = useState<SchemaType>((last?.schemaType as SchemaType | undefined) ?? 'AVRO');
  const [schema, setSchema] = useState(last === undefined ? examples.AVRO : prettySchema(last.schema));
  const checked = usePaused(useDeferredValue(schema));
  const references = last?.references ?? [];
  const body = { schema: checked, schemaType, references };
  const check = useQuery<Compatibility, RequestError>({
    queryKey: ['compatibility', subject, body],
    queryFn: () => call<Compatibility>('POST', `/api${path('subjects', subject, 'compatibility')}`, body),
    enabled: latest !== undefined && checked.trim() !== '',
    refetchInterval: false,
    staleTime: Infinity,
  });
  const register = useChange(
    () =>
      call<{ id: number }>('POST', `/api${path('subjects', subject)}${latest === undefined ? '' : '/versions'}`, {
        schema,
        schemaType,
        references,
      }),
    (_, { id }) => `${subject} has the schema with ID ${id}.`,
  );
  return (
    <Dialog title={latest === undefined ? 'Register a schema' : `New version of ${subject}`} isWide onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          register.start(undefined, () => {
            onClose();
            navigate(path('schemas', subject));
          });
        }}
      >
        {latest === undefined && (
          <div className="fields">
            <Field label="Subject" hint="Serializers look for the topic's name with -key or -value.">
              <input required value={subject} placeholder="orders-value" onChange={(event) => setSubject(event.target.value)} />
            </Field>
            <Field label="Type">
              <select
                value={schemaType}
                onChange={(event) => {
                  const next = event.target.value as SchemaType;
                  if (schema === examples[schemaType]) setSchema(examples[next]);
                  setSchemaType(next);
                }}
              >
                <option value="AVRO">Avro</option>
                <option value="JSON">JSON Schema</option>
                <option value="PROTOBUF">Protobuf</option>
              </select>
            </Field>
          </div>
        )}
        <Field label="Schema">
          <textarea rows={14} value={schema} spellCheck={false} onChange={(event) => setSchema(event.target.value)} />
        </Field>
        {check.error !== null && (
          <p className="notice error" role="status">
            {check.error.message}
          </p>
        )}
        {check.error === null && check.data !== undefined && (
          <div className={check.data.isCompatible ? 'notice good' : 'notice'} role="status">
            {check.data.isCompatible ? (
              `Compatible with ${latest?.compatibility.endsWith('_TRANSITIVE') === true ? 'all versions' : `version ${last?.version}`} (${latest?.compatibility}).`
            ) : check.data.isInvalid === true ? (
              `Not a valid schema: ${check.data.messages[0]}`
            ) : (
              <div>
                Not compatible{check.data.version !== null && ` with version ${check.data.version}`} ({latest?.compatibility}):
                <ul>
                  {check.data.messages.slice(0, 5).map((message) => (
                    <li key={message}>{message}</li>
                  ))}
                </ul>
              </div>
            )}
          </div>
        )}
        <FormEnd action="Register" change={register} onClose={onClose} />
      </form>
    </Dialog>
  );
}

export function prettySchema(schema: string): string {
  try {
    return formatJson(schema);
  } catch {
    return schema;
  }
}
