/** Refuses changes of a topology that would misread its state, or leave records unprocessed. */
import type { CommittedOffset } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { StreamsError } from '../streams-error.js';
import { changelogName } from '../task/stream-task.js';
import { sourceTopics } from './internal-topics.js';
import { readOffsetMetadata } from './offset-metadata.js';
import { storedWindowSize } from './restore-marks.js';
import { storesOf } from '../topology/topology.js';
import { hasCommittedRecord, offsetLookup, offsetRanges, stableOffsets, type StateCheck } from './topic-records.js';
import { unusedRepartitions } from './topic-warnings.js';

/** A store keeps only the start of each window. `missing` are the internal topics that do not exist. @throws StreamsError */
export function refuseResizedWindows(check: StateCheck, offsets: readonly CommittedOffset[], missing: readonly string[]): void {
  const { topology, applicationId } = check;
  for (const subtopology of topology.subtopologies()) {
    const inputs = sourceTopics(topology, applicationId, subtopology);
    const marks = new Map<string, number>();
    for (const { topic, metadata } of offsets) if (inputs.includes(topic)) readOffsetMetadata(metadata, new Map(), marks);
    for (const store of storesOf(subtopology.nodes)) {
      const { logging, windowSizeMs } = topology.stores.get(store)!;
      if (!logging || windowSizeMs === undefined || missing.includes(changelogName(topology, applicationId, store))) continue;
      const storedMs = storedWindowSize(store, marks) ?? windowSizeMs;
      if (storedMs === windowSizeMs) continue;
      throw new StreamsError(
        `the store ${store} has windows of ${storedMs} ms, which would be misread as windows of ${windowSizeMs} ms. To keep the state, restore the size. To begin with empty windows, give the store another name. ${check.resetAdvice}`,
      );
    }
  }
}

/** Call it when no instance of another topology runs any more, and before the tasks begin. @throws StreamsError */
export async function refuseUnreadRepartitions(check: StateCheck): Promise<void> {
  const { admin, logger } = check;
  for (const topic of await unusedRepartitions(check)) {
    const ranges = await offsetRanges(admin, [topic]);
    const offsets = await stableOffsets(check, ranges);
    const committedIn = offsetLookup(offsets);
    const left = ranges.map((range) => ({ ...range, start: Math.max(range.start, committedIn(range) ?? 0) }));
    if (!(await hasCommittedRecord(check, left))) continue;
    if (offsets.length > 0)
      throw new StreamsError(
        `the repartition topic ${topic} has unprocessed records, and this topology does not read it. To process them, pause the producers of the input, and run the previous topology until its lag is 0. To drop them, delete the topic. Both keep the state`,
      );
    // The offsets of a topic that the group has left expire, so these records may have been processed long ago.
    warn(
      logger,
      'MLR_UNREAD_REPARTITION',
      'the topology does not read a repartition topic of this application that may have unprocessed records. Run the topology that wrote them until its lag is 0, or delete the topic',
      { fields: { topic } },
    );
  }
}
