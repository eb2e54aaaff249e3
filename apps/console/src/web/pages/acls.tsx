import { useState } from 'react';
import { aclDoubts } from '../../acl-doubts.js';
import type { AclRow } from '../../api.js';
import { changeAcls } from '../../commands.js';
import { call, useApi, useChange, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { plural } from '../format.js';
import { Icon } from '../icons.js';
import { Confirm, Dialog, Field, FormEnd, Loaded, SameInShell } from '../parts.js';

type ResourceType = AclRow['resourceType'];

/** What can be allowed for each type of resource. */
const operations: Readonly<Record<ResourceType, readonly AclRow['operation'][]>> = {
  topic: ['read', 'write', 'describe', 'create', 'delete', 'alter', 'describe-configs', 'alter-configs', 'all'],
  group: ['read', 'describe', 'delete', 'describe-configs', 'alter-configs', 'all'],
  cluster: ['create', 'describe', 'alter', 'describe-configs', 'alter-configs', 'cluster-action', 'idempotent-write', 'all'],
  'transactional-id': ['write', 'describe', 'two-phase-commit', 'all'],
  'delegation-token': ['describe', 'all'],
  user: ['create-tokens', 'describe-tokens', 'all'],
};
const words = (name: string): string => name.replaceAll('-', ' ');

/** What comes after "may". */
function permitted({ permission, operation }: Pick<AclRow, 'permission' | 'operation'>): string {
  if (operation === 'all') return permission === 'allow' ? 'everything' : 'nothing';
  return permission === 'allow' ? words(operation) : `not ${words(operation)}`;
}

interface PrincipalRow {
  readonly principal: string;
  readonly acls: readonly AclRow[];
}

function groupedBy(acls: readonly AclRow[], keyOf: (acl: AclRow) => string): [key: string, acls: AclRow[]][] {
  const groups = new Map<string, AclRow[]>();
  for (const acl of acls) {
    const group = groups.get(keyOf(acl)) ?? [];
    group.push(acl);
    groups.set(keyOf(acl), group);
  }
  return [...groups].toSorted(([left], [right]) => left.localeCompare(right, 'en'));
}

const columns = (remove: ((acl: AclRow) => void) | null): readonly Column<PrincipalRow>[] => [
  {
    title: 'Principal',
    width: 'minmax(110px, 1fr)',
    by: ({ principal }) => principal,
    show: ({ principal }) => <strong title={principal}>{principal}</strong>,
  },
  { title: 'Permissions', width: 'minmax(160px, 3fr)', show: ({ acls }) => <Grants acls={acls} remove={remove} /> },
];

/** A line for each resource and host. */
function Grants({ acls, remove }: { acls: readonly AclRow[]; remove: ((acl: AclRow) => void) | null }) {
  return (
    <ul className="grants">
      {groupedBy(acls, placeOf).map(([place, ofPlace]) => (
        <li key={place}>
          <span>{place}</span>
          {ofPlace.map((acl) => (
            <span key={permitted(acl)} className={acl.permission === 'allow' ? 'badge good' : 'badge error'}>
              {permitted(acl)}
              {remove !== null && (
                <button
                  type="button"
                  className="text-button"
                  title="Remove"
                  aria-label={`Remove: ${sentence(acl)}`}
                  onClick={() => remove(acl)}
                >
                  ×
                </button>
              )}
            </span>
          ))}
        </li>
      ))}
    </ul>
  );
}

function placeOf({ resourceType, resourceName, patternType, host }: AclRow): string {
  const type = words(resourceType);
  const literal = resourceName === '*' ? `every ${type}` : `${type} ${resourceName}`;
  const name = patternType === 'prefixed' ? `every ${type} that begins with ${resourceName}` : literal;
  return `${resourceType === 'cluster' ? 'the cluster' : name}${host === '*' ? '' : ` from ${host}`}`;
}

function appliesTo(topic: string, { resourceType, resourceName, patternType }: AclRow): boolean {
  return resourceType === 'topic' && (patternType === 'prefixed' ? topic.startsWith(resourceName) : [topic, '*'].includes(resourceName));
}

function sentence(acl: AclRow): string {
  const verb = acl.operation === 'all' ? `do ${permitted(acl)} with` : permitted(acl);
  return `${acl.principal} may ${verb} ${placeOf(acl)}`;
}

/** With `topic`, only the ACLs that apply to it, also by a prefix or by `*`. */
export function Acls({ topic }: { topic?: string }) {
  const rowsOf = (acls: readonly AclRow[]): PrincipalRow[] => {
    const shown = acls.filter((acl) => topic === undefined || appliesTo(topic, acl));
    return groupedBy(shown, ({ principal }) => principal).map(([principal, own]) => ({ principal, acls: own }));
  };
  const query = useApi<AclRow[]>('/api/acls');
  const { isAdmin } = useSettings();
  const [isAdding, setAdding] = useState(false);
  const [removed, setRemoved] = useState<AclRow | null>(null);
  const remove = useChange(
    (acl: AclRow) => call('DELETE', '/api/acls', acl),
    () => 'The ACL is removed.',
  );
  return (
    <Loaded query={query} missing="This cluster has no ACLs">
      {(acls) => (
        <>
          <FilteredTable
            label="ACLs"
            noun="principal"
            filterBy="principal or resource"
            rows={rowsOf(acls)}
            textOf={(row) => row.acls.map((acl) => `${sentence(acl)} ${acl.resourceName}`).join('\n')}
            summary={(rows) => `, ${plural(rows.flatMap((row) => row.acls).length, 'ACL')}`}
            columns={columns(isAdmin ? setRemoved : null)}
            keyOf={({ principal }) => principal}
            action={
              isAdmin && (
                <button type="button" className="button primary" onClick={() => setAdding(true)}>
                  <Icon name="plus" /> Add ACLs
                </button>
              )
            }
            empty={
              <>
                <h2>{topic === undefined ? 'No ACLs yet' : 'No ACL applies to this topic'}</h2>
                <p>Until a resource has one, only super users may use it, unless allow.everyone.if.no.acl.found is true.</p>
              </>
            }
          />
          {isAdding && <AddAcls topic={topic ?? ''} onClose={() => setAdding(false)} />}
          {removed !== null && (
            <Confirm
              title="Remove this ACL?"
              action="Remove"
              command={changeAcls('remove', [removed])}
              change={remove}
              onClose={() => setRemoved(null)}
              onConfirm={() => remove.start(removed, () => setRemoved(null))}
            >
              It says: {sentence(removed)}. Without it,{' '}
              {removed.permission === 'allow'
                ? 'that is refused unless another ACL allows it'
                : 'that is possible if another ACL allows it'}
              .
            </Confirm>
          )}
        </>
      )}
    </Loaded>
  );
}

function AddAcls({ topic, onClose }: { topic: string; onClose: () => void }) {
  const [acl, setAcl] = useState<Omit<AclRow, 'operation'>>({
    principal: 'User:',
    permission: 'allow',
    host: '*',
    resourceType: 'topic',
    resourceName: topic,
    patternType: 'literal',
  });
  const [chosen, setChosen] = useState<readonly AclRow['operation'][]>(['read', 'describe']);
  const { resourceType } = acl;
  const wanted = operations[resourceType].filter((operation) => chosen.includes(operation));
  const resource = resourceType === 'cluster' ? ({ resourceName: 'kafka-cluster', patternType: 'literal' } as const) : {};
  const acls = wanted.map((operation): AclRow => ({ ...acl, ...resource, principal: acl.principal.trim(), operation }));
  const isComplete = /^\w+:./.test(acl.principal) && acls.length > 0 && acls[0]?.resourceName !== '';
  const add = useChange(
    () => call('POST', '/api/acls', acls),
    () => `${plural(acls.length, 'ACL')} added.`,
  );
  const change = (changes: Partial<AclRow>): void => setAcl({ ...acl, ...changes });
  return (
    <Dialog title="Add ACLs" isWide onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          add.start(undefined, onClose);
        }}
      >
        <div className="fields">
          <Field label="Principal" hint="User:* stands for everybody.">
            <input
              className="mono"
              required
              pattern="\w+:.+"
              title="Such as User:alice"
              value={acl.principal}
              onChange={(event) => change({ principal: event.target.value })}
            />
          </Field>
          <Field label="Permission">
            <select value={acl.permission} onChange={(event) => change({ permission: event.target.value as AclRow['permission'] })}>
              <option value="allow">may</option>
              <option value="deny">may not, whatever else is allowed</option>
            </select>
          </Field>
          <Field label="From" hint="An address, a range, or * for everywhere.">
            <input className="mono" required value={acl.host} onChange={(event) => change({ host: event.target.value })} />
          </Field>
        </div>
        <div className="fields">
          <Field label="Resource">
            <select value={resourceType} onChange={(event) => change({ resourceType: event.target.value as ResourceType })}>
              {Object.keys(operations).map((type) => (
                <option key={type} value={type}>
                  {words(type)}
                </option>
              ))}
            </select>
          </Field>
          {resourceType !== 'cluster' && (
            <>
              <Field label="Names">
                <select value={acl.patternType} onChange={(event) => change({ patternType: event.target.value as AclRow['patternType'] })}>
                  <option value="literal">exactly</option>
                  <option value="prefixed">all that begin with</option>
                </select>
              </Field>
              <Field label="Name" hint={acl.patternType === 'literal' ? '* stands for all.' : undefined}>
                <input
                  className="mono"
                  required
                  value={acl.resourceName}
                  onChange={(event) => change({ resourceName: event.target.value })}
                />
              </Field>
            </>
          )}
        </div>
        <fieldset className="field">
          <legend>Operations</legend>
          <div className="checks">
            {operations[resourceType].map((operation) => (
              <label key={operation}>
                <input
                  type="checkbox"
                  checked={chosen.includes(operation)}
                  onChange={({ target }) => setChosen(target.checked ? [...chosen, operation] : chosen.filter((one) => one !== operation))}
                />{' '}
                {words(operation)}
              </label>
            ))}
          </div>
        </fieldset>
        {isComplete &&
          aclDoubts(acls[0]!).map((doubt) => (
            <p key={doubt} className="notice" role="status">
              {doubt}
            </p>
          ))}
        {isComplete && <SameInShell command={changeAcls('add', acls)} />}
        <FormEnd action={acls.length < 2 ? 'Add' : `Add ${acls.length} ACLs`} change={add} isDisabled={!isComplete} onClose={onClose} />
      </form>
    </Dialog>
  );
}
