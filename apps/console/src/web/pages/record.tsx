import { formatJson, type Json, JsonNumber, readJson } from '@millrace/text';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useEffect, useMemo, useRef, useState } from 'react';
import type { ApiError, Content, RecordRow, TopicDetails } from '../../api.js';
import { splitAtMatches } from '../../matches.js';
import { call, path, useChange, useSettings, type RequestError } from '../api-client.js';
import type { Decoders } from '../decoders.js';
import { bytes, count, time } from '../format.js';
import { Marked, Marks, Searched } from '../marks.js';
import { CloseButton, Dialog, Field, FormEnd } from '../parts.js';
import { useToast } from '../toasts.js';
import { ProduceDialog, useSchemaWarning } from './produce.js';

const MAX_HEX_BYTES = 16 * 1024;
/** A list shows its first members, and then more on request. */
const MEMBERS_PER_STEP = 100;

/** The text that the search has looked for in each part of a record. Empty for a part that it has not read. */
export type Wanted = Readonly<Record<'key' | 'value' | 'headers', string>>;

export function RecordPanel({
  topic,
  partition,
  offset,
  decoders,
  preview,
  wanted,
  failure,
  onClose,
}: {
  topic: Pick<TopicDetails, 'name' | 'topicId' | 'partitions'>;
  partition: number;
  offset: number;
  decoders: Decoders;
  preview: RecordRow | undefined;
  wanted: Wanted;
  /** For a dead letter. It gets no buttons that send it, because they would write another dead letter. */
  failure?: ReactNode;
  onClose: () => void;
}) {
  const address = `/api${path('topics', topic.name, 'records', partition, offset)}`;
  // Records do not change.
  const { data: record = preview, error } = useQuery<RecordRow, RequestError>({
    queryKey: [address, topic.topicId, decoders],
    queryFn: () => call<RecordRow>('GET', `${address}?${new URLSearchParams(decoders)}`),
    refetchInterval: false,
    staleTime: Infinity,
  });
  const { isReadOnly } = useSettings();
  const [dialog, setDialog] = useState<'edit' | 'copy' | null>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key === 'Escape' && dialog === null) onClose();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [dialog, onClose]);
  // The panel comes after all rows, so the keyboard is taken there, and back to the row when it closes.
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    const opener = document.activeElement;
    if (!(opener instanceof HTMLElement) || !opener.matches('.row-button')) return undefined;
    panel.current?.focus({ preventScroll: true });
    return () => {
      if (document.activeElement === document.body) opener.focus({ preventScroll: true });
    };
  }, []);
  const isMasked =
    record !== undefined && [record.key, record.value, ...record.headers.map(([, content]) => content)].some((part) => part.isMasked);
  return (
    <aside className="panel record" aria-label="Record" tabIndex={-1} ref={panel}>
      <header>
        <h2>
          Partition {partition}, offset {count(offset)}
        </h2>
        <CloseButton label="Close the record" onClick={onClose} />
      </header>
      {error !== null && (
        <p className="notice error" role="alert">
          {error.message}
        </p>
      )}
      {record !== undefined && (
        <>
          <p className="muted">
            {time(record.timestamp)}
            {!record.value.isMasked && `, ${bytes(record.value.bytes)}`}
          </p>
          <div className="actions">
            {!record.value.isMasked && (
              <a className="button" href={`${address}/value`} download>
                Download value
              </a>
            )}
            {!isReadOnly && !isMasked && failure === undefined && (
              <>
                <button type="button" className="button" onClick={() => setDialog('copy')}>
                  Send again
                </button>
                <button type="button" className="button" onClick={() => setDialog('edit')}>
                  Edit and send
                </button>
              </>
            )}
          </div>
          {failure}
          <Searched.Provider value={wanted.key}>
            <ContentSection title="Key" content={record.key} />
          </Searched.Provider>
          {failure === undefined && <HeaderSection headers={record.headers} wanted={wanted.headers} />}
          <Searched.Provider value={wanted.value}>
            {/* A topic that was deleted and created again has other bytes at this offset. */}
            <ContentSection title="Value" content={record.value} valueAddress={`${address}/value?topicId=${topic.topicId}`} />
          </Searched.Provider>
          {/* The stack trace in the headers of a dead letter would push its value off the screen. */}
          {failure !== undefined && <HeaderSection headers={record.headers} wanted={wanted.headers} />}
          {dialog === 'edit' && (
            <ProduceDialog
              topic={topic.name}
              partitions={topic.partitions}
              record={address}
              partition={partition}
              onClose={() => setDialog(null)}
            />
          )}
          {dialog === 'copy' && <CopyDialog address={address} topic={topic.name} onClose={() => setDialog(null)} />}
        </>
      )}
    </aside>
  );
}

function HeaderSection({ headers, wanted }: { headers: RecordRow['headers']; wanted: string }) {
  if (headers.length === 0) return null;
  return (
    <section>
      <header>
        <h3>Headers</h3>
      </header>
      <dl className="content">
        {headers.map(([name, content], index) => (
          <div key={index}>
            <dt className="muted" style={{ display: 'inline' }}>
              <Marks pieces={splitAtMatches(name, wanted)} />:{' '}
            </dt>
            <dd style={{ display: 'inline' }}>
              {content.format === 'binary' ? (
                `0x${content.text}`
              ) : content.format === 'null' ? (
                <span className="muted">null</span>
              ) : (
                <Marks pieces={splitAtMatches(content.text, wanted)} />
              )}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

function CopyDialog({ address, topic, onClose }: { address: string; topic: string; onClose: () => void }) {
  const [target, setTarget] = useState(topic);
  const [tried, setTried] = useState('');
  const copy = useChange(
    ({ to, isPlain }: { to: string; isPlain: boolean }) =>
      call<{ partition: number; offset: number }>('POST', `${address}/copies?plain=${isPlain}`, { topic: to }),
    ({ to }, written) => `Written to ${to}, partition ${written.partition}, offset ${written.offset}.`,
  );
  // A warning and its confirmation are for one topic.
  const warning = useSchemaWarning(target === tried ? copy : { ...copy, error: null });
  return (
    <Dialog title="Send this record again" onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          setTried(target);
          copy.start({ to: target, isPlain: warning.isAccepted }, onClose);
        }}
      >
        <Field
          label="To the topic"
          hint={`Key, value and headers stay as they are, byte for byte. ${target === topic ? 'So does the partition.' : 'The key chooses the partition.'}`}
        >
          <input value={target} onChange={(event) => setTarget(event.target.value)} required autoComplete="off" />
        </Field>
        {warning.notice}
        <FormEnd action="Send" change={warning.change} onClose={onClose} />
      </form>
    </Dialog>
  );
}

type View = 'tree' | 'text' | 'hex';

function ContentSection({ title, content, valueAddress }: { title: string; content: Content; valueAddress?: string }) {
  const toast = useToast();
  const parsed = useMemo(() => parse(content), [content]);
  const [chosen, setView] = useState<View | null>(null);
  if (content.format === 'null') {
    return (
      <section>
        <header>
          <h3>{title}</h3>
        </header>
        <p className="muted">null</p>
      </section>
    );
  }
  const views: View[] = [
    ...(parsed === undefined ? [] : (['tree'] as const)),
    ...(content.format === 'binary' ? [] : (['text'] as const)),
    // The bytes of a decoded key are not here. The decoder `hex` shows them.
    ...(!content.isMasked && (content.isVerbatim || content.format === 'binary' || valueAddress !== undefined) ? (['hex'] as const) : []),
  ];
  const view = views.find((one) => one === chosen) ?? views[0]!;
  const text = parsed === undefined ? content.text : formatJson(content.text);
  return (
    <section>
      <header>
        <h3>
          {title} {content.format !== 'text' && <span className="badge">{content.format}</span>}{' '}
          {content.schemaId !== null && <span className="badge">schema {content.schemaId}</span>}{' '}
          {content.isMasked && <span className="badge warning">masked for your role</span>}
        </h3>
        <div className="actions">
          {views.length > 1 &&
            views.map((one) => (
              <button key={one} type="button" className="button plain" aria-pressed={one === view} onClick={() => setView(one)}>
                {one}
              </button>
            ))}
          <button
            type="button"
            className="button plain"
            onClick={() => {
              // Pages without HTTPS have no clipboard, except on this machine.
              (isSecureContext ? navigator.clipboard.writeText(text) : Promise.reject(new Error('no clipboard'))).then(
                () => toast(`${title} copied.`),
                () => toast('The browser does not allow copying here.', 'error'),
              );
            }}
          >
            copy
          </button>
        </div>
      </header>
      {content.problem !== null && (
        <p className="notice">
          {content.schemaId === null ? 'The chosen decoder does not fit' : 'Shown without its schema'}: {content.problem}
        </p>
      )}
      {view === 'tree' ? (
        <div className="content tree">
          <Tree value={parsed!} depth={0} />
        </div>
      ) : view === 'hex' ? (
        <Hex content={content} {...(valueAddress !== undefined && { valueAddress })} />
      ) : (
        <pre className="content" tabIndex={0}>
          <Marked text={text} />
        </pre>
      )}
      {content.isCut && <p className="muted">This is the beginning of {bytes(content.bytes)}. Download the value to see the rest.</p>}
    </section>
  );
}

function parse({ format, text, isCut }: Content): Json | undefined {
  if (isCut || format === 'text' || format === 'binary' || format === 'null') return undefined;
  try {
    const value = readJson(text);
    return value instanceof Map || Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function Tree({ value, name, depth }: { value: Json; name?: string; depth: number }) {
  const [shown, setShown] = useState(MEMBERS_PER_STEP);
  const [isOpen, setOpen] = useState(depth < 2);
  const label =
    name === undefined ? null : (
      <span className="name">
        <Marked text={name} />:{' '}
      </span>
    );
  if (!(value instanceof Map) && !Array.isArray(value)) {
    const kind = typeof value === 'string' ? 'string' : value instanceof JsonNumber ? 'number' : 'literal';
    return (
      <div>
        {label}
        <span className={kind}>
          <Marked text={typeof value === 'string' ? JSON.stringify(value) : String(value)} />
        </span>
      </div>
    );
  }
  const members = value instanceof Map ? [...value] : Object.entries(value);
  const size = Array.isArray(value) ? `[${members.length}]` : `{${members.length}}`;
  const content = (
    <>
      {members.slice(0, shown).map(([key, member]) => (
        <Tree key={key} value={member} name={key} depth={depth + 1} />
      ))}
      {members.length > shown && (
        <button type="button" className="button plain" onClick={() => setShown(10 * shown)}>
          {count(members.length - shown)} more
        </button>
      )}
    </>
  );
  if (name === undefined) return content;
  return (
    <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        {label}
        <span className="muted">{size}</span>
      </summary>
      {isOpen && <div>{content}</div>}
    </details>
  );
}

/** Offsets, hexadecimal digits and text, as `hexdump -C` prints them. */
function Hex({ content, valueAddress }: { content: Content; valueAddress?: string }) {
  const isDecoded = !content.isVerbatim && content.format !== 'binary' && valueAddress !== undefined;
  // The text of a decoded value is not what was written.
  const { data, error } = useQuery({
    queryKey: ['bytes', valueAddress],
    queryFn: async () => {
      const response = await fetch(valueAddress!);
      if (!response.ok) throw new Error(((await response.json()) as ApiError).message);
      return new Uint8Array(await response.arrayBuffer());
    },
    enabled: isDecoded,
    refetchInterval: false,
    staleTime: Infinity,
  });
  if (error !== null) return <p className="notice error">The bytes cannot be read: {error.message}</p>;
  const all =
    content.format === 'binary'
      ? Uint8Array.from(content.text.match(/../g) ?? [], (digits) => Number.parseInt(digits, 16))
      : isDecoded
        ? (data ?? new Uint8Array())
        : new TextEncoder().encode(content.text);
  const lines: string[] = [];
  for (let at = 0; at < Math.min(all.length, MAX_HEX_BYTES); at += 16) {
    const line = [...all.subarray(at, at + 16)];
    const digits = line.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = line.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${digits.padEnd(47)}  ${text}`);
  }
  return (
    <pre className="content hex" tabIndex={0}>
      {lines.join('\n')}
      {all.length > MAX_HEX_BYTES && '\n…'}
    </pre>
  );
}
