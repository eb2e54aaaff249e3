/** A real broker on a file system that fills up, and with two log directories. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, renameSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Admin } from '@millrace/admin';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { missingKcat, titled } from '../compatibility/foreign-programs.js';
import { BrokerProcess, type BrokerSettings } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

const run = promisify(execFile);
const mayMount = spawnSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'tmpfs', tmpdir()], { stdio: 'ignore' }).status === 0;
const missingForMount = missingKcat() ?? (mayMount ? null : 'needs root, to mount a file system');

let brokerProgram: Program;
let directory: string;
let port: number;
let broker: BrokerProcess;
let admin: Admin;

beforeAll(() => {
  brokerProgram = bundleProgram('millrace-broker');
  return () => brokerProgram.remove();
});

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'millrace-disks-'));
});

afterEach(async () => {
  await admin.close();
  await broker.kill();
  rmSync(directory, { recursive: true, force: true });
});

async function start(settings: BrokerSettings): Promise<void> {
  broker = await BrokerProcess.start(brokerProgram, settings);
  port = settings.advertisedPort ?? broker.port;
  admin = new Admin({ bootstrapServers: `127.0.0.1:${port}` });
}

/** Resolves with the output, and rejects with the errors. */
async function kcat(options: string, input: readonly string[] = []): Promise<string> {
  const running = run('kcat', ['-b', `127.0.0.1:${port}`, ...options.split(' ')], { maxBuffer: 2 ** 27 });
  // kcat may end before it has read everything.
  running.child.stdin!.on('error', () => {}).end(input.map((line) => `${line}\n`).join(''));
  return (await running).stdout;
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
/** Records of 1 KB that begin with their number. */
const records = (from: number, to: number): string[] => range(from, to).map((number) => String(number).padEnd(1000));
const numbersIn = (output: string): number[] => output.split('\n').slice(0, -1).map(Number);
const read = async (topic: string): Promise<number[]> => numbersIn(await kcat(`-C -t ${topic} -p 0 -e -q`));
const PATIENT = '-X enable.idempotence=true -X message.timeout.ms=300000 -X batch.size=100000';
const ONLY_ONCE = '-X retries=0 -X batch.size=100000';

test.skipIf(missingForMount !== null)(titled('a broker survives a full file system, and heals', missingForMount), async () => {
  allowLoggedErrors(`the disk of ${directory} is full`);
  // Only the broker sees the mount, and it ends with the process.
  const runBy = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs -o size=16m tmpfs "$0" && exec "$@"', directory];
  await start({ directory, runBy, properties: { 'offsets.topic.num.partitions': '1' } });
  const mounted = `/proc/${broker.pid}/root${directory}`;
  const timesFull = (): number => broker.errors.filter((line) => line.includes(`the disk of ${directory} is full`)).length;
  await admin.createTopics([{ topic: 'orders' }, { topic: 'bulk' }]);
  await kcat(`-P -t orders ${PATIENT}`, records(0, 100));

  // Another program takes the last byte. The producer waits, and has each record once when that program is gone.
  expect(() => writeFileSync(join(mounted, 'other'), new Uint8Array(2 ** 24))).toThrow('ENOSPC');
  const waiting = kcat(`-P -t orders ${PATIENT}`, records(100, 1000));
  await expect.poll(timesFull).toBe(1);
  await expect(kcat(`-P -t bulk ${ONLY_ONCE}`, records(0, 10))).rejects.toThrow('Disk error');
  const whileFull = await read('orders');
  expect(whileFull).toEqual(range(0, Math.max(100, whileFull.length)));
  rmSync(join(mounted, 'other'));
  await waiting;
  expect(await read('orders')).toEqual(range(0, 1000));

  // A producer fills the disk. The reserve is enough for a new group and for deleting the topic.
  const freeBytes = (): number => statfsSync(mounted).bavail * statfsSync(mounted).bsize;
  // Writes that are under way count twice, so the first error can come early.
  do await expect(kcat(`-P -t bulk ${ONLY_ONCE}`, records(0, 16_000))).rejects.toThrow('Disk error');
  while (freeBytes() >= 2 ** 21);
  expect(freeBytes()).toBeGreaterThan(2 ** 19);
  expect(numbersIn(await kcat('-G group -X auto.offset.reset=earliest -e -q orders'))).toEqual(range(0, 1000));
  await admin.deleteTopics(['bulk']);
  await kcat(`-P -t orders ${PATIENT}`, records(1000, 5000));
  expect(await read('orders')).toEqual(range(0, 5000));
  expect(broker.errors).toHaveLength(timesFull());
  await broker.stop();
});

test.skipIf(missingKcat() !== null)(
  titled('a replica moves under load, across kill -9, off a disk that then fails', missingKcat()),
  async () => {
    const tools = bundleProgram('millrace');
    const [first, second] = [join(directory, 'first'), join(directory, 'second')];
    // The producer must find the broker again after the crash.
    const fixedPort = await freePort();
    const listeners = `PLAINTEXT://127.0.0.1:${fixedPort},CONTROLLER://127.0.0.1:0`;
    const properties = { listeners, 'replica.high.watermark.checkpoint.interval.ms': '200' };
    const settings = { directory: `${first},${second}`, advertisedPort: fixedPort, properties };
    await start(settings);
    const tool = async (name: string, ...options: string[]): Promise<string> =>
      (await run(process.execPath, [tools.path, name, '--bootstrap-server', `127.0.0.1:${port}`, ...options])).stdout;
    const plan = join(directory, 'plan.json');
    const reassign = (...options: string[]): Promise<string> => tool('reassign-partitions', '--reassignment-json-file', plan, ...options);
    const load = { isWanted: true };
    try {
      for (const topic of ['stays', 'moves', 'third', 'lost']) await admin.createTopics([{ topic }]);
      expect(readdirSync(second)).toEqual(expect.arrayContaining(['moves-0', 'lost-0']));
      await kcat(`-P -t moves ${PATIENT}`, records(0, 10_000));
      writeFileSync(plan, JSON.stringify({ version: 1, partitions: [{ topic: 'moves', partition: 0, replicas: [1], log_dirs: [first] }] }));
      await reassign('--execute', '--replica-alter-log-dirs-throttle', '1000');
      expect(await tool('log-dirs', '--describe', '--topic-list', 'moves')).toContain('"isFuture":true');

      let produced = 10_000;
      const producing = (async () => {
        while (load.isWanted) await kcat(`-P -E -t moves ${PATIENT}`, records(produced, (produced += 200)));
      })();
      await expect.poll(() => produced).toBeGreaterThan(10_400);
      await broker.kill();
      broker = await BrokerProcess.start(brokerProgram, settings);
      expect(readdirSync(first)).toContainEqual(expect.stringMatching(/^moves-0\..*-future$/));
      await reassign('--execute', '--additional', '--replica-alter-log-dirs-throttle', '1000000000');
      await expect.poll(() => readdirSync(second)).not.toContain('moves-0');
      expect(await reassign('--verify')).toContain('completed successfully');

      load.isWanted = false;
      await producing;

      renameSync(second, `${second}-gone`);
      allowLoggedErrors(/^(log directory is offline|log failed) .*\/second\b.*\(ENOENT\)/);
      await expect.poll(() => broker.errors.join()).toContain('log directory is offline');
      expect(await tool('log-dirs', '--describe')).toContain('KafkaStorageException');
      await expect(kcat('-P -t lost -X message.timeout.ms=500', ['0'])).rejects.toThrow('Delivery failed');
      await kcat(`-P -t stays ${PATIENT}`, ['0']);
      expect(await read('moves')).toEqual(range(0, produced));
    } finally {
      load.isWanted = false;
      tools.remove();
    }
  },
);
