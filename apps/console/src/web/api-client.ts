/** Calls of the console's own API. */
import { useMutation, useQuery, useQueryClient, type UseQueryOptions } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { AGE_HEADER, type ApiError, type ConsoleSettings } from '../api.js';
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

export async function call<T>(method: string, path: string, body?: unknown): Promise<T> {
  return (await datedCall<T>(method, path, body)).content;
}

async function datedCall<T>(method: string, path: string, body?: unknown): Promise<Dated<T>> {
  let response: Response;
  try {
    response = await fetch(path, {
      method,
      ...(body instanceof Blob
        ? { body }
        : body !== undefined && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
    });
  } catch {
    throw new RequestError({ code: 'STOPPED', message: 'The console itself does not respond. Is `millrace console` still running?' });
  }
  const content = (await response.json().catch(() => ({}))) as T | ApiError;
  if (!response.ok)
    throw new RequestError('code' in (content as ApiError) ? (content as ApiError) : { code: 'FAILED', message: response.statusText });
  return { content: content as T, readAtMs: Date.now() - Number(response.headers.get(AGE_HEADER)) };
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

export interface Change<Input> {
  /** Calls `onDone` after a success, unless the user has gone to another page. */
  readonly start: (input: Input, onDone?: () => void) => void;
  readonly error: RequestError | null;
  readonly isPending: boolean;
}

/** A change. Afterwards every live value is read again, and a note says what was done. */
export function useChange<Input, Result = unknown>(
  change: (input: Input) => Promise<Result>,
  note: (input: Input, result: Result) => string,
): Change<Input> {
  const queries = useQueryClient();
  const toast = useToast();
  // `isPending` disables a button only with the next render, which is too late for a double click.
  const running = useRef(new Set<string>()).current;
  const { mutate, error, isPending } = useMutation<Result, RequestError, { input: Input; page: string; onDone: () => void }>({
    mutationFn: ({ input }) => change(input),
    // The new values may remove the component that started the change. A callback that is passed to `mutate` would not run then.
    onSuccess: async (result, { input, page, onDone }) => {
      toast(note(input, result));
      await queries.invalidateQueries();
      if (location.pathname === page) onDone();
    },
    onSettled: (_result, _error, { input }) => running.delete(JSON.stringify(input)),
  });
  const start = (input: Input, onDone = (): void => {}): void => {
    if (running.has(JSON.stringify(input))) return;
    running.add(JSON.stringify(input));
    mutate({ input, page: location.pathname, onDone });
  };
  return { start, error, isPending };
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
