/** Every setting in the ConfigDefs of Apache's worker, MirrorMaker and file connectors works, is refused, or is listed. */
import { join } from 'node:path';
import { mirrorCheckpoint, mirrorHeartbeat, mirrorSource } from '@millrace/connect-mirror';
import { connectorOptions, distributedTable, Plugins, unclassifiedOptions, unknownWorkerSettings } from '@millrace/connect/internal';
import { expect, test } from 'vitest';
import { succeed } from '../compatibility/foreign-process.js';
import { javaConnect, quickJvm, titled } from '../compatibility/foreign-programs.js';

const { classPath, missing } = javaConnect();

test.skipIf(missing !== null)(titled("knows all of Apache's settings", missing), async () => {
  const connectors = new Plugins([mirrorSource, mirrorCheckpoint, mirrorHeartbeat]).connectors.all;
  const program = join(import.meta.dirname, 'ConnectSettings.java');
  const output = await succeed('java', [...quickJvm, '-cp', classPath, program, ...connectors.map(({ name }) => name)]);
  const rows = output.split('\n').map((line) => line.split('\t'));
  const defaultsOf = (owner) => new Map(rows.filter((row) => row[0] === owner).map(([, name, fallback]) => [name, fallback]));

  const worker = defaultsOf('worker');
  expect(worker.size).toBeGreaterThan(100);
  expect(unknownWorkerSettings([...worker.keys()])).toEqual([]);
  // Sources and sinks have shorter defaults of their own, which connect-defaults.long.test.ts checks.
  expect(worker.get('offset.flush.interval.ms')).toBe('60000');
  worker.set('offset.flush.interval.ms', '');
  for (const { name, default: fallback } of distributedTable.values())
    if (worker.has(name)) expect(fallback ?? '', name).toBe(worker.get(name));
  for (const connector of connectors) {
    const names = [...defaultsOf(connector.name).keys()].filter((name) => !(name in connectorOptions));
    expect(names).not.toEqual([]);
    expect(unclassifiedOptions(connector, names)).toEqual([]);
  }
});
