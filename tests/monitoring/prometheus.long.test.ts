/** A real Prometheus with the files of `docs/monitoring` watches a broker and its clients. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../processes/free-port.js';
import { observeWork } from './observed-work.js';
import { dashboardQueries, metricNames, monitoringFile } from './queries.js';

const missing = spawnSync('prometheus', ['--version']).status === 0 ? null : 'missing: prometheus';

interface Rule {
  readonly name: string;
  readonly health: string;
  readonly state?: string;
}

class Prometheus {
  readonly #port: number;
  readonly #program: ChildProcess;

  constructor(port: number, directory: string) {
    this.#port = port;
    const flags = [`--config.file=${directory}/prometheus.yml`, `--storage.tsdb.path=${directory}/data`];
    this.#program = spawn('prometheus', [...flags, `--web.listen-address=127.0.0.1:${port}`], { stdio: 'ignore' });
  }

  async get<T>(path: string): Promise<T> {
    const response = await fetch(`http://127.0.0.1:${this.#port}/api/v1/${path}`);
    const { status, data, error } = (await response.json()) as { status: string; data: T; error?: string };
    if (status !== 'success') throw new Error(`${path}: ${error}`);
    return data;
  }

  /** The number of series that a query returns. */
  async count(query: string): Promise<number> {
    return (await this.get<{ result: unknown[] }>(`query?query=${encodeURIComponent(query)}`)).result.length;
  }

  async started(): Promise<void> {
    await expect.poll(() => this.count('up').catch(() => 0)).toBeGreaterThan(0);
  }

  async rules(): Promise<Rule[]> {
    return (await this.get<{ groups: { rules: Rule[] }[] }>('rules')).groups.flatMap(({ rules }) => rules);
  }

  async stop(): Promise<void> {
    this.#program.kill('SIGKILL');
    await once(this.#program, 'exit');
  }
}

test.skipIf(missing !== null)(
  `every query of the dashboards and rules returns something, and an alert fires${missing === null ? '' : ` (${missing})`}`,
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'prometheus-'));
    cpSync(fileURLToPath(new URL('../../docs/monitoring', import.meta.url)), directory, { recursive: true });
    await observeWork(async ({ admin, metricsPort }) => {
      const config = monitoringFile('prometheus.yml').replaceAll('15s', '3s').replace('localhost:9404', `127.0.0.1:${metricsPort}`);
      writeFileSync(join(directory, 'prometheus.yml'), config);
      execFileSync('promtool', ['check', 'config', join(directory, 'prometheus.yml')], { stdio: 'pipe' });
      const prometheus = new Prometheus(await freePort(), directory);
      try {
        await prometheus.started();
        const open = new Map(dashboardQueries());
        for (const name of metricNames(monitoringFile('rules.yml'))) open.set(name, name);
        const unanswered = async (): Promise<string[]> => {
          for (const [place, query] of open) if ((await prometheus.count(query)) > 0) open.delete(place);
          return [...open.keys()];
        };
        await expect.poll(unanswered, { interval: 1_000 }).toEqual([]);
        // Some are evaluated a little later.
        await expect.poll(async () => (await prometheus.rules()).filter(({ health }) => health !== 'ok'), { interval: 1_000 }).toEqual([]);

        // This group reads nothing, while records are written.
        const partitions = [0, 1, 2].map((partition) => ({ topic: 'orders', partition, offset: 0 }));
        await admin.alterConsumerGroupOffsets('sleepers', partitions);
        const active = async (): Promise<string[]> =>
          (await prometheus.rules()).filter(({ state = 'inactive' }) => state !== 'inactive').map(({ name }) => name);
        await expect.poll(active, { interval: 1_000 }).toContain('KafkaConsumerLagGrows');
      } finally {
        await prometheus.stop();
      }
    });
    rmSync(directory, { recursive: true });
  },
);

test.skipIf(missing !== null)('the rules keep two clusters apart, and stay quiet about a single node', () => {
  const directory = mkdtempSync(join(tmpdir(), 'prometheus-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const series = (name, cluster, node, value, labels = '') => ({
    series: `kafka_${name}{job="kafka",cluster="${cluster}",instance="${cluster}-${node}"${labels}}`,
    values: `${value}x70`,
  });
  const partition = ',topic="orders",partition="0"';
  const schedule = ',topic="mails-millrace-schedule",partition="0"';
  const nodes = { production: [1, 0, 0], lost: [0, 0], laptop: [1] };
  const input = [
    ...Object.entries(nodes).flatMap(([cluster, controllers]) =>
      controllers.flatMap((isActive, node) => [
        series('controller_kafkacontroller_activecontrollercount', cluster, node, isActive),
        series('server_raft_metrics_current_epoch', cluster, node, 1),
        series('server_raft_metrics_number_of_voters', cluster, node, controllers.length),
        series('server_replicamanager_atminisrpartitioncount', cluster, node, isActive),
      ]),
    ),
    { ...series('server_sharegroupmetrics_deadletters_total', 'laptop', 0, 0), values: '0x60 1x9' },
    series('server_sharegroupmetrics_deadletters_total', 'production', 0, 3),
    { ...series('consumer_dead_letters_total', 'lost', 0, 0, ',client_id="shop"'), values: '0x60 1x9' },
    series('server_sharepartitionmetrics_helddeadlettercount', 'production', 0, 2, ',group="mailer"'),
    series('connect_note_count', 'laptop', 0, 2, ',connector="shop"'),
    series('connect_note_count', 'production', 0, 0, ',connector="shop"'),
    series('connect_undelivered_count', 'production', 0, 1, ',connector="shop",task="0"'),
    { ...series('connect_undelivered_count', 'laptop', 0, 0, ',connector="shop",task="0"'), values: '0x60 1x9' },
    series('server_nodesecurity_loginproblems', 'lost', 0, 1),
    series('server_nodesecurity_certificateexpiring', 'laptop', 0, 1),
    ...Object.entries({ production: 81, laptop: 74 }).flatMap(([cluster, used]) => [
      series('server_heap_usedbytes', cluster, 0, used),
      series('server_heap_limitbytes', cluster, 0, 100),
      series('server_replicamanager_produceridcount', cluster, 0, used),
      series('server_replicamanager_produceridlimit', cluster, 0, 100),
    ]),
    series('log_log_logendoffset', 'production', 0, 50_000, partition),
    series('log_log_logendoffset', 'laptop', 0, 30, partition),
    ...Object.keys(nodes).map((cluster) => series('log_log_logendoffset', cluster, 0, 7, schedule)),
    ...Object.entries({ laptop: 7, lost: 6 }).map(([cluster, offset]) =>
      series('coordinator_group_groupmetadatamanager_committedoffset', cluster, 0, offset, `${schedule},group="mails-millrace-schedule"`),
    ),
    series('coordinator_group_groupmetadatamanager_committedoffset', 'laptop', 0, 5, `${partition},group="billing"`),
  ];
  const expected = (expr, samples) => ({ expr, eval_time: '65m', exp_samples: samples });
  const firing = (name, cluster) => ({ labels: `{alertname="${name}",cluster="${cluster}"}`, value: 1 });
  const checks = [
    expected('sum by (cluster) (kafka_consumergroup_lag{topic="orders"})', [{ labels: '{cluster="laptop"}', value: 25 }]),
    expected('sum by (alertname, cluster) (ALERTS{alertstate="firing"})', [
      firing('KafkaNoActiveController', 'lost'),
      firing('KafkaNoSpareController', 'lost'),
      firing('KafkaNodeCannotRejoin', 'lost'),
      firing('KafkaNoSpareReplica', 'production'),
      firing('KafkaDeadLetters', 'laptop'),
      firing('KafkaDeadLetters', 'lost'),
      firing('KafkaDeadLettersHeld', 'production'),
      firing('KafkaScheduleNotRead', 'production'),
      firing('KafkaScheduleNotRead', 'lost'),
      firing('KafkaHeapAlmostFull', 'production'),
      firing('KafkaTooManyProducers', 'production'),
      firing('KafkaConnectMissingData', 'laptop'),
      firing('KafkaConnectNotDelivered', 'production'),
      firing('KafkaCertificateExpiring', 'laptop'),
    ]),
  ];
  writeFileSync(join(directory, 'rules.yml'), monitoringFile('rules.yml'));
  const tests = [{ interval: '1m', input_series: input, promql_expr_test: checks }];
  writeFileSync(join(directory, 'test.yml'), JSON.stringify({ rule_files: ['rules.yml'], tests }));
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', 'test.yml'], { cwd: directory, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
});
