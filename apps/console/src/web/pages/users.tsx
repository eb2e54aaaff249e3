import { useState } from 'react';
import type { UserRow } from '../../api.js';
import { deletePassword, setPassword } from '../../commands.js';
import { call, path, useApi, useChange, useSettings } from '../api-client.js';
import type { Column } from '../data-table.js';
import { FilteredTable } from '../filtered-table.js';
import { count } from '../format.js';
import { Icon } from '../icons.js';
import { Confirm, Dialog, Field, FormEnd, Loaded, SameInShell } from '../parts.js';

interface Credential {
  readonly user: string;
  readonly mechanism: string;
  readonly iterations: number;
}

const columns = (
  change: (credential: Credential) => void,
  remove: (credential: Credential) => void,
  isAdmin: boolean,
): readonly Column<Credential>[] => [
  {
    title: 'User',
    width: 'minmax(110px, 2fr)',
    isName: true,
    by: ({ user }) => user,
    show: ({ user }) => <strong title={user}>{user}</strong>,
  },
  { title: 'Mechanism', width: 'minmax(120px, 1fr)', by: ({ mechanism }) => mechanism, show: ({ mechanism }) => mechanism },
  {
    title: 'Iterations',
    width: '90px',
    isNumber: true,
    isSecondary: true,
    by: ({ iterations }) => iterations,
    show: ({ iterations }) => count(iterations),
  },
  ...(isAdmin
    ? [
        {
          title: '',
          width: '150px',
          isNumber: true,
          show: (credential: Credential) => (
            <>
              <button
                type="button"
                className="text-button"
                aria-label={`Change the password of ${credential.user}`}
                onClick={() => change(credential)}
              >
                Password
              </button>{' '}
              <button
                type="button"
                className="text-button danger"
                aria-label={`Delete ${credential.mechanism} of ${credential.user}`}
                onClick={() => remove(credential)}
              >
                Delete
              </button>
            </>
          ),
        },
      ]
    : []),
];

/** Users that log in to the cluster with a password that the cluster keeps. */
export function Users() {
  const query = useApi<UserRow[]>('/api/users');
  const { isAdmin } = useSettings();
  const [edited, setEdited] = useState<Credential | 'new' | null>(null);
  const [removed, setRemoved] = useState<Credential | null>(null);
  const remove = useChange(
    ({ user, mechanism }: Credential) => call('DELETE', `/api${path('users', user, mechanism)}`),
    ({ user, mechanism }) => `${user} can no longer authenticate with ${mechanism}.`,
  );
  return (
    <Loaded query={query}>
      {(users) => (
        <>
          <FilteredTable
            label="Users"
            noun="credential"
            filterBy="user"
            rows={users.flatMap(({ user, credentials }) => credentials.map((credential) => ({ user, ...credential })))}
            textOf={({ user, mechanism }) => `${user} ${mechanism}`}
            columns={columns(setEdited, setRemoved, isAdmin)}
            keyOf={({ user, mechanism }) => `${user} ${mechanism}`}
            action={
              isAdmin && (
                <button type="button" className="button primary" onClick={() => setEdited('new')}>
                  <Icon name="plus" /> Add user
                </button>
              )
            }
            empty={
              <>
                <h2>No users yet</h2>
                <p>Here are the users of SCRAM. Those of PLAIN, OAUTHBEARER and client certificates are not kept in the cluster.</p>
              </>
            }
          />
          {edited !== null && <PasswordDialog initial={edited === 'new' ? null : edited} onClose={() => setEdited(null)} />}
          {removed !== null && (
            <Confirm
              title={`Delete ${removed.mechanism} of ${removed.user}?`}
              action="Delete"
              command={deletePassword(removed.user, removed.mechanism)}
              change={remove}
              onClose={() => setRemoved(null)}
              onConfirm={() => remove.start(removed, () => setRemoved(null))}
            >
              New connections with this password are refused. Open ones continue, and the ACLs and quotas of the user stay.
            </Confirm>
          )}
        </>
      )}
    </Loaded>
  );
}

function PasswordDialog({ initial, onClose }: { initial: Credential | null; onClose: () => void }) {
  const [user, setUser] = useState(initial?.user ?? '');
  const [mechanism, setMechanism] = useState(initial?.mechanism ?? 'SCRAM-SHA-512');
  const [password, setPasswordText] = useState('');
  const change = useChange(
    () =>
      call(initial === null ? 'POST' : 'PUT', `/api${path('users', user, mechanism)}${initial === null ? '' : '?create=false'}`, {
        password,
        ...(initial !== null && { iterations: initial.iterations }),
      }),
    () => `${user} can authenticate with ${mechanism}.`,
  );
  return (
    <Dialog title={initial === null ? 'Add a user' : `New password for ${user}`} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          change.start(undefined, onClose);
        }}
      >
        {initial === null ? (
          <div className="fields">
            <Field label="User">
              <input required value={user} autoComplete="off" onChange={(event) => setUser(event.target.value)} />
            </Field>
            <Field label="Mechanism">
              <select value={mechanism} onChange={(event) => setMechanism(event.target.value)}>
                <option>SCRAM-SHA-512</option>
                <option>SCRAM-SHA-256</option>
              </select>
            </Field>
          </div>
        ) : (
          <p>New connections need the new password for {mechanism}. Open ones continue.</p>
        )}
        <Field label="Password" hint="The cluster gets a salted hash only.">
          <input
            type="password"
            required
            value={password}
            autoComplete="new-password"
            onChange={(event) => setPasswordText(event.target.value)}
          />
        </Field>
        {user !== '' && <SameInShell command={setPassword(user, mechanism)} />}
        <FormEnd action={initial === null ? 'Add' : 'Change'} change={change} onClose={onClose} />
      </form>
    </Dialog>
  );
}
