/** Counts page views by region in windows of a minute. The region is in the table of users. */
import { json, StreamsBuilder, TimeWindows, type Topology } from '@millrace/streams';

interface User {
  region: string;
}

export function pageViewsByRegion(): Topology {
  const builder = new StreamsBuilder();
  const users = builder.table('users', { value: json<User>() });
  builder
    .stream('page-views', { value: json<{ page: string }>() }) // the key is the user
    .leftJoin(users, (_view, user) => user?.region ?? 'unknown')
    .groupBy((_user, region) => region)
    .windowedBy(TimeWindows.ofSize('1m').withGrace('1m'))
    .count()
    .toStream()
    .map(({ key: region, window }, count) => [region, { from: window.start, count }])
    .to('views-by-region');
  return builder.build();
}
