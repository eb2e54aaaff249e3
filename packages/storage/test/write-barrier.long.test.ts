/** The changes whose syncs run in the thread pool: none blocks, and a crash in any of their file calls leaves a log that is whole. */
import { Simulation } from '@millrace/platform/simulated';
import { defaultLogConfig, formatDirectory, type Log, type LogConfig, LogManager } from '@millrace/storage';
import { restartAfterRemote, snapshotAt } from '@millrace/storage/tiering';
import { expect, test } from 'vitest';
import { asClient, batchOf, bytesAt, valuesFrom } from './world.js';
import { caseCount } from '@millrace/tests/settings/seeds.js';

interface Change {
  config?: Partial<LogConfig>;
  /** Changes a log of `ab cd ef`, and returns the log that then gets `X`. */
  run(log: Log, logs: LogManager): Log | Promise<Log>;
  /** What a crash may leave, as "records@end offset", besides `after`. */
  between: RegExp;
  after: string;
  check?(log: Log, state: string): void;
}

const partition = { topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' };
const tiering = { localRetentionMs: -1, localRetentionBytes: -1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };

const changes: Record<string, Change> = {
  truncation: {
    run(log) {
      log.truncateTo(3);
      log.truncateTo(1);
      return log;
    },
    between: /^(abcdef@6|abcd@4|abc@3|ab@2|a@1)$/,
    after: 'aX@2',
    check: (log, state) => expect(log.highWatermark).toBeLessThanOrEqual(state === 'aX@2' ? 1 : 6),
  },
  'a restart at a later offset': {
    run(log) {
      log.truncateFullyAndStartAt(20);
      return log;
    },
    between: /^(abcdef@6|abcd@4|ab@2|@0|@20)$/,
    after: 'X@21',
  },
  'a restart after remote records': {
    config: { tiering },
    run(log) {
      const leaderEpochs = [{ epoch: 0, startOffset: 0 }];
      restartAfterRemote(log, { offset: 20, logStartOffset: 0, leaderEpochs, producerSnapshot: snapshotAt(log, 4) });
      return log;
    },
    between: /^(abcdef@6|abcd@4|ab@2|@0|@20)$/,
    after: 'X@21',
    check(log) {
      if (log.logEndOffset >= 20) expect([log.leaderEpochs.epochAt(10), log.activeProducers()[0]?.lastSequence]).toEqual([0, 3]);
    },
  },
  retention: {
    run(log) {
      log.startRetention(2 ** 52);
      return log;
    },
    between: /^(((ab)?cd)?ef)?(@6|X@7)$/,
    after: 'X@7',
  },
  compaction: {
    config: { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0 },
    async run(log, logs) {
      await logs.cleaner.cleanNow();
      expect(log.segments.all).toHaveLength(2);
      return log;
    },
    between: /^abcdef@6$/,
    after: 'abcdefX@7',
  },
  'a new topic with the name of a deleted one': {
    run(log, logs) {
      logs.delete(log).catch(() => {});
      return logs.create({ ...partition, topicId: 'AAAAAAAAAAAAAAAAAAAABA', config: log.config });
    },
    between: /^(abcdef@6|none|@0)$/,
    after: 'X@1',
    check: (log, state) => expect(log.highWatermark).toBeLessThanOrEqual(state === 'X@1' ? 0 : 6),
  },
  'a move to another directory': {
    async run(log, logs) {
      const future = logs.directories[1]!.createFuture(log);
      for (const offset of [0, 2, 4]) future.appendAsFollower(await bytesAt(log, offset), 0);
      await future.flush();
      logs.replace(log, future).catch(() => {});
      return future;
    },
    between: /^abcdef@6$/,
    after: 'abcdefX@7',
  },
};

/** Returns false if the change needs fewer file calls. */
async function crashIn(change: Change, call: number, seed: number, powerLost: boolean): Promise<boolean> {
  const simulation = new Simulation(seed * 1000 + call);
  const node = simulation.node('node');
  const { files } = node.platform;
  const config = { ...defaultLogConfig, producerIdExpirationMs: 2 ** 63, ...change.config };
  const options = { directories: ['/A', '/Q'], clusterId: 'cluster', nodeId: 1, configOf: () => config };
  let isFlushed = false;
  const live = async (): Promise<void> => {
    for (const path of options.directories)
      formatDirectory(files, path, { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: `BBBBBBBBBBBBBBBBBBBBB${path[1]}` });
    const logs = await LogManager.open({ platform: node.platform, ...options });
    const log = logs.create({ ...partition, config });
    for (const [baseSequence, value] of ['a', 'b', 'c', 'd', 'e', 'f'].entries()) {
      if (baseSequence % 2 === 0) log.roll();
      log.append(batchOf([value], { producerId: 1, producerEpoch: 0, baseSequence }), asClient);
    }
    await log.flush();
    log.updateHighWatermark(6);
    await logs.directories[0]!.checkpointAll();
    // A spy of vitest would keep each of the many simulations in memory.
    const blocking: string[] = [];
    const syncDirectory = files.syncDirectory.bind(files);
    files.syncDirectory = (path) => {
      blocking.push(path);
      syncDirectory(path);
    };
    node.crashAtFileCall(call, { powerLost });
    const changed = await change.run(log, logs);
    changed.append(batchOf(['X']), asClient);
    await changed.flush();
    expect(blocking).toEqual([]);
    isFlushed = true;
  };
  const crashed = new Promise<void>((resolve) => (node.onCrash = resolve));
  const lived = live().catch((error: unknown) => {
    if (!node.crashed) throw error;
  });
  await simulation.complete(Promise.race([crashed, lived]));
  if (!node.crashed) node.crash({ powerLost });
  const again = await simulation.complete(LogManager.open({ platform: node.restart(), ...options }));
  again.resolveCopies(() => undefined);
  const log = again.get('orders', 0);
  const values = log && (await simulation.complete(valuesFrom(log, log.localLogStartOffset)));
  const state = log === undefined ? 'none' : `${values!.join('')}@${log.logEndOffset}`;
  const place = `seed ${seed}, call ${call}`;
  // Records that retention has deleted may come back, so only the end is certain.
  if (isFlushed) expect(state.slice(-change.after.length), place).toBe(change.after);
  if (state !== change.after) expect(state, place).toMatch(change.between);
  if (log !== undefined) change.check?.(log, state);
  return !isFlushed;
}

test.each(Object.entries(changes))('%s survives a crash in each file call', async (_, change) => {
  for (let seed = 1; seed <= caseCount({ short: 6, full: 500 }); seed++) {
    let call = 1;
    while (await crashIn(change, call, seed, seed > 1)) call++;
    expect(call).toBeGreaterThan(10);
  }
});
