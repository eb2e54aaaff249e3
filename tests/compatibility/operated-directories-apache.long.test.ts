/** If Apache Kafka serves a directory correctly after an operator has worked on it, Millrace must too. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { memoryFiles } from '@millrace/platform/memory';
import { repairLog } from '@millrace/storage';
import { expect, onTestFinished, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { javaClients, quickJvm, titled } from './foreign-programs.js';
import { operatedDirectory } from './operated-directories.js';
import { contentOf, type Image, PARTITION, ROOT, type Served, servedBy, withLog, writeImage } from './served-directories.js';

const { classPath, missing } = javaClients();
const decoded = (fetch) => ({ ...fetch, bytes: Buffer.from(fetch.bytes, 'base64') });

async function servedByApache(images: readonly Image[]): Promise<Served[]> {
  const root = mkdtempSync(join(tmpdir(), 'millrace-operated-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const directories = images.map((image, index) => {
    mkdirSync(join(root, `${index}`, PARTITION), { recursive: true });
    for (const [path, bytes] of image) writeFileSync(join(root, `${index}`, path), bytes);
    return join(root, `${index}`, ROOT);
  });
  const program = join(import.meta.dirname, 'java/logs/ServeLogs.java');
  await promisify(execFile)('java', ['-Xmx512m', ...quickJvm, '-cp', classPath, program, ...directories]);
  return directories.map((directory) => {
    const { committed, all, ...served } = JSON.parse(readFileSync(join(directory, 'served.json'), 'utf8'));
    return { ...served, ...contentOf(committed.map(decoded), all.map(decoded)) };
  });
}

/** What must be equal if a log serves the truth. Records that retention had deleted or that a later one replaces may be back. */
function essenceOf(served: Served, truth: Served): unknown {
  const records = served.records.filter(({ offset }) => offset >= truth.startOffset);
  const latest = new Map(records.map((record) => [record.key, record]));
  const values = records.filter((record) => record.value !== null && latest.get(record.key) === record);
  return {
    hasFailed: served.hasFailed,
    stableOffset: Math.max(served.stableOffset, truth.startOffset),
    endOffset: served.endOffset,
    values,
  };
}

/** A log that lacks a batch is not correct, even if that batch was aborted or is outdated. */
function isCorrect(served: Served, truths: readonly Served[]): boolean {
  const offsets = new Set(served.batches);
  return truths.some(
    (truth) => truth.batches.every((offset) => offsets.has(offset)) && isDeepStrictEqual(essenceOf(served, truth), essenceOf(truth, truth)),
  );
}

/**
 * Where the offsets begin that no file has, because a restore has overwritten their segment; null if there are none. Apache Kafka skips them,
 * which is right only if compaction happened to leave nothing there. A broker cannot know that, so it may report them, or end its log there.
 */
async function firstOverwritten(restored: Image, image: Image, truth: Served): Promise<number | null> {
  const { endOffset } = await withLog(writeImage(memoryFiles(), restored), servedBy);
  const next = image.get(`${PARTITION}/${String(endOffset).padStart(20, '0')}.log`);
  return endOffset > truth.startOffset && !(next?.length > 0) ? endOffset : null;
}

test.skipIf(missing !== null)(titled('serves each directory that Apache Kafka serves correctly', missing), async () => {
  const cases = [];
  for (const seed of seeds({ ci: 60, short: 150, full: 2000, failedOnce: [86, 98, 137, 208, 378, 470, 480, 597, 780] })) {
    const { sources, ...directory } = await operatedDirectory(seed);
    const truths = await Promise.all(sources.map((source) => withLog(writeImage(memoryFiles(), source), servedBy)));
    cases.push({ seed, truths, ...directory });
  }
  const ofApache = await servedByApache(cases.map(({ image }) => image));
  const correct = cases.filter(({ truths }, index) => isCorrect(ofApache[index], truths));
  // A broken oracle would excuse everything.
  expect(cases.filter((one) => one.operation === 'one copy' && !correct.includes(one)).map(({ seed }) => seed)).toEqual([]);
  const wrong: string[] = [];
  for (const { seed, operation, hasSummaries, image, truths, restored } of correct) {
    const overwritten = restored === null ? null : await firstOverwritten(restored, image, truths[0]);
    await withLog(writeImage(memoryFiles(), image), async (log) => {
      await log.damage.verify();
      // An older index or list of leader epochs can contradict the batches. A broker repairs that by itself, and keeps the records.
      while (log.damage.needsRepair && log.damage.ranges.every(({ isOnlyEpoch }) => isOnlyEpoch))
        await repairLog(log, { sources: [], maySkip: () => false, mayMerge: false });
      if (
        overwritten === log.logEndOffset ||
        isDeepStrictEqual(
          log.damage.ranges.map(({ firstOffset }) => firstOffset),
          [overwritten],
        )
      )
        return;
      const damage = log.damage.ranges.map(({ firstOffset, endOffset, reason }) => `${firstOffset} to ${endOffset}: ${reason}`);
      if (damage.length > 0 || !isCorrect(await servedBy(log), truths))
        wrong.push(`seed ${seed}, ${operation} ${hasSummaries ? 'with' : 'without'} summaries: ${damage[0] ?? 'wrong records'}`);
    });
  }
  expect(wrong, `of ${correct.length} directories`).toEqual([]);
});
