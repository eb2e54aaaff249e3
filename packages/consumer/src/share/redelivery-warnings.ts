/** Warns of records that may be processed again although the application has acknowledged them. Nothing else shows that, unless it has a callback. */
import type { Platform } from '@millrace/platform';
import { warn, WarningLimit } from '@millrace/platform/warnings';
import { ErrorCode } from '@millrace/protocol/internal';
import type { AcknowledgementResult } from './acknowledgement-results.js';

const LOCK_EXPIRED = 'the locks of records expired before they were acknowledged, so the records may be processed again';
const LOOP_ADVICE = 'Lower maxPollRecords, use run, or raise share.record.lock.duration.ms of the group';
const RUN_ADVICE =
  'The worker could not renew them. If a handler blocks the event loop, move that work to a worker thread, or raise share.record.lock.duration.ms of the group';
const ACKNOWLEDGE_FAILED =
  'acknowledgements failed, so their records may be processed again. If no broker has restarted, check the error and the network. To handle such failures yourself, set acknowledgementCommitCallback';

export class RedeliveryWarnings {
  readonly #logger: Platform['logger'];
  readonly #groupId: string;
  readonly #limit: WarningLimit;

  constructor({ clock, logger }: Platform, groupId: string) {
    this.#logger = logger;
    this.#groupId = groupId;
    this.#limit = new WarningLimit(clock);
  }

  /**
   * @param isLate the acknowledgements were sent after their locks had expired. A broker reports no error for them if another consumer has
   * finished the records in the meantime.
   */
  onResult({ topic, partition, offsets, error }: AcknowledgementResult, isLate: boolean, isOfRun: boolean): void {
    const hasExpired = isLate || error?.code === ErrorCode.INVALID_RECORD_STATE;
    if (!hasExpired && error === null) return;
    const code = hasExpired ? 'MLR_LOCK_EXPIRED' : 'MLR_ACKNOWLEDGE_FAILED';
    if (!this.#limit.allows(code)) return;
    const fields = {
      groupId: this.#groupId,
      topic,
      partition,
      offset: offsets[0]!.firstOffset,
      ...(error !== null && { error: error.message }),
    };
    const advice = isOfRun ? RUN_ADVICE : LOOP_ADVICE;
    warn(this.#logger, code, hasExpired ? `${LOCK_EXPIRED}. ${advice}` : ACKNOWLEDGE_FAILED, { fields });
  }
}
