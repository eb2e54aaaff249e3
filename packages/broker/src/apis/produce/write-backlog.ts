/**
 * Holds a Produce request back while the disk of one of its partitions is behind. A response cannot do that: there is none with acks=0, and
 * a client goes on after a timeout. Followers and coordinators never wait here.
 */
import { sleep } from '@millrace/platform/waiting';
import type { Decoded } from '@millrace/protocol';
import type { ProduceRequest } from '@millrace/protocol/messages/produce';
import type { RequestContext } from '../handler.js';
import type { BrokerServices } from '../services.js';
import { findProduced } from './append.js';

const CHECK_INTERVAL_MS = 5;

export function hasBacklog(node: BrokerServices, { topicData }: Decoded<ProduceRequest>, context: RequestContext): boolean {
  for (const { space, error } of node.logs.directories) {
    // A full or failed disk refuses the append, and the producer must hear of that.
    if (space.backlogBytes < node.settings.maxUnwrittenBytes || space.isFull || space.isClosed || error !== null) continue;
    for (const topic of topicData) {
      for (const { index } of topic.partitionData) {
        const partition = findProduced(node, topic, index, context);
        if (typeof partition !== 'number' && partition.log.space === space) return true;
      }
    }
  }
  return false;
}

export async function afterBacklog(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): Promise<void> {
  while (hasBacklog(node, request, context)) await sleep(node.platform.timers, CHECK_INTERVAL_MS);
}
