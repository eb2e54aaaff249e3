import { KafkaError } from '@millrace/protocol/internal';

/** The message of an error on one line. If a broker sent the message, only that is returned, as Kafka's tools print it. */
export function oneLine(error: unknown): string {
  const original = error instanceof KafkaError && error.cause instanceof KafkaError ? error.cause : error;
  const text = original instanceof Error ? original.message || original.name : String(original);
  return text.replaceAll(/\s*\n\s*/g, ' ').trim();
}
