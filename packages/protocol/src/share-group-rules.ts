/**
 * What a share worker must know about its group. A Millrace broker adds it as a tagged field to a ShareGroupHeartbeat response, if the
 * request has an empty field with the same tag. Apache Kafka ignores that field.
 */
import type { UnknownTag } from './unknown-tag.js';

const TAG = 19_810;

export interface ShareGroupRules {
  /** `share.delivery.count.limit` */
  readonly deliveryLimit: number;
  /** Why a broker would not keep the value of a rejected record; null if all brokers write it to the group's dead-letter topic. */
  readonly lossReason: string | null;
  /** A broker would start the group at the end of a partition, although nobody has set `share.auto.offset.reset`. */
  readonly skipsByDefault: boolean;
}

interface Tagged {
  readonly unknownTags?: readonly UnknownTag[] | undefined;
}

export const shareRulesRequest: UnknownTag = { tag: TAG, data: new Uint8Array(0) };

export function requestsShareRules({ unknownTags }: Tagged): boolean {
  return unknownTags?.some(({ tag }) => tag === TAG) === true;
}

export function shareRulesTag(rules: ShareGroupRules): UnknownTag {
  return { tag: TAG, data: new TextEncoder().encode(JSON.stringify(rules)) };
}

/** Returns null if the response lacks the field, or another kind of broker uses its tag. */
export function shareRulesOf({ unknownTags }: Tagged): ShareGroupRules | null {
  const data = unknownTags?.find(({ tag }) => tag === TAG)?.data;
  if (data === undefined) return null;
  try {
    const { deliveryLimit, lossReason, skipsByDefault } = JSON.parse(new TextDecoder().decode(data)) as ShareGroupRules;
    const isValid = Number.isInteger(deliveryLimit) && deliveryLimit >= 2 && (lossReason === null || typeof lossReason === 'string');
    return isValid ? { deliveryLimit, lossReason, skipsByDefault } : null;
  } catch {
    return null;
  }
}

/** From this delivery on, a record may be the reason why its workers crash, and is kept apart. A second delivery is usual after a deployment. */
export function firstLoneDelivery(deliveryLimit: number): number {
  return Math.max(2, Math.min(3, deliveryLimit - 1));
}
