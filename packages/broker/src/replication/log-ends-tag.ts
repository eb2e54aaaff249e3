/** A broker tells the controller in each heartbeat where its logs of partitions without a leader end, so that the most complete one can lead. */
import type { LogEndReport } from '@millrace/controller';
import { type MetadataImage, NO_LEADER } from '@millrace/metadata';
import type { UnknownTag } from '@millrace/protocol';
import { linesOfTag, type Tagged, tagOfLines } from '@millrace/protocol/internal';
import type { LogManager } from '@millrace/storage';
import type { Partition } from './partition.js';
import type { Partitions } from './partitions.js';

const linePattern = /^([\w-]{22}) (\d{1,10}) (\d{1,10}) (?:none|(-1|\d{1,10}) (\d{1,16}) (fit|unfit))$/;
/** Each can end a second line for a partition. A controller skips the lines that it does not know. */
const losses = ['synced', 'unsynced'] as const;

/** No field if all partitions of the broker have a leader or no other replica. */
export function logEndsTags(nodeId: number, image: MetadataImage, partitions: Partitions, logs: LogManager): UnknownTag[] {
  const lines: string[] = [];
  for (const { id, name, partitions: registrations } of image.topics.byId.values()) {
    registrations.forEach(({ leader, leaderEpoch, replicas }, index) => {
      if (leader !== NO_LEADER || replicas.length === 1 || !replicas.includes(nodeId)) return;
      const partition = partitions.get(id, index);
      // Until the replica has applied this epoch, it may still append records of the former leader.
      if (partition !== undefined && partition.leaderEpoch !== leaderEpoch) return;
      lines.push(`${id} ${index} ${leaderEpoch} ${logEndText(partition)}`);
      const loss = logs.lossOf(name, index);
      if (loss !== null) lines.push(`${id} ${index} lost ${loss}`);
    });
  }
  return lines.length === 0 ? [] : [tagOfLines('logEnds', lines)];
}

/** Null if the heartbeat has no such field. */
export function reportedLogEnds(request: Tagged): LogEndReport[] | null {
  return linesOfTag(request, 'logEnds')?.flatMap((line, at, lines) => parseLine(line, lines[at + 1]) ?? []) ?? null;
}

function logEndText(partition: Partition | undefined): string {
  if (partition === undefined || partition.isOffline) return 'none';
  const { leaderEpochs, logEndOffset } = partition.log;
  return `${leaderEpochs.epochAt(logEndOffset)} ${logEndOffset} ${partition.health === 'fit' ? 'fit' : 'unfit'}`;
}

function parseLine(line: string, next: string | undefined): LogEndReport | null {
  const found = linePattern.exec(line);
  if (found === null) return null;
  const [, topicId = '', partition, leaderEpoch, epoch, offset, health] = found;
  const loss = losses.find((kind) => next === `${topicId} ${partition} lost ${kind}`) ?? null;
  const end = health === undefined ? null : { epoch: Number(epoch), offset: Number(offset), isFit: health === 'fit', loss };
  return { topicId, partition: Number(partition), leaderEpoch: Number(leaderEpoch), end };
}
