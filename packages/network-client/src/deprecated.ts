/** Names of earlier releases, which programs may still import. */
import type { Timers } from '@millrace/platform';
import { sleep } from '@millrace/platform/internal/waiting';
import { ZERO_TOPIC_ID } from './cluster-view.js';
import type { OffsetResponse } from './list-offsets.js';

/** @deprecated Use `ZERO_TOPIC_ID`. */
export const zeroTopicId: typeof ZERO_TOPIC_ID = ZERO_TOPIC_ID;
/** @deprecated Use `OffsetResponse`. */
export type OffsetAnswer = OffsetResponse;
/** @deprecated Use `timers.schedule`. */
export const pause: (timers: Timers, delayMs: number) => Promise<void> = sleep;
