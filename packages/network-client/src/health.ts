/** The health call of all clients, for probes of readiness. */
import { checkedNumber, checkOptionNames } from '@millrace/config/internal/options';
import type { NetworkClient } from './network-client.js';
import { abortable, checkSignal, type SignalOptions } from './signals.js';

export interface HealthOptions extends SignalOptions {
  /** How long a broker may take to respond. Default 5000. */
  readonly timeoutMs?: number;
}

export interface Health {
  /** A broker has just responded, and the client can do its work. */
  readonly isHealthy: boolean;
  /** A sentence for each thing that is wrong. Empty if the client is healthy. */
  readonly problems: readonly string[];
  /** Null if no broker responded. */
  readonly clusterId: string | null;
  /** The number of brokers in the response. */
  readonly brokers: number;
}

/** Sends a request, because an open connection does not prove that its peer lives. @throws only for wrong options and the signal */
export async function checkHealth(client: NetworkClient, options: HealthOptions, ownProblems: () => string[] = () => []): Promise<Health> {
  checkOptionNames<HealthOptions>('health', options, { timeoutMs: {}, signal: {} }, '{ timeoutMs: 1000 }');
  const timeoutMs = checkedNumber('health: timeoutMs', options.timeoutMs ?? 5_000, 1);
  checkSignal('health', options.signal)?.throwIfAborted();
  const unreachable = (problem: string): Omit<Health, 'isHealthy'> => ({ problems: [problem], clusterId: null, brokers: 0 });
  if (client.isClosed) return { isHealthy: false, ...unreachable('the client is closed') };
  const late = new AbortController();
  const timer = client.platform.timers.schedule(timeoutMs, () => late.abort(new Error(`no broker responded within ${timeoutMs} ms`)));
  const probe = abortable(late.signal, client.metadata.ask({ topics: [], allowAutoTopicCreation: false })).then(
    ({ clusterId, brokers }) => ({
      problems: brokers.length === 0 ? ['the cluster has no broker'] : [],
      clusterId,
      brokers: brokers.length,
    }),
    (error: Error) => unreachable(error.message),
  );
  const cluster = await abortable(options.signal, probe).finally(() => timer.cancel());
  const problems = [...cluster.problems, ...ownProblems()];
  return { isHealthy: problems.length === 0, ...cluster, problems };
}
