import { useContext, useEffect, useState } from 'react';
import type { Content, RecordEvents, RecordRow, TopicDetails } from '../../api.js';
import { searchPattern, withoutEscapes } from '../../matches.js';
import { byOffset, byTime, newestFirst } from '../../record-order.js';
import { closeRecord, openRecord, useAddressState } from '../address.js';
import { path, useChangeCount } from '../api-client.js';
import { DataTable, type Column } from '../data-table.js';
import { DecoderChoice, useDecoders } from '../decoders.js';
import { ExportLink } from '../export-link.js';
import { bytes, count, localTime, plural, time } from '../format.js';
import { Marked, Searched } from '../marks.js';
import { useStatus } from '../outage.js';
import { rowKey, useRecordStream } from '../record-stream.js';
import { RecordPanel, type Wanted } from './record.js';

const LIMIT = 200;
const MORE = 5_000;
/** A match that begins later than this may be beyond the end of its cell. */
const VISIBLE_CHARACTERS = 40;

/** Records of other days have a date in front of their time. Beside an open record there is room for less. */
function columnsFor(rows: readonly RecordRow[], isNarrow: boolean, wanted: Wanted): readonly Column<RecordRow>[] {
  const hasDates = rows.some(({ timestamp }) => time(timestamp).length > 12);
  // Counts with windowed keys have long keys and short values.
  const hasLongKeys = rows.slice(0, 20).some(({ key, value }) => value.format !== 'null' && key.text.length > value.text.length);
  const keyShare = hasLongKeys ? 3.5 : 1.2;
  const all: readonly Column<RecordRow>[] = [
    {
      title: 'Time',
      width: hasDates ? '184px' : '104px',
      isCut: true,
      // The click goes on to the row. The button is there for the keyboard.
      show: (row) => (
        <button type="button" className="row-button" title={`Open partition ${row.partition}, offset ${row.offset}`}>
          {time(row.timestamp)}
        </button>
      ),
    },
    { title: 'Partition', width: '62px', isExtra: true, isNumber: true, show: ({ partition }) => partition },
    { title: 'Offset', width: '92px', isNumber: true, isSecondary: true, show: ({ offset }) => count(offset) },
    {
      title: 'Key',
      width: `minmax(50px, ${keyShare}fr)`,
      isCut: true,
      show: ({ key }) => (
        <Searched.Provider value={wanted.key}>
          <Preview content={key} />
        </Searched.Provider>
      ),
    },
    {
      title: 'Value',
      width: `minmax(50px, ${5 - keyShare}fr)`,
      isCut: true,
      show: ({ value }) => (
        <Searched.Provider value={wanted.value}>
          <Preview content={value} />
        </Searched.Provider>
      ),
    },
  ];
  return isNarrow ? all.filter(({ isSecondary, isExtra }) => isSecondary !== true && isExtra !== true) : all;
}

const filters = {
  text: { name: 'Contains', hint: 'Text in key, value or headers' },
  key: { name: 'Key', hint: 'Text in the key' },
  header: { name: 'Header', hint: 'name, value or name=value' },
  expression: { name: 'Expression', hint: 'value.total > 100 && key.startsWith("eu-")' },
} as const;
type FilterKind = keyof typeof filters;

/** A match far into a long text moves to the start of the cell. */
function excerpt(text: string, wanted: string): string {
  const at = wanted === '' ? 0 : text.search(searchPattern(wanted));
  return at <= VISIBLE_CHARACTERS ? text.slice(0, 400) : `…${text.slice(at - VISIBLE_CHARACTERS / 2, at + 400)}`;
}

export function Preview({ content }: { content: Content }) {
  const wanted = useContext(Searched);
  if (content.format === 'null') return <span className="muted">null</span>;
  if (content.bytes === 0) return <span className="muted">empty</span>;
  const isBinary = content.format === 'binary';
  return (
    <>
      {content.problem !== null && (
        <>
          <span className="badge warning" title={content.problem}>
            not decoded
          </span>{' '}
        </>
      )}
      {isBinary && content.problem === null && (
        <>
          <span className="badge">{bytes(content.bytes)} binary</span>{' '}
        </>
      )}
      <span className={isBinary ? 'mono muted' : 'mono'}>
        {isBinary ? (
          `0x${content.text.slice(0, 80)}`
        ) : (
          <Marked
            text={excerpt(
              wanted !== '' && content.format === 'json' && !searchPattern(wanted).test(content.text)
                ? withoutEscapes(content.text)
                : content.text,
              wanted,
            )}
          />
        )}
      </span>
    </>
  );
}

/** Records without a field are usual, so they count only if nothing matches: then the name may be wrong. */
function MisfitNotice({ progress: { misfits, scanned, matched } }: { progress: RecordEvents['progress'] }) {
  if (misfits === undefined) return null;
  const { missing, mistyped } = misfits;
  if (mistyped.count === 0 && (missing.count === 0 || matched > 0)) return null;
  const total = plural(scanned, 'record');
  return (
    <p className="notice" role="alert">
      {mistyped.count > 0
        ? `The expression does not fit ${count(mistyped.count)} of ${total}: ${mistyped.first}. double(), string() and timestamp() convert a value.`
        : `${count(missing.count)} of ${total} lack a field of the expression: ${missing.first}.`}
    </p>
  );
}

/** The records of a topic. Everything that was chosen is in the address, so that a link shows the same search. */
export function Records({ topic }: { topic: TopicDetails }) {
  const [address, setAddress] = useAddressState();
  const { from = 'newest', at = '', partition = '', live = '', limit = String(LIMIT), record = '' } = address;
  const kind = (Object.keys(filters) as FilterKind[]).find((one) => address[one] !== undefined) ?? 'text';
  const [chosenKind, setChosenKind] = useState<FilterKind>(kind);
  const filter = address[kind] ?? '';
  const wantedIn = (part: FilterKind): string => (kind === 'text' || kind === part ? filter : '');
  const wanted: Wanted = { key: wantedIn('key'), value: wantedIn('text'), headers: wantedIn('header') };
  const [draft, setDraft] = useState(filter);
  // A link or the browser's history can change the address while this page stays.
  const [applied, setApplied] = useState({ kind, filter });
  if (applied.kind !== kind || applied.filter !== filter) {
    setApplied({ kind, filter });
    setDraft(filter);
    if (filter !== '') setChosenKind(kind);
  }
  const [decoders, chooseDecoder] = useDecoders(topic.name);
  const [keyAs = '', valueAs = ''] = [decoders.keyAs, decoders.valueAs].map((decoder) => (decoder === 'auto' ? '' : decoder));
  // A remembered decoder goes into the address too, or a link would show another result to somebody else.
  useEffect(() => {
    if (keyAs !== (address['keyAs'] ?? '') || valueAs !== (address['valueAs'] ?? '')) setAddress({ keyAs, valueAs });
  });
  const isLive = live === 'true' && from === 'newest';
  const needsPlace = (from === 'offset' || from === 'time') && at === '';
  const query = new URLSearchParams({
    from: needsPlace ? 'newest' : from,
    limit,
    ...decoders,
    ...(at !== '' && { at }),
    ...(partition !== '' && { partition }),
    ...(isLive && { live: 'true' }),
    ...(filter !== '' && { [kind]: filter }),
  });
  const isNewestFirst = from === 'newest' || needsPlace;
  const order = isNewestFirst ? newestFirst : partition !== '' || topic.partitions === 1 ? byOffset : byTime;
  const { down } = useStatus();
  const cutOff = topic.partitionRows.filter(({ leader }) => down.some(({ nodeId }) => nodeId === leader)).length;
  // A topic that was deleted and created again has other records. So has one that gets partitions, or whose leaders fail or come back.
  const version = `topicId=${topic.topicId}&partitions=${topic.partitions}&missing=${cutOff + topic.withoutLeader}`;
  const changes = useChangeCount();
  const [searches, setSearches] = useState(0);
  // A live list gets new records by itself. Another one is read again at each Search, after this user has written some, and for a topic's first ones.
  const written = isLive ? '' : `&searches=${searches}&changes=${changes}&empty=${topic.records === 0}`;
  const stream = useRecordStream(`/api${path('topics', topic.name, 'records')}?${query}&${version}${written}`, order);
  const { scanned, matched, skipped, waiting, undecoded } = stream.progress;
  const isReading = stream.end === null && stream.failure === null;
  const apply = (nextKind: FilterKind, text: string): void =>
    setAddress({ text: null, key: null, header: null, expression: null, [nextKind]: text.trim() });
  const open = stream.rows.find((row) => rowKey(row) === record);
  const [openPartition, openOffset] = record.split('-').map(Number);
  return (
    <>
      <form
        className="toolbar record-search"
        role="search"
        onSubmit={(event) => {
          event.preventDefault();
          apply(chosenKind, draft);
          setSearches(searches + 1);
        }}
      >
        <select
          aria-label="Where to begin"
          value={from}
          onChange={(event) => setAddress({ from: event.target.value === 'newest' ? null : event.target.value, at: null, live: null })}
        >
          <option value="newest">Newest first</option>
          <option value="oldest">From the beginning</option>
          <option value="offset">From offset</option>
          <option value="time">From time</option>
        </select>
        {from === 'offset' && (
          <input
            type="number"
            aria-label="Offset"
            min={0}
            placeholder="Offset"
            defaultValue={at}
            style={{ width: 120 }}
            onChange={(event) => setAddress({ at: event.target.value })}
          />
        )}
        {from === 'time' && (
          <input
            type="datetime-local"
            aria-label="Time"
            step={1}
            defaultValue={at === '' ? '' : localTime(Number(at))}
            // While its digits are typed, a year is before 1970.
            onChange={({ target: { value } }) => setAddress({ at: value === '' ? null : String(Math.max(0, new Date(value).getTime())) })}
          />
        )}
        <select aria-label="Partition" value={partition} onChange={(event) => setAddress({ partition: event.target.value })}>
          <option value="">All partitions</option>
          {topic.partitionRows.map((row) => (
            <option key={row.partition} value={row.partition}>
              Partition {row.partition}
            </option>
          ))}
        </select>
        <DecoderChoice part="Key" decoder={decoders.keyAs} onChange={(decoder) => chooseDecoder('keyAs', decoder)} />
        <DecoderChoice part="Value" decoder={decoders.valueAs} onChange={(decoder) => chooseDecoder('valueAs', decoder)} />
        <div className="break" />
        <div className="joined">
          <select
            aria-label="What to search"
            value={chosenKind}
            onChange={(event) => {
              const next = event.target.value as FilterKind;
              setChosenKind(next);
              if (filter !== '') apply(next, draft);
            }}
          >
            {Object.entries(filters).map(([name, { name: text }]) => (
              <option key={name} value={name}>
                {text}
              </option>
            ))}
          </select>
          <input
            type="search"
            className={chosenKind === 'expression' ? 'mono' : undefined}
            aria-label="Filter records"
            placeholder={filters[chosenKind].hint}
            value={draft}
            onChange={(event) => {
              setDraft(event.target.value);
              // The cross in the field empties it.
              if (event.target.value === '') apply(chosenKind, '');
            }}
            // Otherwise Export, Live or a copied link would leave out a filter that the field shows.
            onBlur={() => draft.trim() !== filter && apply(chosenKind, draft)}
            spellCheck={false}
          />
        </div>
        <button type="submit" className="button">
          Search
        </button>
        <button
          type="button"
          className="button"
          aria-pressed={isLive}
          disabled={from !== 'newest'}
          onClick={() => setAddress({ live: isLive ? null : 'true' })}
        >
          {isLive && <span className="dot" />} Live
        </button>
        <ExportLink topic={topic.name} query={query} />
      </form>
      {topic.withoutLeader > 0 && (
        <p className="notice">The records of {plural(topic.withoutLeader, 'partition')} without a leader are missing here.</p>
      )}
      {cutOff > 0 && <p className="notice">The records of {plural(cutOff, 'partition')} whose leader does not respond are missing here.</p>}
      {stream.failure !== null && (
        <p className="notice error" role="alert">
          <span style={{ whiteSpace: 'pre-wrap' }} className={stream.failure.code === 'WRONG_FILTER' ? 'mono' : undefined}>
            {stream.failure.message}
          </span>
        </p>
      )}
      {undecoded.count > 0 && (
        <p className="notice" role="alert">
          {plural(undecoded.count, 'record')} could not be decoded{filter !== '' && ', so matches can be missing'}: {undecoded.first}
        </p>
      )}
      {waiting > 0 && (
        <p className="notice" role="note">
          {isLive ? 'A transaction is open.' : 'A transaction was open when this list was read.'} Up to {plural(waiting, 'record')} can be
          listed or exported only after it has ended.
        </p>
      )}
      <MisfitNotice progress={stream.progress} />
      {stream.end?.isExact === false && (
        <p className="notice" role="note">
          The timestamps of this topic are out of order. This list is sorted from the {plural(scanned, 'record')} that were read at the{' '}
          {isNewestFirst ? 'end' : 'chosen start'} of each partition, and {isNewestFirst ? 'newer' : 'earlier'} ones can be elsewhere.
          Export has all records.
        </p>
      )}
      <div className={record === '' ? 'records' : 'records open'}>
        <div>
          <DataTable
            label="Records"
            rows={stream.rows}
            columns={columnsFor(stream.rows, record !== '', wanted)}
            keyOf={rowKey}
            onOpen={(row) => openRecord(rowKey(row))}
            isOpen={(row) => rowKey(row) === record}
            empty={
              stream.failure !== null || cutOff + topic.withoutLeader === topic.partitions
                ? 'No records were read.'
                : isReading
                  ? 'Reading …'
                  : filter !== '' && scanned > 0
                    ? `None of ${plural(scanned, 'record')} matches.`
                    : isLive
                      ? 'Waiting for new records …'
                      : topic.records === 0
                        ? 'This topic has no records.'
                        : 'There are no records from here on.'
            }
          />
          <p className="muted" role="status" style={{ padding: '8px 14px' }}>
            {filter !== '' &&
              stream.failure === null &&
              `${plural(matched, 'match', 'matches')} in ${plural(scanned, 'record')}${isReading || isLive ? ' so far' : ''}. `}
            {filter === '' && !isLive && matched > 0 && `${plural(matched, 'record')}${isReading ? ' so far' : ''}. `}
            {filter !== '' && stream.end?.isAtLimit === true && 'The list is full, so more records can match. Export has all. '}
            {order === byTime && stream.end?.isAtLimit === true && 'Each partition was read up to the time of the last row. '}
            {skipped > 0 && `${count(skipped)} were left out, because they came too fast. `}
            {stream.end?.isAtLimit === true && Number(limit) < MORE && (
              <button type="button" className="button plain" onClick={() => setAddress({ limit: String(MORE) })}>
                Show up to {count(MORE)}
              </button>
            )}
          </p>
        </div>
        {record !== '' && openPartition !== undefined && openOffset !== undefined && (
          <RecordPanel
            key={record}
            topic={topic}
            partition={openPartition}
            offset={openOffset}
            decoders={decoders}
            preview={open}
            wanted={wanted}
            onClose={closeRecord}
          />
        )}
      </div>
    </>
  );
}
