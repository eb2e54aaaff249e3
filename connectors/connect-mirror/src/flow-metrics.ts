/** Each flow has a worker with the same names for its connectors and clients, so their MBeans need a label to stay apart. */
import { mbeanValue } from '@millrace/network-client';
import type { Metrics } from '@millrace/platform';

/** These have the labels `source` and `target`. */
const MIRROR_DOMAIN = 'kafka.connect.mirror:';
/** The default rules of the exporter drop an MBean with more than its type and three labels. */
const MAX_PROPERTIES = 4;

/** @param flow such as `primary->backup` */
export function flowMetrics(metrics: Metrics, flow: string): Metrics {
  const labelled = (name: string): string =>
    name.startsWith(MIRROR_DOMAIN) || name.split(',').length >= MAX_PROPERTIES ? name : `${name},flow=${mbeanValue(flow)}`;
  return {
    counter: (name) => metrics.counter(labelled(name)),
    meter: (name, eventType) => metrics.meter(labelled(name), eventType),
    share: (name, totalMs, eventType) => metrics.share(labelled(name), totalMs, eventType),
    gauge: (name, read) => metrics.gauge(labelled(name), read),
    histogram: (name) => metrics.histogram(labelled(name)),
    timer: (name, eventType) => metrics.timer(labelled(name), eventType),
    attributes: (name, read) => metrics.attributes(labelled(name), read),
    collect: (name, read) => metrics.collect(labelled(name), () => read().map((sample) => ({ ...sample, name: labelled(sample.name) }))),
    remove: (name) => metrics.remove(labelled(name)),
    get size() {
      return metrics.size;
    },
    snapshot: (onError) => metrics.snapshot(onError),
  };
}
