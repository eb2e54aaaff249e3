/** The two ways in which a run makes a job a dead letter. It chooses one when it starts. */
import { isError, type Platform } from '@millrace/platform';
import type { FailureMetrics } from '../consumer-metrics.js';
import type { ProcessSpans } from '../process-spans.js';
import { errorText, failureFields, moveFailedRecord, sendLetter, type DeadLetterOptions } from '../run/dead-letter.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { GroupRules } from './group-rules.js';
import type { Job } from './share-fetcher.js';

export interface JobFailure {
  readonly error: unknown;
  /** False if the worker has made the error, because the handler returned a failure or was not called. */
  readonly isThrown: boolean;
}

export interface DeadLetterRoute {
  readonly writer: 'broker' | 'worker';
  /** Resolves with the acknowledgement of the job. @throws if the dead letter cannot be written */
  giveUp(job: Job, failure: JobFailure): Promise<AcknowledgeType>;
}

export interface RouteParts {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly failureMetrics: FailureMetrics;
  readonly groupId: string;
  readonly rules: GroupRules;
}

export function deadLetterRoute(deadLetter: DeadLetterOptions | undefined, parts: RouteParts): DeadLetterRoute {
  return deadLetter === undefined ? throughBroker(parts) : throughProducer(deadLetter, parts);
}

function throughBroker({ platform, failureMetrics, rules }: RouteParts): DeadLetterRoute {
  return {
    writer: 'broker',
    async giveUp({ record, acquired, failures }, { error, isThrown }) {
      const fields = failureFields(record, error, failures);
      platform.logger.error("a record could not be processed, rejecting it to the group's dead-letter topic", fields);
      failureMetrics.deadLetters++;
      if (isThrown) {
        const [exception, stack] = isError(error) ? [errorText(error.name), errorText(error.stack ?? '')] : [typeof error, ''];
        acquired.explain({ offset: record.offset, attempts: failures, exception, message: errorText(error), stack });
      }
      // At the last delivery a release has the same effect, and the dead letter then gives the deliveries as its reason.
      return rules.isLastDelivery(record) ? 'release' : 'reject';
    },
  };
}

function throughProducer(deadLetter: DeadLetterOptions, { platform, spans, failureMetrics, groupId, rules }: RouteParts): DeadLetterRoute {
  return {
    writer: 'worker',
    async giveUp({ record, failures }, { error }) {
      try {
        await moveFailedRecord(
          { platform, spans, failureMetrics, groupId, deadLetter, write: (copy) => sendLetter(deadLetter, copy) },
          { record, error, failures },
        );
      } catch (failure) {
        if (rules.isLastDelivery(record) && !rules.keepsFailedRecords)
          platform.logger.error(
            'a dead letter could not be written at the last delivery, so the broker may discard the record',
            failureFields(record, failure, failures),
          );
        throw failure;
      }
      // After a rejection, the broker would write another dead letter to the topic of the group.
      return 'accept';
    },
  };
}
