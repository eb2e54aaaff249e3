import { describe, expect, test } from 'vitest';
import { clientMetricsOptions, runClientMetrics } from '../src/tools/client-metrics.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const configs = { 'client-metrics:shops': { metrics: 'org.apache.kafka.producer' } };

async function run(args: string, changes: unknown[] = []): Promise<string> {
  const io = fakeIo();
  const admin = await brokerWith({ configs });
  await runClientMetrics(clientMetricsOptions(args.split(' '), io), admin, io);
  for (const [, [{ changes: list, ...resource }]] of admin.calls) changes.push([resource, list]);
  return io.printed();
}

describe('kafka-client-metrics', () => {
  test('creates a subscription, and removes settings that are empty', async () => {
    const changes: unknown[] = [];
    expect(await run('--alter --name shops --metrics * --interval 1000 --match=', changes)).toBe(
      'Altered client metrics config for shops.\n',
    );
    expect(changes).toEqual([
      [
        { type: 'client-metrics', name: 'shops' },
        [
          { name: 'interval.ms', value: '1000' },
          { name: 'metrics', value: '*' },
          { name: 'match', value: null },
        ],
      ],
    ]);
    expect(await run('--alter --generate-name --metrics *')).toMatch(/^Altered client metrics config for [\w-]{22}\.$/m);
  });

  test('joins repeated lists, resets the interval, and says that a subscription does not exist', async () => {
    const changes: unknown[][] = [];
    await run('--alter --name shops --metrics a,b --metrics c --interval=', changes);
    expect(changes[0]![1]).toEqual([
      { name: 'interval.ms', value: null },
      { name: 'metrics', value: 'a,b,c' },
    ]);
    expect(await run('--describe --name nope')).toBe("The client metric resource nope doesn't exist and doesn't have dynamic config.\n");
  });

  test("lists, describes and deletes subscriptions with the words of Kafka's tool", async () => {
    expect(await run('--list')).toBe('shops\n');
    expect(await run('--describe')).toBe(
      'Client metrics configs for shops are:\n  interval.ms=300000\n  match=\n  metrics=org.apache.kafka.producer\n',
    );
    const changes: unknown[] = [];
    expect(await run('--delete --name shops', changes)).toBe('Deleted client metrics config for shops.\n');
    expect(changes).toEqual([[{ type: 'client-metrics', name: 'shops' }, [{ name: 'metrics', value: null }]]]);
  });

  test.each([
    ['--list --describe', 'Command must include exactly one action: --alter, --delete, --describe or --list'],
    ['--alter --metrics *', 'One of --name or --generate-name must be specified with --alter.'],
    ['--delete', 'A client metrics resource name must be specified with --delete.'],
    ['--list --name a', "Option --name can't be used with option --list"],
  ])('refuses %s', (args, message) => {
    expect(() => clientMetricsOptions(args.split(' '), fakeIo())).toThrow(message);
  });
});
