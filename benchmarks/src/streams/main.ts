/**
 * Compares Kafka Streams with Apache's: the same programs on the same broker in turns, with state in memory. The rates are records in a
 * second of processor time, garbage collection and compilers included. It needs Java and the jars that `.ci/run` fetches.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';

const [count = 600_000, rounds = 1] = process.argv.slice(2).map(Number);
const KEYS = 10_000;
const jars = process.env['MILLRACE_KAFKA_STREAMS_JARS'] ?? join(import.meta.dirname, '../../../tests/.cache/kafka-streams');
const directory = mkdtempSync(join(tmpdir(), 'millrace-bench-'));
const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'));
const bootstrapServers = `${broker.address.host}:${broker.address.port}`;
try {
  const admin = new Admin({ bootstrapServers });
  await admin.createTopics(['events', 'users', 'results'].map((topic) => ({ topic, partitions: 1 })));
  await admin.close();
  const producer = new Producer({ bootstrapServers, lingerMs: 10 });
  for (let user = 0; user < KEYS; user++) void producer.send({ topic: 'users', key: `user-${user}`, value: `name of ${user}` });
  for (let event = 0; event < count; event++) {
    void producer.send({ topic: 'events', key: `user-${(event * 7_919) % KEYS}`, value: `event ${event} `.padEnd(100, 'x') });
    if (event % 10_000 === 0) await producer.flush();
  }
  await producer.close();

  execFileSync('javac', ['-nowarn', '-cp', join(jars, '*'), '-d', directory, join(import.meta.dirname, 'StreamsSubject.java')]);
  const run = (command: string, ...given: string[]): number => {
    const { stdout, stderr } = spawnSync(command, given, { encoding: 'utf8', timeout: 120_000 });
    const rate = Number(stdout.trim().split('\n').at(-1));
    if (!(rate > 0)) throw new Error(`${command} ${given.join(' ')}: ${stderr.slice(-2_000)}`);
    return rate;
  };
  console.log('| a lookup of 10 ms, 100 at once | records per second |\n| --- | --- |');
  for (const guarantee of ['at_least_once', 'exactly_once_v2']) {
    const lookup = ['--conditions=@millrace/source', '--import', 'tsx', join(import.meta.dirname, 'lookup.ts')];
    const rate = run(process.execPath, ...lookup, bootstrapServers, guarantee, String(Math.min(count, 60_000)));
    console.log(`| ${guarantee} | ${rate.toLocaleString('en')} |`);
  }
  console.log('\n| program | Millrace | Apache Kafka | ratio |\n| --- | --- | --- | --- |');
  for (const program of ['stateless', 'aggregate', 'windowed', 'joined']) {
    const node = ['--conditions=@millrace/source', '--import', 'tsx', join(import.meta.dirname, 'subject.ts')];
    const java = ['-Xmx1g', '-cp', `${directory}:${join(jars, '*')}`, 'StreamsSubject'];
    const rates = Array.from({ length: rounds }, () => [
      run(process.execPath, ...node, bootstrapServers, program, String(count)),
      run('java', ...java, bootstrapServers, program, String(count), join(directory, 'state')),
    ]);
    const median = (subject: number): number => rates.map((pair) => pair[subject]!).toSorted((a, b) => a - b)[Math.floor(rounds / 2)]!;
    const [ours, apache] = [median(0), median(1)];
    console.log(`| ${program} | ${ours.toLocaleString('en')} | ${apache.toLocaleString('en')} | ${(ours / apache).toFixed(2)} |`);
  }
} finally {
  await broker.stop();
  rmSync(directory, { recursive: true, force: true });
}
