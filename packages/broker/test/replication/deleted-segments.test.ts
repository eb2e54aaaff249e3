/** An operator deletes the oldest segments. The log may start after them only if no replica can have a copy. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const settings = { 'min.insync.replicas': '1', 'broker.session.timeout.ms': '1500' };
const DIRECTORY = '/data/t-0';
const logOf = (story: ClusterStory, id: number) => story.replica(id, 't').log;
const saidLost = (story: ClusterStory, id: number) =>
  story.member(id).host.logger.lines.filter((line) => line.includes('the oldest segments are missing on all replicas'));

/** Writes one record to each of four segments on all brokers. */
async function fill(story: ClusterStory, ids: number[]) {
  await story.createTopic('t', 1, ids.length);
  await story.wait(300);
  for (const value of 'abcd') {
    for (const id of ids) logOf(story, id).roll();
    await story.produceTo(await story.leaderOf('t'), 't', batch([value]));
  }
  await story.until(() => ids.every((id) => logOf(story, id).highWatermark === 4));
  for (const id of ids) await logOf(story, id).flush();
}

function deleteFirst(story: ClusterStory, id: number, count: number, withSummaries: boolean) {
  const { files } = story.member(id).host.platform;
  const pattern = new RegExp(`${withSummaries ? '' : '^'}0{19}[0-${count - 1}]\\.`);
  for (const name of files.list(DIRECTORY)) if (pattern.test(name)) files.removeSync(`${DIRECTORY}/${name}`);
}

test.each([false, true])('a single node serves the rest, and logs the loss (summaries deleted too: %s)', (withSummaries) =>
  tellCluster(1, settings, async (story) => {
    await fill(story, [1]);
    deleteFirst(story, 1, 2, withSummaries);
    await story.stop(1);
    await story.restart(1);
    // Clients give up after CORRUPT_MESSAGE.
    expect([ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.OFFSET_OUT_OF_RANGE]).toContain((await story.fetchFrom(1, 't', 0)).errorCode);
    await story.until(() => !logOf(story, 1).damage.needsRepair);
    expect(saidLost(story, 1)).toEqual([expect.stringMatching(/firstOffset\W+0.*lastOffset\W+1/)]);
    story.crash(1, { powerLost: false });
    await story.restart(1);
    expect([logOf(story, 1).logStartOffset, logOf(story, 1).damage.needsRepair]).toEqual([2, false]);
    expect(valuesIn((await story.fetchFrom(1, 't', 2)).records)).toEqual(['2:c']);
  }),
);

test('the start waits for a replica that is down, and moves only past what all replicas lack', () =>
  tellCluster(3, settings, async (story) => {
    await fill(story, [1, 2, 3]);
    deleteFirst(story, 3, 1, true);
    await story.stop(3);
    for (const id of [1, 2]) deleteFirst(story, id, 3, id === 1);
    for (const id of [1, 2]) await story.stop(id);
    await Promise.all([story.restart(1), story.restart(2)]);
    await story.wait(5000);
    expect([1, 2].map((id) => logOf(story, id).logStartOffset)).toEqual([0, 0]);
    await story.restart(3);
    await story.until(() => [1, 2, 3].every((id) => !logOf(story, id).damage.needsRepair && logOf(story, id).logStartOffset === 1));
    expect([1, 2, 3].flatMap((id) => saidLost(story, id))).not.toEqual([]);
    for (const id of [1, 2, 3]) {
      const { files, segments } = logOf(story, id);
      expect(segments.all.flatMap((segment) => valuesIn(files.readAll(segment.pathOf('.log'))))).toEqual(['1:b', '2:c', '3:d']);
    }
  }));

test('corrupt bytes at the start of a log are given up only on command', () =>
  tellCluster(1, settings, async (story) => {
    await fill(story, [1]);
    const file = logOf(story, 1).files.open(logOf(story, 1).segments.at(0)!.pathOf('.log'), 'readWrite');
    file.truncate(10);
    file.close();
    await story.stop(1);
    await story.restart(1);
    await story.until(() => story.replica(1, 't').lostOffsets.length > 0);
    expect(logOf(story, 1).logStartOffset).toBe(0);
  }));

test.each(['the scrubber', 'recovery'])('damage that %s has found is no torn write after the checkpoint is lost', (finder) =>
  tellCluster(1, settings, async (story) => {
    await fill(story, [1]);
    await story.produceTo(1, 't', batch(['e']));
    const { files, segments, damage } = logOf(story, 1);
    const file = files.open(segments.active.pathOf('.log'), 'readWrite');
    file.writeSync(Uint8Array.of(0xff), 0, 1, 62);
    file.close();
    if (finder === 'recovery') {
      await logOf(story, 1).flush();
      await story.node(1).node.logs.checkpointRecoveryPoints();
      story.crash(1, { powerLost: false });
      await story.restart(1);
    } else await damage.verify();
    await story.wait(200);
    logOf(story, 1).files.replace('/data/recovery-point-offset-checkpoint', Buffer.from('0\n'));
    story.crash(1, { powerLost: true });
    await story.restart(1);
    expect(valuesIn((await story.fetchFrom(1, 't', 4)).records)).toEqual(['4:e']);
  }),
);
