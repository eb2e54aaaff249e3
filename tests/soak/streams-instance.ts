/** Counts the payments of each key exactly once. If the state is right, each count is one more than the number of its payment. */
import { KafkaStreams, serveQueries, StreamsBuilder } from '@millrace/streams';

export interface Payment {
  readonly number: number;
  readonly mayRepeat: boolean;
}

export interface Total extends Payment {
  readonly count: number;
}

const [bootstrapServers = '', stateDir = '', port = ''] = process.argv.slice(2);
const builder = new StreamsBuilder();
builder
  .stream<string, Payment>('payments')
  .groupByKey()
  .aggregate<Total>(
    () => ({ number: -1, mayRepeat: false, count: 0 }),
    (_key, payment, { count }) => ({ ...payment, count: payment.mayRepeat && payment.number < count ? count : count + 1 }),
    { store: 'counts' },
  )
  .toStream()
  .to('totals');

const app = new KafkaStreams(builder.build(), {
  applicationId: 'totals',
  applicationServer: `127.0.0.1:${port}`,
  bootstrapServers,
  stateDir,
  groupProtocol: 'streams',
  processingGuarantee: 'exactly_once_v2',
  commitIntervalMs: 1_000,
  cacheMaxBytes: 0,
  onError: (error) => {
    console.error(error);
    process.exit(1);
  },
});
process.once('SIGTERM', () => void app.close().then(() => process.exit(0)));
await app.start();
await serveQueries(app, { port: Number(port) });
console.log('running');
