/**
 * Metrics of a running node under Kafka's MBean names, such as
 * `kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec`. The same name always returns the same metric.
 */
export interface Metrics {
  counter(name: string): Counter;
  /** A counter with a rate. `eventType` says what it counts; by default requests. */
  meter(name: string, eventType?: string): Meter;
  /** The share of time, by a total of milliseconds that grows with the time: 1 for 100 %. */
  share(name: string, totalMs: () => number, eventType: string): void;
  /** A value that is read when a snapshot is taken. */
  gauge(name: string, read: () => number | string): void;
  histogram(name: string): Histogram;
  /** A histogram of milliseconds with the rate of its events. */
  timer(name: string, eventType: string): Histogram;
  /** An MBean with attributes of its own, as the quorum and the clients have. They are read when a snapshot is taken. */
  attributes(name: string, read: Readonly<Record<string, () => number | string>>): void;
  /** Adds MBeans that are known only when a snapshot is taken. `read` returns them in the order of their names. */
  collect(name: string, read: () => readonly MetricSample[]): void;
  remove(name: string): void;
  /** The number of MBeans. */
  readonly size: number;
  /** Every attribute of every metric, sorted by name. With `onError`, a metric that throws when it is read is left out. */
  snapshot(onError?: (name: string, error: unknown) => void): MetricSample[];
}

export interface Counter {
  readonly count: number;
  increment(by?: number): void;
}

export interface Meter {
  readonly count: number;
  /** Events per second, weighted towards the last minute. */
  readonly oneMinuteRate: number;
  mark(events?: number): void;
}

export interface Histogram {
  readonly count: number;
  /** Records a value of 0 or more, to within a sixteenth. */
  record(value: number): void;
  /** The smallest value that is not exceeded by this share (0 to 1) of the values of the last minutes. 0 if there are none. */
  quantile(share: number): number;
}

export interface MetricSample {
  /** The MBean name. */
  name: string;
  /** Kafka's attribute name: Count, Value, OneMinuteRate, MeanRate, Mean, Max, 50thPercentile, 99thPercentile, … */
  attribute: string;
  value: number | string;
}
