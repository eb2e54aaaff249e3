/** A sync on the event loop stops a whole node for as long as its disk is busy. Only the start and the stop may make one. */
import type { Platform } from '@millrace/platform';
import { expect, onTestFinished, test } from 'vitest';
import { runCluster } from './cluster.js';
import { runOneBroker } from './one-broker.js';
import { seeds } from '../settings/seeds.js';

/** The marker of a clean stop, and the one case of docs/reference/cluster.md that these stories reach. */
const allowed = /writeCleanShutdown|OffsetCheckpoint\.forget/;

test('one broker makes no sync on the event loop while it serves', { timeout: 300_000 }, () => expectNoBlockingSync(runOneBroker));

test('a cluster makes no sync on the event loop while it serves', () => expectNoBlockingSync(runCluster));

async function expectNoBlockingSync(run): Promise<void> {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 20;
  onTestFinished(() => void (Error.stackTraceLimit = stackTraceLimit));
  const serving = new WeakSet<object>();
  const blocking = new Set<string>();
  const seen = { atStart: 0, inPool: 0 };
  const wrap = (platform: Platform): Platform => {
    const { files } = platform;
    const note = (): void => {
      if (serving.has(files)) blocking.add(new Error('a sync on the event loop').stack!);
      else seen.atStart++;
    };
    const open = files.open.bind(files);
    files.open = (path, mode) => {
      const file = open(path, mode);
      file.syncSync = preceded(file.syncSync.bind(file), note);
      return file;
    };
    files.syncDirectory = preceded(files.syncDirectory.bind(files), note);
    files.syncDirectoryAsync = preceded(files.syncDirectoryAsync.bind(files), () => (seen.inPool += Number(serving.has(files))));
    return platform;
  };
  for (const seed of seeds({ short: 3, full: 30 }))
    await run(seed, { wrap, onStarted: ({ node }) => void serving.add(node.platform.files) });
  expect([...blocking].filter((stack) => !allowed.test(stack))).toEqual([]);
  expect(seen.atStart).toBeGreaterThan(0);
  expect(seen.inPool).toBeGreaterThan(0);
}

function preceded<A extends unknown[], R>(call: (...args: A) => R, first: () => unknown): (...args: A) => R {
  return (...args) => {
    first();
    return call(...args);
  };
}
