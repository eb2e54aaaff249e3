/** The health call of all clients, for probes of readiness. */
import { checkedNumber, checkOptionNames } from '@millrace/config/options';
import type { NetworkClient } from './network-client.js';
import { abortable, checkSignal, type SignalOptions } from './signals.js';

export interface HealthOptions extends SignalOptions {
  /** How long a broker may take to respond. Default 5000. */
  readonly timeoutMs?: number;
}

/** The kinds of problems. Later releases can add others. */
export type HealthCode =
  | 'CLIENT_CLOSED'
  | 'NO_BROKER'
  | 'NOT_IN_GROUP'
  | 'NO_POSITION'
  | 'RESTORING'
  | 'RUN_ENDED'
  | 'RECORD_STUCK'
  | 'RECORDS_OVERDUE'
  | 'OPEN_TRANSACTION'
  | 'PRODUCER_FAILED';

export interface HealthProblem {
  readonly code: HealthCode;
  readonly text: string;
}

export interface Health {
  /** A broker has just responded, and the client can do its work. */
  readonly isHealthy: boolean;
  /** A sentence for each thing that is wrong. Empty if the client is healthy. */
  readonly problems: readonly string[];
  /** The code of each of `problems`, in the same order, so that a probe can ignore some. */
  readonly problemCodes: readonly HealthCode[];
  /** Null if no broker responded. */
  readonly clusterId: string | null;
  /** The number of brokers in the response. */
  readonly brokers: number;
}

/** Sends a request, because an open connection does not prove that its peer lives. @throws only for wrong options and the signal */
export async function checkHealth(
  client: NetworkClient,
  options: HealthOptions,
  ownProblems: (late: AbortSignal) => HealthProblem[] | Promise<HealthProblem[]> = () => [],
): Promise<Health> {
  checkOptionNames<HealthOptions>('health', options, { timeoutMs: {}, signal: {} }, '{ timeoutMs: 1000 }');
  const timeoutMs = checkedNumber('health: timeoutMs', options.timeoutMs ?? 5_000, 1);
  checkSignal('health', options.signal)?.throwIfAborted();
  if (client.isClosed) return healthOf([{ code: 'CLIENT_CLOSED', text: 'the client is closed' }], null, 0);
  const late = new AbortController();
  const timer = client.platform.timers.schedule(timeoutMs, () => late.abort(new Error(`no broker responded within ${timeoutMs} ms`)));
  const probe = abortable(late.signal, client.metadata.ask({ topics: [], allowAutoTopicCreation: false })).then(
    ({ clusterId, brokers }) => ({
      failure: brokers.length === 0 ? 'the cluster has no broker' : null,
      clusterId,
      brokers: brokers.length,
    }),
    (error: Error) => ({ failure: error.message, clusterId: null, brokers: 0 }),
  );
  const checking = probe.then(async ({ failure, clusterId, brokers }) => {
    const unreachable: HealthProblem[] = failure === null ? [] : [{ code: 'NO_BROKER', text: failure }];
    return healthOf([...unreachable, ...(await ownProblems(late.signal))], clusterId, brokers);
  });
  return abortable(options.signal, checking).finally(() => timer.cancel());
}

function healthOf(found: readonly HealthProblem[], clusterId: string | null, brokers: number): Health {
  return {
    isHealthy: found.length === 0,
    problems: found.map(({ text }) => text),
    problemCodes: found.map(({ code }) => code),
    clusterId,
    brokers,
  };
}
