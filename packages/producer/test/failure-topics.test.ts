import { ErrorCode, KafkaError } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { FailureTopics } from '../src/failure-topics.js';

function createWith(error: Error): Promise<void> {
  const client = { metadata: { view: { partition: () => undefined } }, retry: () => Promise.reject(error) };
  return new FailureTopics(client, 1_000).createBeforeWrite('dead', { 'retention.ms': '-1' });
}

test('leaves an error of the cluster to the write', async () => {
  await expect(createWith(new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'no response'))).resolves.toBeUndefined();
});

test('rejects if the request to create the topic cannot be made', async () => {
  await expect(createWith(new Error('Cannot find module'))).rejects.toThrow('Cannot find module');
});
