/**
 * Keeps compaction away from recent records. A fenced leader's record hides the valid value of its key until the next leader writes that
 * value again. If compaction ran in between, it would remove the valid value.
 */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { Logger } from '@millrace/platform';
import { DAY_MS } from '@millrace/text/time-units';

export const COMPACTION_LAG = 'min.compaction.lag.ms';
/** The registry may be without a leader for this long. Permanently deleted schemas stay in the topic for as long. */
export const COMPACTION_LAG_MS: number = 30 * DAY_MS;

interface LaggedTopic {
  readonly topic: string;
  /** `kafkastore.topic.config.*` */
  readonly configs: Readonly<Record<string, string>>;
}

/** Sets the lag of a topic that has none of its own. Warns if that fails, or if the lag is shorter than a day. Never throws. */
export async function ensureCompactionLag(admin: Admin, wanted: LaggedTopic, logger: Logger): Promise<void> {
  const reason = await protect(admin, wanted).catch((error: Error) => error.message);
  if (reason === null) return;
  logger.warn(
    `Compaction can remove an acknowledged write after a change of the leader. Set ${COMPACTION_LAG}=${COMPACTION_LAG_MS} on the topic.`,
    { topic: wanted.topic, reason },
  );
}

/** Returns why the topic is not protected, or null. @throws KafkaError and NetworkError */
async function protect(admin: Admin, { topic, configs }: LaggedTopic): Promise<string | null> {
  const resource = { type: 'topic', name: topic } as const;
  const described = (await admin.describeConfigs([{ ...resource, names: [COMPACTION_LAG] }]))[0]!;
  if (described.error !== null) return described.error.message;
  const lag = described.configs.find(({ name }) => name === COMPACTION_LAG);
  const wanted = configs[COMPACTION_LAG] ?? String(COMPACTION_LAG_MS);
  let lagMs = Number(lag?.value ?? 0);
  if (lag?.source !== 'DYNAMIC_TOPIC_CONFIG' && lagMs < Number(wanted)) {
    const { error } = (await resultsOf(admin.alterConfigs([{ ...resource, changes: [{ name: COMPACTION_LAG, value: wanted }] }])))[0]!;
    if (error === null) lagMs = Number(wanted);
    else if (lagMs < DAY_MS) return error.message;
  }
  return lagMs < DAY_MS ? `${COMPACTION_LAG}=${lagMs} is less than a day` : null;
}
