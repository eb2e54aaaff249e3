/** The fields for the key, the value and the headers of a record, each with the choice of how its text becomes bytes. */
import { formatJson } from '@millrace/text';
import { useId, useState } from 'react';
import type { Encoding, TopicSchema, TypedPart } from '../../api.js';
import type { EditedPart, EditedRecord } from '../../draft.js';
import { CloseButton } from '../parts.js';

const encodings: Readonly<Record<Exclude<Encoding, 'schema'>, string>> = {
  text: 'Text',
  escaped: 'Text with \\n and \\r',
  hex: 'Hex',
  int32: '32-bit integer',
  int64: '64-bit integer',
  double: 'Double',
  uuid: 'UUID (16 bytes)',
  msgpack: 'MessagePack',
};
const schemaTypes: Readonly<Record<string, string>> = { AVRO: 'Avro', JSON: 'JSON Schema', PROTOBUF: 'Protobuf' };

interface Edit {
  readonly part: EditedPart;
  readonly onChange: (part: EditedPart) => void;
}

export function PartEditor({ label, schema, part, onChange }: Edit & { label: 'Key' | 'Value'; schema: TopicSchema | null }) {
  const id = useId();
  const { now } = part;
  const sample = schema?.samples.find((one) => now !== null && idOf(one) === idOf(now));
  const hint = now === null ? (label === 'Value' ? 'No value: deletes the key in a compacted topic.' : '') : hintOf(now);
  const setText = (text: string): void => onChange(withText(part, text));
  const field = { id, value: now?.text ?? '', placeholder: now === null ? 'none' : 'empty', spellCheck: false, autoComplete: 'off' };
  return (
    <div className="field">
      <div className="field-head">
        <label htmlFor={id}>{label}</label>
        {sample !== undefined && sample.text !== now?.text && (
          <button type="button" className="text-button" onClick={() => setText(sample.text)}>
            Use the sample
          </button>
        )}
        {label === 'Value' && now?.encoding === 'text' && hint === 'Valid JSON' && formatJson(now.text) !== now.text && (
          <button type="button" className="text-button" onClick={() => setText(formatJson(now.text))}>
            Indent
          </button>
        )}
        <EncodingChoice label={`Format of the ${label.toLowerCase()}`} schema={schema} part={part} onChange={onChange} />
      </div>
      {label === 'Key' ? (
        <input
          {...field}
          className="mono"
          // An emptied field means no key, unless the record had one: an empty key is a key.
          onChange={({ target: { value } }) =>
            value === '' && part.original === null && now?.encoding === 'text' ? onChange({ ...part, now: null }) : setText(value)
          }
        />
      ) : (
        <textarea {...field} rows={10} onChange={(event) => setText(event.target.value)} />
      )}
      {hint !== '' && <span className="hint">{hint}</span>}
    </div>
  );
}

export function HeadersEditor({
  headers,
  onChange,
}: {
  headers: EditedRecord['headers'];
  onChange: (headers: EditedRecord['headers']) => void;
}) {
  // The rows that an edited record begins with must not take the focus.
  const [hasAdded, setAdded] = useState(false);
  return (
    <fieldset className="field">
      <legend>Headers</legend>
      {headers.map(([name, part], index) => {
        const change = (next: EditedPart): void => onChange(headers.with(index, [name, next]));
        const header = `header ${index + 1}`;
        return (
          <div key={index} className="header-row">
            <input
              className="mono"
              aria-label={`Name of ${header}`}
              placeholder="name"
              autoFocus={hasAdded}
              value={name}
              onChange={(event) => onChange(headers.with(index, [event.target.value, part]))}
            />
            <textarea
              aria-label={`Content of ${header}`}
              rows={Math.min(4, part.now?.text.split('\n').length ?? 1)}
              placeholder={part.now === null ? 'none' : 'empty'}
              value={part.now?.text ?? ''}
              onChange={(event) => change(withText(part, event.target.value))}
              spellCheck={false}
            />
            <EncodingChoice label={`Format of ${header}`} schema={null} part={part} onChange={change} />
            <CloseButton label={`Remove ${header}`} onClick={() => onChange(headers.toSpliced(index, 1))} />
          </div>
        );
      })}
      <div>
        <button
          type="button"
          className="text-button"
          onClick={() => {
            setAdded(true);
            onChange([...headers, ['', { now: { encoding: 'text', text: '' }, original: null }]]);
          }}
        >
          Add a header
        </button>
      </div>
    </fieldset>
  );
}

function EncodingChoice({ label, schema, part, onChange }: Edit & { label: string; schema: TopicSchema | null }) {
  const { now, original } = part;
  const [lastText, setLastText] = useState('');
  const choices = new Map<string, readonly [string, TypedPart]>();
  if (original?.encoding === 'schema') {
    const { base64: _bytes, ...own } = original;
    choices.set(idOf(own), [`Schema ${own.schemaId} of this record`, own]);
  }
  for (const sample of schema?.samples ?? [])
    choices.set(idOf(sample), [`${sample.messageName ?? schemaTypes[schema!.schemaType]}, version ${schema!.version}`, sample]);
  for (const [encoding, name] of Object.entries(encodings) as [Encoding, string][]) choices.set(encoding, [name, { encoding, text: '' }]);
  return (
    <select
      aria-label={label}
      value={now === null ? 'none' : idOf(now)}
      onChange={(event) => {
        const chosen = choices.get(event.target.value)?.[1];
        // What was typed stays, also through a visit to "None".
        const text = now?.text ?? lastText;
        setLastText(text);
        onChange({ original, now: chosen === undefined ? null : { ...chosen, text: text || chosen.text } });
      }}
    >
      {[...choices].map(([id, [name]]) => (
        <option key={id} value={id}>
          {name}
        </option>
      ))}
      <option value="none">None</option>
    </select>
  );
}

function idOf({ encoding, schemaId, messageName = '' }: TypedPart): string {
  return encoding === 'schema' ? `schema ${schemaId} ${messageName}` : encoding;
}

function withText({ now, original }: EditedPart, text: string): EditedPart {
  return { original, now: { ...(now ?? { encoding: 'text' }), text } };
}

function hintOf({ encoding, text }: TypedPart): string {
  const needsJson = encoding === 'schema' || encoding === 'msgpack';
  if (!needsJson && (encoding !== 'text' || !/^\s*[[{]/.test(text))) return '';
  try {
    formatJson(text, 0);
    return encoding === 'schema' ? 'It is checked against the schema when it is sent.' : 'Valid JSON';
  } catch (error) {
    return `Not valid JSON: ${(error as Error).message}`;
  }
}
