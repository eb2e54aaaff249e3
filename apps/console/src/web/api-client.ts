/** Calls of the console's own API. */
import { useQuery, useQueryClient, type UseQueryOptions } from '@tanstack/react-query';
import { useCallback, useEffect, useRef, useState } from 'react';
import { AGE_HEADER, type ApiError, type ConsoleSettings, ID_HEADER, UNKNOWN_OUTCOME } from '../api.js';
import { useToast } from './toasts.js';

export class RequestError extends Error {
  readonly code: string;
  readonly detail: string | undefined;

  constructor({ code, message, detail }: ApiError) {
    super(message);
    this.code = code;
    this.detail = detail;
  }
}

interface Dated<T> {
  readonly content: T;
  /** When the cluster was asked. */
  readonly readAtMs: number;
}

const NO_RESPONSE = 'NO_RESPONSE';

/** Pages without HTTPS have no `randomUUID`. */
export function newRequestId(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
}

export async function call<T>(method: string, path: string, body?: unknown, id: string = newRequestId()): Promise<T> {
  return (await datedCall<T>(method, path, body, method === 'GET' ? {} : { [ID_HEADER]: id })).content;
}

async function datedCall<T>(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<Dated<T>> {
  const isJson = body !== undefined && !(body instanceof Blob);
  const request = fetch(path, {
    method,
    headers: isJson ? { ...headers, 'content-type': 'application/json' } : headers,
    body: isJson ? JSON.stringify(body) : (body ?? null),
  });
  const response = await request.catch(() => null);
  const content = (await response?.json().catch(() => null)) as T | ApiError | null;
  if (response?.ok === true && content !== null)
    return { content: content as T, readAtMs: Date.now() - Number(response.headers.get(AGE_HEADER)) };
  if (response !== null && (content as ApiError | null)?.code !== undefined) throw new RequestError(content as ApiError);
  const silence = navigator.onLine
    ? 'The console itself does not respond. Is `millrace console` still running?'
    : 'This browser is offline.';
  // A proxy in front of the console has responses of its own.
  throw new RequestError({
    code: NO_RESPONSE,
    message: response?.ok === false ? `The response has the status ${response.status}.` : silence,
  });
}

export interface Polled<T> {
  readonly data: T | undefined;
  readonly error: RequestError | null;
  readonly dataUpdatedAt: number;
}

/** A query without data forgets its error during each poll. That would remove what the error shows, such as a half-filled login form. */
export function usePolled<T>(options: UseQueryOptions<T, RequestError>): Polled<T> {
  const { data, error, dataUpdatedAt, isPending } = useQuery(options);
  const key = JSON.stringify(options.queryKey);
  const [last, setLast] = useState({ key, error });
  if (key !== last.key || (!isPending && error !== last.error)) setLast({ key, error });
  return { data, error: isPending && key === last.key ? last.error : error, dataUpdatedAt };
}

/** A live value: it is read again every few seconds. */
export function useApi<T>(path: string, intervalMs = 3_000): Polled<T> {
  const { data, error } = usePolled<Dated<T>>({
    queryKey: ['live', path],
    queryFn: () => datedCall<T>('GET', path),
    // Rates need a second measurement: it comes soon. So does the next attempt after a failure.
    refetchInterval: ({ state }) => (state.dataUpdateCount === 1 || state.error !== null ? Math.min(1_700, intervalMs) : intervalMs),
  });
  return { data: data?.content, error, dataUpdatedAt: data?.readAtMs ?? 0 };
}

const unknownSettings: ConsoleSettings = {
  bootstrapServers: '',
  isSecured: false,
  hasSchemaRegistry: true,
  connectUrl: null,
  hasMetrics: false,
  user: null,
  isReadOnly: true,
  isAdmin: false,
};

export function useSettings(): ConsoleSettings & { readonly needsLogin: boolean } {
  const { data, error } = usePolled<ConsoleSettings>({
    queryKey: ['settings'],
    queryFn: () => call<ConsoleSettings>('GET', '/api/settings'),
  });
  return { ...(data ?? unknownSettings), needsLogin: error?.code === 'LOGIN_REQUIRED' };
}

/** What a form shows of a change. */
export interface ChangeState {
  readonly error: RequestError | null;
  readonly isPending: boolean;
  /** The request has left, so nothing can take it back. */
  readonly isSent: boolean;
  /** An effect of the form that shows this state. After its end, a failure appears in a note with this title. */
  readonly show: (title: string) => () => void;
}

export interface Change<Input> extends ChangeState {
  /** Calls `onDone` after a success, unless the user has gone to another page or form. */
  readonly start: (input: Input, onDone?: () => void) => void;
}

/** One opening of a form. A form that is opened again knows nothing of its earlier changes. */
interface Form {
  readonly title: string;
  isPending: boolean;
}

/** The `meta` of a query that can take minutes. A form whose change is done closes without waiting for it. */
export const slowQuery = { isSlow: true } as const;

let openForms = 0;
let runningChanges = 0;

// The result of a change would be lost with its page.
addEventListener('beforeunload', (event) => runningChanges > 0 && event.preventDefault());

/** A change, which is sent at once or never. Afterwards every live value is read again, and a note says what was done. */
export function useChange<Input, Result = unknown>(
  change: (input: Input) => Promise<Result>,
  note: (input: Input, result: Result) => string,
): Change<Input> {
  const queries = useQueryClient();
  const toast = useToast();
  const [state, setState] = useState<{ error: RequestError | null; isPending: boolean }>({ error: null, isPending: false });
  const shown = useRef<Form | null>(null);
  const show = useCallback((title: string) => {
    shown.current = { title, isPending: false };
    openForms++;
    return () => {
      shown.current = null;
      openForms--;
      setState({ error: null, isPending: false });
    };
  }, []);
  const run = async (form: Form, input: Input, onDone: () => void): Promise<void> => {
    const page = location.pathname;
    let error: RequestError | null = null;
    try {
      toast(note(input, await sent(() => change(input))));
      void queries.invalidateQueries({ predicate: ({ meta }) => meta?.['isSlow'] === true });
      await queries.invalidateQueries({ predicate: ({ meta }) => meta?.['isSlow'] !== true });
      // The new values may have removed the form.
      if (location.pathname === page && (shown.current === form || openForms === 0)) onDone();
    } catch (failure) {
      error = failure as RequestError;
      if (shown.current !== form) toast(form.title, 'error', error.message);
    }
    form.isPending = false;
    if (shown.current === form) setState({ error, isPending: false });
  };
  const start = (input: Input, onDone = (): void => {}): void => {
    const form = shown.current ?? { title: 'This did not work.', isPending: false };
    // The state changes only with the next render, which is too late for a double click.
    if (form.isPending) return;
    form.isPending = true;
    if (shown.current === form) setState({ error: null, isPending: true });
    void run(form, input, onDone);
  };
  return { ...state, isSent: state.isPending, start, show };
}

async function sent<Result>(send: () => Promise<Result>): Promise<Result> {
  // A failed request does not say whether it has left. An offline browser can still reach a console on its own machine.
  if (!navigator.onLine && (await fetch('/api/settings').catch(() => null)) === null)
    throw new RequestError({ code: 'OFFLINE', message: 'This browser is offline, so nothing was sent.' });
  runningChanges++;
  try {
    return await send();
  } catch (error) {
    if (!(error instanceof RequestError) || error.code !== NO_RESPONSE) throw error;
    throw new RequestError({ code: NO_RESPONSE, message: `${error.message} ${UNKNOWN_OUTCOME}` });
  } finally {
    runningChanges--;
  }
}

let changes = 0;

/** A number that grows with each change by this user. It lets a stream read again when the queries do. */
export function useChangeCount(): number {
  return useQuery({
    queryKey: ['changes'],
    queryFn: () => ++changes,
    initialData: 0,
    staleTime: Infinity,
    gcTime: 0,
    refetchInterval: false,
  }).data;
}

/** While somebody types, a check waits for this long. */
const PAUSE_MS = 300;

export function usePaused<T>(value: T): T {
  const [paused, setPaused] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setPaused(value), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return paused;
}

export { path } from '../segments.js';
