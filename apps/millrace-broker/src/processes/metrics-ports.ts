/** The metrics and checks of all processes, on the ports that a single node would have. */
import type { BrokerConfig } from '@millrace/config';
import { type AgentArgument, familyText, type MetricFamily, type MetricsServer } from '@millrace/metrics';
import { listen, mergeMetrics } from '@millrace/metrics';
import type { CheckResult } from './messages.js';
import type { SupervisedProcess } from './supervised-process.js';

export interface Watched {
  readonly processes: readonly SupervisedProcess[];
  readonly wanted: number;
  readonly isResizing: boolean;
}

/** By the path of each check: how its text begins if it fails. */
const failures = {
  '/ready': 'not ready',
  '/caught-up': 'not caught up',
  '/can-stop': 'do not stop',
  '/can-stop/skip-unavoidable': 'do not stop',
  '/can-stop/allow-lockout': 'do not stop',
  '/can-stop/skip-unavoidable/allow-lockout': 'do not stop',
};

/** The ports do not keep the process alive. @throws MetricsStartError */
export async function openMetricsPorts(watched: Watched, config: BrokerConfig, agent: AgentArgument | null): Promise<MetricsServer[]> {
  const checks = new Map(Object.entries(failures).map(([path, failed]) => [path, shared(() => checkAll(watched, path, failed))]));
  const port = config.intOrNull('metrics.port');
  const servers: MetricsServer[] = [];
  if (agent !== null) servers.push(await listen('KAFKA_OPTS', { ...agent, checks, metrics: () => metricsOf(watched, true) }));
  if (port !== null)
    servers.push(
      await listen('metrics.port', { host: config.string('metrics.host'), port, checks, metrics: () => metricsOf(watched, false) }),
    );
  return servers;
}

/** Requests at the same time share one run, so that a flood of them does not reach the brokers. */
function shared<T>(run: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | null = null;
  return () => (running ??= run().finally(() => (running = null)));
}

async function checkAll({ processes }: Watched, path: string, failed: string): Promise<CheckResult> {
  const ids = processes.map(({ nodeId }) => nodeId);
  const results: CheckResult[] = await Promise.all(
    processes.map((one) => one.call('check', path, ids).catch(({ message }: Error) => ({ passes: false, text: `${failed}: ${message}` }))),
  );
  const problems = results.flatMap(({ passes, text }, at) => (passes ? [] : `broker ${ids[at]}: ${text.slice(failed.length + 2)}`));
  if (problems.length === 0) return results[0]!;
  const kinds = new Set(results.flatMap(({ passes, reasons = ['unknown'] }) => (passes ? [] : reasons)));
  return { passes: false, text: `${failed}: ${problems.join('; ')}`, ...(path.startsWith('/can-stop') && { reasons: [...kinds] }) };
}

async function metricsOf({ processes, wanted, isResizing }: Watched, usesRulesFile: boolean): Promise<string> {
  const pageOf = async (one: SupervisedProcess): Promise<[string, string]> => {
    const page = await one.call('metrics', usesRulesFile).catch(() => null);
    const up = family(
      'millrace_process_up',
      'gauge',
      '1 if the process serves and returned its metrics',
      Number(one.serves && page !== null),
    );
    const restarts = family('millrace_process_restarts', 'counter', 'Restarts of the process by its supervisor', one.restarts);
    return [String(one.nodeId), up + restarts + (page ?? '')];
  };
  return (
    family('millrace_processes_wanted', 'gauge', 'The number of processes that the supervisor was started for', wanted) +
    family('millrace_processes_resizing', 'gauge', '1 until the replicas have moved to or from the changed processes', Number(isResizing)) +
    mergeMetrics('process', new Map(await Promise.all(processes.map(pageOf))))
  );
}

function family(name: string, type: MetricFamily['type'], help: string, value: number): string {
  return familyText({ name, type, help, samples: [{ labels: [], value }] });
}
