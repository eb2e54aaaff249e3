/** `--help` responds quickly because it loads little code. Clients, settings and the broker are loaded only when needed. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { bundleProgram } from '../processes/program.js';

/** Enough for the flag parser, Kafka's errors and the names of feature levels. A client would exceed it. */
const MOST_BYTES = 420_000;

const program = bundleProgram('millrace');
const coverage = mkdtempSync(join(tmpdir(), 'millrace-loaded-'));
afterAll(() => {
  program.remove();
  rmSync(coverage, { recursive: true, force: true });
});

interface Coverage {
  result: { url: string }[];
}

/** Total size of the program's files that a run loaded, as reported by the engine. */
function run(...args: string[]): { status: number | null; output: string; loadedBytes: number } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program.path, ...args], {
    encoding: 'utf8',
    env: { ...process.env, NODE_V8_COVERAGE: coverage },
  });
  const [file = ''] = readdirSync(coverage);
  const { result } = JSON.parse(readFileSync(join(coverage, file), 'utf8')) as Coverage;
  rmSync(join(coverage, file));
  const files = result.filter(({ url }) => url.startsWith('file:')).map(({ url }) => fileURLToPath(url));
  return { status, output: stdout + stderr, loadedBytes: files.reduce((sum, path) => sum + statSync(path).size, 0) };
}

const tools = [
  'start',
  'console',
  'topics',
  'produce',
  'consume',
  'profile',
  'console-producer',
  'console-share-consumer',
  'share-groups',
  'streams-groups',
  'transactions',
  'console-consumer',
  'mirror-maker',
  'backup',
  'restore',
  'consumer-groups',
  'dead-letters',
  'get-offsets',
  'streams-application-reset',
  'configs',
  'client-metrics',
  'acls',
  'delegation-tokens',
  'reassign-partitions',
  'leader-election',
  'log-dirs',
  'log-damage',
  'replica-verification',
  'cluster',
  'metadata-quorum',
  'features',
  'gateway',
  'metadata-shell',
  'groups',
  'delete-records',
  'dump-log',
  'producer-perf-test',
  'consumer-perf-test',
  'e2e-latency',
  'verifiable-producer',
  'verifiable-consumer',
  'schema',
  'certificates',
  'storage',
  'broker-api-versions',
  'apply',
  'doctor',
  'health',
  'completion',
];

test('every tool prints its help without loading much code', () => {
  const overview = run('--help');
  expect(overview.loadedBytes).toBeLessThan(MOST_BYTES);
  const named = [...overview.output.matchAll(/^ {2}([a-z\d-]+) {2,}/gm)].map(([, name]) => name);
  expect(named.toSorted()).toEqual(tools.toSorted());
  for (const tool of tools) {
    const { status, output, loadedBytes } = run(tool, '--help');
    expect([tool, status, output.includes('Usage:')]).toEqual([tool, 0, true]);
    expect.soft(loadedBytes, tool).toBeLessThan(MOST_BYTES);
  }
});

test('the measurement counts code that is loaded later', () => {
  const { status, output, loadedBytes } = run('storage', 'info', '--config', '/nowhere');
  expect([status, output]).toEqual([1, expect.stringContaining('/nowhere')]);
  expect(loadedBytes).toBeGreaterThan(MOST_BYTES);
});
