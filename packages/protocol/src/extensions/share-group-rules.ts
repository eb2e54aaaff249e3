/**
 * What a share worker must know about its group. A Millrace broker adds it as a tagged field to a ShareGroupHeartbeat response, if the
 * request has an empty field with the same tag. Apache Kafka ignores that field.
 */
import type { UnknownTag } from '../unknown-tag.js';
import { hasTag, type Tagged, tagOfBytes, tagOfText, textOfTag } from './tagged-fields.js';

export interface ShareGroupRules {
  /** `share.delivery.count.limit` */
  readonly deliveryLimit: number;
  /** Why a broker would not keep the value of a rejected record; null if all brokers write it to the group's dead-letter topic. */
  readonly lossReason: string | null;
  /** A broker would start the group at the end of a partition, although nobody has set `share.auto.offset.reset`. */
  readonly skipsByDefault: boolean;
  /** Some brokers have Kafka's defaults, so the worker must check the group's settings itself. Brokers of 0.10 leave it out. */
  readonly hasOtherBrokers?: boolean | undefined;
}

export const shareRulesRequest: UnknownTag = /* @__PURE__ */ tagOfBytes('shareRules');

export function requestsShareRules(request: Tagged): boolean {
  return hasTag(request, 'shareRules');
}

export function shareRulesTag(rules: ShareGroupRules): UnknownTag {
  return tagOfText('shareRules', JSON.stringify(rules));
}

/** Returns null if the response lacks the field, or another kind of broker uses its tag. */
export function shareRulesOf(response: Tagged): ShareGroupRules | null {
  const text = textOfTag(response, 'shareRules');
  if (text === null) return null;
  try {
    const { deliveryLimit, lossReason, skipsByDefault, hasOtherBrokers } = JSON.parse(text) as ShareGroupRules;
    const isValid = Number.isInteger(deliveryLimit) && deliveryLimit >= 2 && (lossReason === null || typeof lossReason === 'string');
    return isValid ? { deliveryLimit, lossReason, skipsByDefault, hasOtherBrokers } : null;
  } catch {
    return null;
  }
}

/** From this delivery on, a record may be the reason why its workers crash, and is kept apart. A second delivery is usual after a deployment. */
export function firstLoneDelivery(deliveryLimit: number): number {
  return Math.max(2, Math.min(3, deliveryLimit - 1));
}
