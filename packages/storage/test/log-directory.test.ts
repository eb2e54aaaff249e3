import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { defaultLogConfig, formatDirectory, LogManager, type Log, StorageError } from '@millrace/storage';
import { describe, expect, test } from 'vitest';
import { asClient, batchOf, valuesFrom } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks, ofFullDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofFailedDisks, ...ofFullDisks);

const OLD_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const NEW_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAABQ';
const paths = ['/one', '/two'];

interface Story {
  node: SimulatedNode;
  open: () => Promise<LogManager>;
  /** Kills the process and starts it again. */
  restart: (options?: { powerLost: boolean }) => Promise<LogManager>;
}

/** Runs a story on a node with two log directories. */
async function onTwoDisks(story: (story: Story) => Promise<void>, seed = 1): Promise<void> {
  const simulation = new Simulation(seed);
  const node = simulation.node('node');
  for (const [index, path] of paths.entries())
    formatDirectory(node.platform.files, path, {
      version: 1,
      clusterId: 'cluster',
      nodeId: 1,
      directoryId: `AAAAAAAAAAAAAAAAAAAA${index}g`,
    });
  const open = () => LogManager.open({ platform: node.platform, directories: paths, clusterId: 'cluster', nodeId: 1 });
  const restart = async (options = { powerLost: false }): Promise<LogManager> => {
    node.crash(options);
    node.restart();
    return open();
  };
  await simulation.complete(story({ node, open, restart }), { maxTimeMs: 600_000 });
}

function create(manager: LogManager, topicId: string, directory?: number, topic = 'orders'): Log {
  const given = directory === undefined ? {} : { directory: manager.directories[directory]! };
  return manager.create({ topic, partition: 0, topicId, config: { ...defaultLogConfig }, ...given });
}

async function fill(log: Log, values: readonly string[]): Promise<void> {
  for (const value of values) log.append(batchOf([value]), asClient);
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
}

const tenValues = Array.from({ length: 10 }, (_, index) => `old${index}`);

test('a partition moves to a log directory in which a full disk has interrupted its creation', () =>
  onTwoDisks(async ({ node, open, restart }) => {
    const manager = await open();
    node.disk.faults.capacityBytes = node.disk.tree.usedBytes;
    expect(() => create(manager, OLD_TOPIC_ID, 0)).toThrow('no space');
    node.disk.faults.capacityBytes = Infinity;
    while (manager.directories[0]!.space.isFull) await new Promise<void>((resolve) => node.platform.timers.schedule(1000, resolve));
    const current = create(manager, OLD_TOPIC_ID, 1);
    const future = manager.directories[0]!.createFuture(current);
    await fill(future, ['a']);
    await manager.replace(current, future);
    const found = (await restart()).get('orders', 0)!;
    expect([found.directory, await valuesFrom(found, 0)]).toEqual(['/one/orders-0', ['a']]);
  }));

describe('a new topic with the name of a deleted one', () => {
  const waysToRemove: [string, (manager: LogManager, log: Log) => void][] = [
    ['deleted', (manager, log) => void manager.delete(log)],
    ['set aside as a stray', (manager, log) => void manager.setAsideAsStray(log)],
    ['left in place', () => {}],
  ];
  test.each(waysToRemove)('keeps its records over a kill if the old log was %s', (_, remove) =>
    onTwoDisks(async ({ open, restart }) => {
      const manager = await open();
      const old = create(manager, OLD_TOPIC_ID, 0);
      await fill(old, tenValues);
      old.deleteRecordsBefore(8);
      await manager.checkpointLogStartOffsets();
      await manager.checkpointRecoveryPoints();
      await manager.checkpointHighWatermarks();
      remove(manager, old);
      await fill(create(manager, NEW_TOPIC_ID, 0), ['a', 'b', 'c']);
      const found = (await restart()).get('orders', 0)!;
      expect(found).toMatchObject({ topicId: NEW_TOPIC_ID, logStartOffset: 0, logEndOffset: 3, highWatermark: 0, recoveryPoint: 0 });
      expect(await valuesFrom(found, 0)).toEqual(['a', 'b', 'c']);
    }),
  );

  test('is not affected by a checkpoint that was being written during its creation', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      await onTwoDisks(async ({ node, open, restart }) => {
        const manager = await open();
        const old = create(manager, OLD_TOPIC_ID, 0);
        await fill(old, tenValues);
        old.deleteRecordsBefore(8);
        node.disk.faults.slowness = 1 + (seed % 7);
        void manager.checkpointLogStartOffsets();
        await new Promise<void>((resolve) => node.platform.timers.schedule(seed / 8, resolve));
        manager.setAsideAsStray(old);
        const log = create(manager, NEW_TOPIC_ID, 0);
        log.append(batchOf(['a', 'b', 'c']), asClient);
        await log.flush();
        const found = (await restart({ powerLost: seed % 2 === 0 })).get('orders', 0)!;
        expect([seed, found.logStartOffset, found.logEndOffset]).toEqual([seed, 0, 3]);
      }, seed);
    }
  });
});

describe('after a truncation, the checkpoints from before it', () => {
  test('do not hide new records, nor make them committed, if an unclean leader had fewer', () =>
    onTwoDisks(async ({ open, restart }) => {
      const manager = await open();
      const log = create(manager, OLD_TOPIC_ID, 0);
      await fill(log, tenValues);
      log.deleteRecordsBefore(8);
      await manager.checkpointLogStartOffsets();
      await manager.checkpointHighWatermarks();
      log.truncateTo(3);
      log.append(batchOf(['a', 'b', 'c']), { ...asClient, leaderEpoch: 1 });
      await log.flush();
      const found = (await restart()).get('orders', 0)!;
      expect(found).toMatchObject({ logStartOffset: 3, logEndOffset: 6, highWatermark: 3 });
      expect(await valuesFrom(found, 3)).toEqual(['a', 'b', 'c']);
    }));

  test('do not make new records committed if a crash came before they were renewed', () =>
    onTwoDisks(async ({ node, open, restart }) => {
      await fill(create(await open(), OLD_TOPIC_ID, 0), ['a', 'b']);
      node.platform.files.replace('/one/replication-offset-checkpoint', new TextEncoder().encode('0\n1\norders 0 10\n'));
      const log = (await restart()).get('orders', 0)!;
      log.append(batchOf(['c']), asClient);
      await log.whenWritten(3);
      expect((await restart()).get('orders', 0)).toMatchObject({ logEndOffset: 3, highWatermark: 2 });
    }));

  test('do not make new records synced', () =>
    onTwoDisks(async ({ open, restart }) => {
      const manager = await open();
      const log = create(manager, OLD_TOPIC_ID, 0);
      await fill(log, tenValues);
      await manager.checkpointRecoveryPoints();
      log.truncateTo(5);
      log.append(batchOf(['a', 'b']), { ...asClient, leaderEpoch: 1 });
      await log.whenWritten(7);
      const found = (await restart()).get('orders', 0)!;
      expect(found.logEndOffset).toBe(7);
      expect(found.flushedOffset).toBeLessThanOrEqual(5);
    }));
});

test('a directory with the marker of another shutdown was not shut down cleanly, because it may be an older copy', () =>
  onTwoDisks(async ({ node, open }) => {
    const { files } = node.platform;
    await (await open()).shutdown(5);
    const older = files.readAll('/two/.kafka_cleanshutdown').slice();
    const manager = await open();
    expect(manager.cleanShutdownBrokerEpoch).toBe(5);
    await manager.shutdown(9);
    files.replace('/two/.kafka_cleanshutdown', older);
    const again = await open();
    expect(again.cleanShutdownBrokerEpoch).toBeNull();
    await again.shutdown(10);
  }));

describe('a damaged checkpoint file', () => {
  const names = ['recovery-point-offset-checkpoint', 'log-start-offset-checkpoint', 'replication-offset-checkpoint'];
  const contents: [string, string][] = [
    ['an empty', ''],
    ['a cut', '0\n2\norders 0 1'],
    ['a binary', '\0\0\0\0'],
    ['a textual', '0\n1\norders 0 many\n'],
  ];
  test.each(names.flatMap((name) => contents.map(([kind, content]) => [kind, name, content] as const)))(
    '%s %s is ignored, with a warning unless it is empty',
    (_, name, content) =>
      onTwoDisks(async ({ node, open }) => {
        const manager = await open();
        await fill(create(manager, OLD_TOPIC_ID, 1), ['a', 'b']);
        await manager.shutdown(1);
        node.platform.files.replace(`/two/${name}`, new TextEncoder().encode(content));
        const again = await open();
        expect(again.directories.map(({ error }) => error)).toEqual([null, null]);
        expect(await valuesFrom(again.get('orders', 0)!, 0)).toEqual(['a', 'b']);
        expect(node.logger.lines.filter((line) => line.includes(name))).toHaveLength(content === '' ? 0 : 1);
        await again.shutdown(2);
      }),
  );
});

describe('a log directory that fails during the start', () => {
  const failures: [string, string, string][] = [
    ['the lock', 'lock', '/two/'],
    ['the list of its logs', 'list', '/two'],
    ['a log', 'open', '/two/orders-0/'],
    ['the last log', 'open', '/two/payments-0/'],
  ];
  test.each(failures)('reports its partitions as offline, not as absent, if %s fails', (_, operation, path) =>
    onTwoDisks(async ({ node, open }) => {
      const manager = await open();
      await fill(create(manager, OLD_TOPIC_ID, 0, 'audit'), ['z']);
      await fill(create(manager, OLD_TOPIC_ID, 1, 'orders'), ['a', 'b']);
      await fill(create(manager, OLD_TOPIC_ID, 1, 'payments'), ['c']);
      await manager.shutdown(1);
      node.disk.failNext(operation, 'EIO', path);
      const degraded = await open();
      expect(degraded.directories.map(({ error }) => error?.kind ?? null)).toEqual([null, 'io']);
      expect(degraded.find('audit', 0, OLD_TOPIC_ID)).toMatchObject({ state: 'online' });
      for (const topic of ['orders', 'payments']) expect(degraded.find(topic, 0, OLD_TOPIC_ID)).toMatchObject({ state: 'offline' });
      // Created while the node runs: the failed directory cannot have it.
      await fill(create(degraded, NEW_TOPIC_ID, undefined, 'refunds'), ['d']);
      await degraded.shutdown(2);
      const healthy = await open();
      for (const topic of ['audit', 'orders', 'payments']) expect(healthy.find(topic, 0, OLD_TOPIC_ID)).toMatchObject({ state: 'online' });
      expect(healthy.find('refunds', 0, NEW_TOPIC_ID)).toMatchObject({ state: 'online' });
      expect(healthy.find('returns', 0, NEW_TOPIC_ID)).toEqual({ state: 'absent' });
      expect(await valuesFrom(healthy.get('orders', 0)!, 0)).toEqual(['a', 'b']);
      await healthy.shutdown(3);
    }),
  );

  test.each(['exists', 'makeDirectory'])('goes offline if %s fails for a new partition', (operation) =>
    onTwoDisks(async ({ node, open }) => {
      const manager = await open();
      node.disk.failNext(operation, 'EIO', '/two/orders-0');
      expect(() => create(manager, NEW_TOPIC_ID, 1)).toThrow(StorageError);
      expect(manager.directories.map(({ error }) => error?.kind ?? null)).toEqual([null, 'io']);
      await manager.shutdown(1);
    }),
  );

  test('may have a partition whose creation failed halfway, so no other directory gets it', () =>
    onTwoDisks(async ({ node, open }) => {
      const manager = await open();
      node.disk.failNext('list', 'ENOSPC', '/two/orders-0');
      expect(() => create(manager, NEW_TOPIC_ID, 1)).toThrow('no space left on the device');
      expect(manager.find('orders', 0, NEW_TOPIC_ID)).toMatchObject({ state: 'offline' });
      await manager.shutdown(1);
      expect((await open()).find('orders', 0, NEW_TOPIC_ID)).toMatchObject({ state: 'online' });
    }));

  test('stops the start if no other directory is online', () =>
    onTwoDisks(async ({ node, open }) => {
      for (const path of paths) node.disk.failNext('lock', 'EROFS', path);
      await expect(open()).rejects.toMatchObject({ name: 'StorageError', kind: 'io' });
      await (await open()).shutdown(1);
    }));
});

describe('two copies of a partition in two directories', () => {
  test.each([0, 1])('are distinguished by topic ID if one belongs to a deleted topic (new copy in directory %i)', (directory) =>
    onTwoDisks(async ({ node, open }) => {
      const manager = await open();
      await fill(create(manager, OLD_TOPIC_ID, 1 - directory), ['old']);
      const old = manager.get('orders', 0)!;
      // The disk is read-only when the topic is deleted, so the directory keeps its name.
      node.disk.failNext('rename', 'EROFS', '/orders-0');
      await expect(manager.delete(old)).rejects.toThrow('EROFS');
      await fill(create(manager, NEW_TOPIC_ID), ['new']);
      await manager.shutdown(1);

      const again = await open();
      expect(again.logs()).toHaveLength(2);
      const found = again.find('orders', 0, NEW_TOPIC_ID);
      expect(found).toMatchObject({ state: 'online' });
      again.setAsideAsStray(again.logs().find((log) => log.topicId === OLD_TOPIC_ID)!);
      expect(again.logs()).toEqual([again.get('orders', 0)]);
      expect(await valuesFrom(again.get('orders', 0)!, 0)).toEqual(['new']);
      expect(node.platform.files.list(paths[1 - directory]!).filter((name) => name.endsWith('-stray'))).toHaveLength(1);
      await again.shutdown(2);
    }),
  );

  // A crash can leave both when a move between directories is almost complete.
  test.each([
    { more: null, assigned: 0, kept: '/one/orders-0' },
    { more: null, assigned: 1, kept: '/two/orders-0' },
    { more: 0, assigned: 1, kept: '/one/orders-0' },
    { more: 1, assigned: 0, kept: '/two/orders-0' },
  ])('of the same topic: keeps $kept if $more has more records and $assigned is assigned', ({ more, assigned, kept }) =>
    onTwoDisks(async ({ node, open }) => {
      const manager = await open();
      await fill(create(manager, OLD_TOPIC_ID, 0), ['a']);
      await manager.shutdown(1);
      const { files } = node.platform;
      files.makeDirectory('/two/orders-0');
      for (const name of files.list('/one/orders-0')) files.replace(`/two/orders-0/${name}`, files.readAll(`/one/orders-0/${name}`));

      const again = await open();
      expect(again.logs()).toHaveLength(2);
      if (more !== null) await fill(again.directories[more]!.logs.get('orders-0')!, ['b']);
      again.resolveCopies(() => again.directories[assigned]!.directoryId!);
      expect(again.logs().map(({ directory }) => directory)).toEqual([kept]);
      const strays = paths.flatMap((path) => files.list(path)).filter((name) => name.endsWith('-stray'));
      expect(strays).toHaveLength(1);
      await again.shutdown(2);
    }),
  );
});

test.each(['synced', 'unsynced'])('a log that is set aside for lack of its topic ID has lost %s records', (loss) =>
  onTwoDisks(async ({ node, open, restart }) => {
    const manager = await open();
    const log = create(manager, OLD_TOPIC_ID, 0);
    log.append(batchOf(['a']), asClient);
    await log.whenWritten(1);
    if (loss === 'synced') await log.flush();
    await manager.checkpointRecoveryPoints();
    const { files } = node.platform;
    for (const name of files.list(log.directory))
      if (/^partition\.metadata$|summary/.test(name)) files.removeSync(`${log.directory}/${name}`);
    const again = await restart();
    again.setAsideAsStray(again.get('orders', 0));
    expect(again.lossOf('orders', 0)).toBe(loss);
    expect((await restart()).lossOf('orders', 0)).toBe(loss);
  }),
);
