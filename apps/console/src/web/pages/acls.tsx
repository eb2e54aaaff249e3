import { useState } from 'react';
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

const columns = (remove: ((acl: AclRow) => void) | null): readonly Column<AclRow>[] => [
  {
    title: 'Principal',
    width: 'minmax(84px, 3fr)',
    isName: true,
    by: ({ principal }) => principal,
    show: ({ principal }) => <strong title={principal}>{principal}</strong>,
  },
  {
    title: 'May',
    width: 'minmax(70px, 1fr)',
    by: ({ permission, operation }) => `${permission} ${operation}`,
    show: (acl) => <span className={acl.permission === 'allow' ? 'badge good' : 'badge error'}>{permitted(acl)}</span>,
  },
  {
    title: 'Resource',
    width: 'minmax(84px, 3fr)',
    by: ({ resourceType, resourceName }) => `${resourceType} ${resourceName}`,
    show: ({ resourceType, resourceName, patternType }) =>
      resourceType === 'cluster' ? (
        'the cluster'
      ) : (
        <>
          <span className="muted">{words(resourceType)}</span> {resourceName === '*' ? 'all' : resourceName}
          {patternType === 'prefixed' && (
            <span className="muted" title="All names that begin so">
              …
            </span>
          )}
        </>
      ),
  },
  {
    title: 'From',
    width: '90px',
    isSecondary: true,
    by: ({ host }) => host,
    show: ({ host }) => (host === '*' ? <span className="muted">everywhere</span> : <span className="mono">{host}</span>),
  },
  ...(remove === null
    ? []
    : [
        {
          title: '',
          width: '58px',
          isNumber: true,
          show: (acl: AclRow) => (
            <button type="button" className="text-button danger" aria-label={`Remove: ${sentence(acl)}`} onClick={() => remove(acl)}>
              Remove
            </button>
          ),
        },
      ]),
];

function sentence(acl: AclRow): string {
  const { principal, operation, resourceType, resourceName, patternType, host } = acl;
  const name = resourceName === '*' ? `every ${words(resourceType)}` : `${words(resourceType)} ${resourceName}`;
  const resource = resourceType === 'cluster' ? 'the cluster' : `${name}${patternType === 'prefixed' ? '…' : ''}`;
  const verb = operation === 'all' ? `do ${permitted(acl)} with` : permitted(acl);
  return `${principal} may ${verb} ${resource}${host === '*' ? '' : ` from ${host}`}`;
}

export function Acls() {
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
            noun="ACL"
            filterBy="principal or resource"
            rows={acls}
            textOf={(acl) => `${sentence(acl)} ${acl.resourceName}`}
            columns={columns(isAdmin ? setRemoved : null)}
            keyOf={(acl) => JSON.stringify(acl)}
            action={
              isAdmin && (
                <button type="button" className="button primary" onClick={() => setAdding(true)}>
                  <Icon name="plus" /> Add ACLs
                </button>
              )
            }
            empty={
              <>
                <h2>No ACLs yet</h2>
                <p>Until a resource has one, only super users may use it, unless allow.everyone.if.no.acl.found is true.</p>
              </>
            }
          />
          {isAdding && <AddAcls onClose={() => setAdding(false)} />}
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

function AddAcls({ onClose }: { onClose: () => void }) {
  const [acl, setAcl] = useState<Omit<AclRow, 'operation'>>({
    principal: 'User:',
    permission: 'allow',
    host: '*',
    resourceType: 'topic',
    resourceName: '',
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
        {isComplete && <SameInShell command={changeAcls('add', acls)} />}
        <FormEnd action={acls.length < 2 ? 'Add' : `Add ${acls.length} ACLs`} change={add} isDisabled={!isComplete} onClose={onClose} />
      </form>
    </Dialog>
  );
}
