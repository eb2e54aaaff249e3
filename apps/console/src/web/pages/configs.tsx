/** The settings of a topic or a broker: where each value comes from, what it means, and how to change it. */
import { shortDurationMs } from '@millrace/text/time-units';
import { useState } from 'react';
import type { ConfigRequest, ConfigRow } from '../../api.js';
import { alterConfig, alterTopic } from '../../commands.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import { useLossCheck } from '../data-loss.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { configMeaning, plural } from '../format.js';
import { Marked, WithCode } from '../marks.js';
import { Dialog, Field, FormEnd, Name, SameInShell } from '../parts.js';

type Owner = { readonly topic: string } | { readonly broker: number };

/** Kafka's names of the places, for people. */
function placeOf(source: string, owner: Owner): string {
  const names: Readonly<Record<string, string>> = {
    DYNAMIC_TOPIC_CONFIG: 'this topic',
    DYNAMIC_BROKER_CONFIG: 'topic' in owner ? 'the broker' : 'this broker',
    DYNAMIC_DEFAULT_BROKER_CONFIG: 'all brokers',
    STATIC_BROKER_CONFIG: 'server.properties',
    DEFAULT_CONFIG: 'default',
  };
  return names[source] ?? source.toLowerCase().replaceAll('_', ' ');
}

/** The settings of a topic that people change most often. */
const usualSettings = [
  'retention.ms',
  'retention.bytes',
  'cleanup.policy',
  'min.insync.replicas',
  'max.message.bytes',
  'compression.type',
  'segment.ms',
  'segment.bytes',
];

/** Changed settings come first, then the usual ones. */
function sorted(configs: readonly ConfigRow[], owner: Owner): ConfigRow[] {
  const usual = 'topic' in owner ? usualSettings : [];
  const rank = ({ name }: ConfigRow): number => (usual.includes(name) ? usual.indexOf(name) : usual.length);
  return configs.toSorted((left, right) => Number(left.isDefault) - Number(right.isDefault) || rank(left) - rank(right));
}

export function ConfigTable({ owner, configs }: { owner: Owner; configs: readonly ConfigRow[] }) {
  const { isReadOnly, isAdmin } = useSettings();
  const [opened, setOpened] = useState<ConfigRow | null>(null);
  const mayChange = 'topic' in owner ? !isReadOnly : isAdmin;
  const rows = sorted(configs, owner);
  const editColumn: Column<ConfigRow> = {
    title: '',
    width: '44px',
    isNumber: true,
    show: (config) =>
      !config.isReadOnly && (
        <button type="button" className="text-button" aria-label={`Edit ${config.name}`} onClick={() => setOpened(config)}>
          Edit
        </button>
      ),
  };
  const columns: readonly Column<ConfigRow>[] = [
    {
      title: 'Name',
      width: 'minmax(150px, 3fr)',
      isName: true,
      by: ({ name }) => name,
      show: (config) => (
        <button type="button" className="row-button mono" title={config.name} onClick={() => setOpened(config)}>
          <Name text={config.name} />
        </button>
      ),
    },
    {
      title: 'Value',
      width: 'minmax(90px, 2fr)',
      show: ({ name, value, isSensitive }) => (
        <>
          <span className="mono" title={value ?? undefined}>
            <Marked text={shownValue(value, isSensitive)} />
          </span>{' '}
          <span className="muted">{configMeaning(name, value)}</span>
        </>
      ),
    },
    {
      title: 'Set by',
      width: '126px',
      isSecondary: true,
      by: ({ source }) => placeOf(source, owner),
      show: ({ isDefault, source }) => <span className={isDefault ? 'muted' : 'badge good'}>{placeOf(source, owner)}</span>,
    },
    ...(mayChange ? [editColumn] : []),
  ];
  return (
    <>
      <FilteredTable
        label="Settings"
        noun="setting"
        filterBy="name or value"
        rows={rows}
        textOf={({ name, value }) => `${name}=${value ?? ''}`}
        columns={columns}
        keyOf={({ name }) => name}
        summary={(shown) => `, ${shown.filter(({ isDefault }) => !isDefault).length} set here`}
        empty="There are no settings."
      />
      {opened !== null && (
        <ConfigDialog owner={owner} config={opened} mayChange={mayChange && !opened.isReadOnly} onClose={() => setOpened(null)} />
      )}
    </>
  );
}

function shownValue(value: string | null, isSensitive: boolean): string {
  return isSensitive ? '(secret)' : value === null || value === '' ? '–' : value;
}

function durationHint(name: string, value: string): string {
  // Somebody who types 7 may mean days.
  const meaning = configMeaning(name, value) || (/^\d+$/.test(value) ? plural(Number(value), 'millisecond') : '');
  return `${meaning === '' ? '' : `This is ${meaning}. `}Enter milliseconds, or a duration such as 12h or 7d.`;
}

function ConfigDialog({ owner, config, mayChange, onClose }: { owner: Owner; config: ConfigRow; mayChange: boolean; onClose: () => void }) {
  const { name, type, synonyms } = config;
  const [value, setValue] = useState(config.value ?? '');
  const [isForAll, setForAll] = useState(false);
  const [isRemoving, setRemoving] = useState(false);
  const address = 'topic' in owner ? path('topics', owner.topic, 'configs') : path('brokers', owner.broker, 'configs');
  const change = useChange(
    (request: ConfigRequest) => call('PATCH', `/api${address}`, request),
    (request) =>
      request.value === null ? `${name} is reset to its default.` : `${name} is ${config.isSensitive ? 'changed' : request.value}.`,
  );
  const dynamic = 'topic' in owner ? 'DYNAMIC_TOPIC_CONFIG' : isForAll ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
  const isSetHere = synonyms.some(({ source }) => source === dynamic);
  const isDuration = name.endsWith('.ms') && !config.isSensitive;
  const newValue = isDuration ? String(shortDurationMs(value) ?? value) : value;
  const request: ConfigRequest = { name, value: isRemoving && isSetHere ? null : newValue, ...(isForAll && { isForAll }) };
  // Brokers accept an empty policy, and then ignore the retention.
  const lacksPolicy = name.endsWith('cleanup.policy') && request.value?.trim() === '';
  const check = useLossCheck({ ...request, ...('topic' in owner ? { topics: [owner.topic] } : owner) }, change);
  return (
    <Dialog title={name} isWide onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          check.submit(() => change.start(request, onClose));
        }}
      >
        {config.documentation !== null && (
          <p className="muted">
            <WithCode text={plainText(config.documentation)} />
          </p>
        )}
        {synonyms.length > 0 && (
          <div>
            <h3>Where it is set</h3>
            <ol className="sources">
              {synonyms.map((synonym, index) => (
                <li key={`${synonym.source} ${synonym.name}`} className={index === 0 ? undefined : 'muted'}>
                  <span className="mono">
                    {synonym.name}={shownValue(synonym.value, config.isSensitive)}
                  </span>{' '}
                  <span className={index === 0 ? 'badge good' : 'badge'}>{placeOf(synonym.source, owner)}</span>
                </li>
              ))}
            </ol>
          </div>
        )}
        {mayChange ? (
          <>
            <div className="fields">
              <Field
                label="Value"
                hint={request.value === null ? undefined : isDuration ? durationHint(name, newValue) : configMeaning(name, value)}
              >
                {type === 'BOOLEAN' ? (
                  <select value={value} disabled={isRemoving && isSetHere} onChange={(event) => setValue(event.target.value)}>
                    <option>true</option>
                    <option>false</option>
                  </select>
                ) : config.value?.includes('\n') === true ? (
                  <textarea rows={4} value={value} disabled={isRemoving && isSetHere} onChange={(event) => setValue(event.target.value)} />
                ) : (
                  <input
                    className="mono"
                    // The field of a secret begins empty, which must not replace the secret.
                    required={config.isSensitive}
                    type={config.isSensitive ? 'password' : 'text'}
                    autoComplete="off"
                    value={value}
                    disabled={isRemoving && isSetHere}
                    onChange={(event) => setValue(event.target.value)}
                  />
                )}
              </Field>
              {'broker' in owner && (
                <Field label="For">
                  <select value={String(isForAll)} onChange={(event) => setForAll(event.target.value === 'true')}>
                    <option value="false">broker {owner.broker}</option>
                    <option value="true">all brokers without a value of their own</option>
                  </select>
                </Field>
              )}
            </div>
            {isSetHere && (
              <label>
                <input type="checkbox" checked={isRemoving} onChange={(event) => setRemoving(event.target.checked)} /> Reset to default
                {'topic' in owner && <DefaultValue topic={owner.topic} name={name} />}
              </label>
            )}
            {!config.isSensitive &&
              ('topic' in owner ? (
                <SameInShell command={alterTopic(owner.topic, request)} tool="Millrace's command line" />
              ) : (
                <SameInShell command={alterConfig(owner, request)} />
              ))}
            {lacksPolicy && <p className="notice">Enter delete, compact or both. To keep all records, set the retention to -1.</p>}
            {check.notice}
            <FormEnd
              action={request.value === null ? 'Reset' : 'Save'}
              change={check.change}
              isDangerous={Boolean(check.notice)}
              isDisabled={
                lacksPolicy ||
                (value === '' && config.value === null) ||
                (isDuration && request.value !== null && !/^\s*-?\d+\s*$/.test(newValue))
              }
              onClose={onClose}
            />
          </>
        ) : (
          <>
            {config.isReadOnly && <p className="muted">Only server.properties can change it, and a restart.</p>}
            <div className="buttons">
              <button type="button" className="button" onClick={onClose}>
                Close
              </button>
            </div>
          </>
        )}
      </form>
    </Dialog>
  );
}

function DefaultValue({ topic, name }: { topic: string; name: string }) {
  const value = useApi<{ value: string | null }>(`/api${path('topics', topic, 'configs', name, 'default')}`).data?.value ?? '';
  return value !== '' && `: ${configMeaning(name, value) || value}`;
}

/** Brokers describe settings in HTML. */
function plainText(html: string): string {
  return new DOMParser()
    .parseFromString(html.replaceAll(/<(br|p|li|ul)\b[^>]*>/g, ' $&'), 'text/html')
    .body.textContent.replaceAll(/\s+/g, ' ')
    .trim();
}
