/** Which ads were clicked within ten minutes after they were shown, and which were not. */
import { json, JoinWindows, StreamsBuilder, type Topology } from '@millrace/streams';

export function adClicks(): Topology {
  const builder = new StreamsBuilder();
  const clicks = builder.stream('clicks', { value: json<{ at: string }>() });
  builder
    .stream('impressions', { value: json<{ ad: string }>() }) // both have the ID of the impression as key
    .leftJoin(clicks, ({ ad }, click) => ({ ad, wasClicked: click !== null }), JoinWindows.ofTimeDifference('10m').before(0).withGrace(0))
    .to('ad-results');
  return builder.build();
}
