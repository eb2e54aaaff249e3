/** The warning of `topics --create` for a topic that cannot lose a broker. */
import type { Admin, CreatedTopic, NewTopic } from '@millrace/admin';
import { nodeTimers } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { MIN_IN_SYNC_REPLICAS, PlannedRisks } from '../apply/planned-risks.js';

const TIMEOUT_MS = 2000;

/** The topic exists, so this check neither fails the command nor holds it up. */
export function riskOfTopic(topic: NewTopic, created: CreatedTopic | undefined, admin: Admin): Promise<string | undefined> {
  // The response has the replication factor only if the user may describe the settings of the topic.
  const factor = topic.replicationFactor ?? topic.assignments?.[0]?.length ?? created?.replicationFactor ?? -1;
  const minimum = topic.configs?.[MIN_IN_SYNC_REPLICAS];
  const risk = new PlannedRisks(admin).warningOf(factor, minimum === undefined ? undefined : Number(minimum));
  const timeout = sleep(nodeTimers(), TIMEOUT_MS, { keepAlive: false }).then(() => undefined);
  return Promise.race([risk.catch(() => undefined), timeout]);
}
