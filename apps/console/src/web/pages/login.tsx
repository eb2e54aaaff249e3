import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import type { LoginChoices } from '../../api.js';
import { call, useChange } from '../api-client.js';
import { Logo } from '../icons.js';
import { Field, typed } from '../parts.js';

export function LoginPage() {
  const queries = useQueryClient();
  const login = useChange(
    (body: { name: string; password: string }) => call('POST', '/api/login', body),
    ({ name }) => `Welcome, ${name}.`,
  );
  // The console reports a problem only once, so this is not read again.
  const { data: choices } = useQuery({
    queryKey: ['login'],
    queryFn: () => call<LoginChoices>('GET', '/api/login'),
    refetchInterval: false,
    staleTime: Infinity,
    gcTime: 0,
  });
  const { show } = login;
  useEffect(() => show('Log in'), [show]);
  const problem = login.error?.message ?? choices?.problem ?? null;
  useEffect(() => {
    document.title = 'Log in – Millrace';
    // Nothing of the last user may be left for the next one.
    queries.removeQueries({ predicate: ({ queryKey }) => queryKey[0] !== 'settings' && queryKey[0] !== 'login' });
  }, [queries]);
  return (
    <main className="login">
      <form
        className="panel"
        onSubmit={(event) => {
          event.preventDefault();
          const form = new FormData(event.currentTarget);
          login.start({ name: typed(form, 'name'), password: typed(form, 'password') });
        }}
      >
        <h1 className="brand">
          <Logo /> Millrace
        </h1>
        {problem !== null && (
          <p className="notice error" role="alert">
            {problem}
          </p>
        )}
        {choices?.hasOpenId === true && (
          <a className="button primary" href={`/api/login/openid?${new URLSearchParams({ page: location.pathname + location.search })}`}>
            Log in with single sign-on
          </a>
        )}
        {choices?.hasPasswords === true && (
          <>
            <Field label="Name">
              {/* eslint-disable-next-line jsx-a11y/no-autofocus */}
              <input name="name" autoComplete="username" autoCapitalize="none" autoFocus required />
            </Field>
            <Field label="Password">
              <input name="password" type="password" autoComplete="current-password" required />
            </Field>
            <button type="submit" className={choices.hasOpenId ? 'button' : 'button primary'} disabled={login.isPending}>
              Log in
            </button>
          </>
        )}
      </form>
    </main>
  );
}
