/** The broker of the API's tests. api-apache.long.test.ts replaces this module. */
import { type RunningBroker, startBroker } from '@millrace/broker';

export type ApiBroker = Pick<RunningBroker, 'bootstrapServers' | 'clusterId' | 'stop'>;

export function startApiBroker(): Promise<ApiBroker> {
  return startBroker({ logLevel: 'silent' });
}
