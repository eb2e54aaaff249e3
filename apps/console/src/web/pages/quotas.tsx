import { useState } from 'react';
import type { QuotaRequest, QuotaRow } from '../../api.js';
import { alterQuotas } from '../../commands.js';
import { call, useApi, useChange, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { bytes } from '../format.js';
import { Icon } from '../icons.js';
import { Confirm, Dialog, Field, FormEnd, Loaded, SameInShell } from '../parts.js';

type Entity = QuotaRow['entity'];
type EntityType = keyof Entity;

const names: Readonly<Record<EntityType, string>> = { user: 'user', 'client-id': 'client ID', ip: 'address' };
const ofClients = {
  producer_byte_rate: { title: 'Produce', unit: 'bytes/s', show: (value: number) => `${bytes(value)}/s` },
  consumer_byte_rate: { title: 'Consume', unit: 'bytes/s', show: (value: number) => `${bytes(value)}/s` },
  request_percentage: { title: 'Request time', unit: '%', show: (value: number) => `${value} %` },
  controller_mutation_rate: { title: 'Partition changes', unit: 'a second', show: (value: number) => `${value}/s` },
} as const;
const ofAddresses = {
  connection_creation_rate: { title: 'New connections', unit: 'a second', show: (value: number) => `${value}/s` },
} as const;
const all: Readonly<Record<string, { title: string; unit: string; show: (value: number) => string }>> = { ...ofClients, ...ofAddresses };

function entityText(entity: Entity): string {
  return (Object.keys(names) as EntityType[])
    .flatMap((type) =>
      entity[type] === undefined ? [] : [entity[type] === null ? `every other ${names[type]}` : `${names[type]} ${entity[type]}`],
    )
    .join(', ');
}

function removalOf({ entity, quotas }: QuotaRow): QuotaRequest {
  return { entity, quotas: Object.fromEntries(Object.keys(quotas).map((name) => [name, null])) };
}

export function Quotas() {
  const query = useApi<QuotaRow[]>('/api/quotas');
  const { isAdmin } = useSettings();
  const [edited, setEdited] = useState<QuotaRow | null>(null);
  const [removed, setRemoved] = useState<QuotaRow | null>(null);
  const remove = useChange(
    (row: QuotaRow) => call('PATCH', '/api/quotas', removalOf(row)),
    ({ entity }) => `The quotas of ${entityText(entity)} are removed.`,
  );
  const removeColumn: Column<QuotaRow> = {
    title: '',
    width: '64px',
    isNumber: true,
    show: (row) => (
      <button
        type="button"
        className="text-button danger"
        aria-label={`Remove the quotas of ${entityText(row.entity)}`}
        onClick={() => setRemoved(row)}
      >
        Remove
      </button>
    ),
  };
  const columns: readonly Column<QuotaRow>[] = [
    {
      title: 'Applies to',
      width: 'minmax(130px, 2fr)',
      isName: true,
      by: ({ entity }) => entityText(entity),
      show: (row) =>
        isAdmin ? (
          <button type="button" className="row-button" title={entityText(row.entity)} onClick={() => setEdited(row)}>
            {entityText(row.entity)}
          </button>
        ) : (
          entityText(row.entity)
        ),
    },
    {
      title: 'Limits',
      width: 'minmax(130px, 3fr)',
      show: ({ quotas }) =>
        Object.entries(quotas)
          .map(([name, value]) => `${all[name]?.title ?? name} ${all[name]?.show(value) ?? value}`)
          .join(' · '),
    },
    ...(isAdmin ? [removeColumn] : []),
  ];
  return (
    <Loaded query={query}>
      {(rows) => (
        <>
          <FilteredTable
            label="Quotas"
            noun="quota"
            filterBy="user, client ID or address"
            rows={rows}
            textOf={({ entity }) => entityText(entity)}
            columns={columns}
            keyOf={({ entity }) => JSON.stringify(entity)}
            action={
              isAdmin && (
                <button type="button" className="button primary" onClick={() => setEdited({ entity: { user: '' }, quotas: {} })}>
                  <Icon name="plus" /> Add quota
                </button>
              )
            }
            empty={
              <>
                <h2>No quotas yet</h2>
                <p>Every client gets as much as the brokers can give.</p>
              </>
            }
          />
          {edited !== null && <QuotaDialog initial={edited} onClose={() => setEdited(null)} />}
          {removed !== null && (
            <Confirm
              title={`Remove the quotas of ${entityText(removed.entity)}?`}
              action="Remove"
              command={alterQuotas(removalOf(removed))}
              change={remove}
              onClose={() => setRemoved(null)}
              onConfirm={() => remove.start(removed, () => setRemoved(null))}
            >
              These clients get the next more general quota, or no limit if there is none.
            </Confirm>
          )}
        </>
      )}
    </Loaded>
  );
}

/** What quotas can apply to. */
const scopes: Readonly<Record<string, readonly EntityType[]>> = {
  'a user': ['user'],
  'a client ID': ['client-id'],
  'a client ID of a user': ['user', 'client-id'],
  'an address': ['ip'],
};

function QuotaDialog({ initial, onClose }: { initial: QuotaRow; onClose: () => void }) {
  const isNew = Object.keys(initial.quotas).length === 0;
  const [entity, setEntity] = useState(initial.entity);
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>(
    Object.fromEntries(Object.entries(initial.quotas).map(([name, value]) => [name, String(value)])),
  );
  const types = Object.keys(entity) as EntityType[];
  const available = Object.entries('ip' in entity ? ofAddresses : ofClients);
  const quotas = Object.fromEntries(
    available.flatMap(([name]): [string, number | null][] => {
      const text = (texts[name] ?? '').trim();
      const before = initial.quotas[name];
      if (text === '') return before === undefined ? [] : [[name, null]];
      return Number(text) === before ? [] : [[name, Number(text)]];
    }),
  );
  const request: QuotaRequest = { entity, quotas };
  const isComplete =
    Object.keys(quotas).length > 0 &&
    types.every((type) => entity[type] !== '') &&
    Object.values(quotas).every((value) => value === null || value >= 0);
  const change = useChange(
    () => call(isNew ? 'POST' : 'PATCH', '/api/quotas', request),
    () => `The quotas of ${entityText(entity)} are changed.`,
  );
  const scope = Object.keys(scopes).find((text) => scopes[text]?.join() === types.join());
  return (
    <Dialog title={isNew ? 'Add a quota' : `Quotas of ${entityText(entity)}`} isWide onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          change.start(undefined, onClose);
        }}
      >
        {isNew && (
          <div className="fields">
            <Field label="For">
              <select
                value={scope}
                onChange={(event) =>
                  setEntity(Object.fromEntries((scopes[event.target.value] ?? []).map((type) => [type, entity[type] ?? ''])))
                }
              >
                {Object.keys(scopes).map((text) => (
                  <option key={text}>{text}</option>
                ))}
              </select>
            </Field>
            {types.map((type) => (
              <div className="stack" key={type}>
                <Field label={`Which ${names[type]}`}>
                  <input
                    required
                    disabled={entity[type] === null}
                    value={entity[type] ?? ''}
                    placeholder={entity[type] === null ? 'all' : undefined}
                    onChange={(event) => setEntity({ ...entity, [type]: event.target.value })}
                  />
                </Field>
                <label>
                  <input
                    type="checkbox"
                    checked={entity[type] === null}
                    onChange={({ target }) => setEntity({ ...entity, [type]: target.checked ? null : '' })}
                  />{' '}
                  {names[type] === 'address' ? 'all addresses' : `all ${names[type]}s`} without a quota of their own
                </label>
              </div>
            ))}
          </div>
        )}
        <div className="fields">
          {available.map(([name, { title, unit }]) => (
            <Field
              key={name}
              label={`${title}, ${unit}`}
              hint={/byte/.test(name) && (texts[name] ?? '') !== '' ? `${bytes(Number(texts[name]))}/s` : undefined}
            >
              <input
                type="number"
                min={0}
                step="any"
                placeholder="no limit"
                value={texts[name] ?? ''}
                onChange={(event) => setTexts({ ...texts, [name]: event.target.value })}
              />
            </Field>
          ))}
        </div>
        <p className="muted">
          {'ip' in entity
            ? 'Each broker delays new connections above the limit.'
            : 'Each broker delays the responses to clients above a limit. Nothing is refused or lost.'}
        </p>
        {isComplete && <SameInShell command={alterQuotas(request)} />}
        <FormEnd action={isNew ? 'Add' : 'Save'} change={change} isDisabled={!isComplete} onClose={onClose} />
      </form>
    </Dialog>
  );
}
