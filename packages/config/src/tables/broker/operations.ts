/** Metrics, the windows of quotas, and settings that only Millrace has. */
import type { Setting } from '../../setting.js';
import { httpRows } from '../http.js';

export const quotaWindowSettings: readonly Setting[] = [
  { name: 'quota.window.num', type: 'INT', default: '11', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The number of samples that a quota keeps.' },
  { name: 'quota.window.size.seconds', type: 'INT', default: '1', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The duration of one sample of a quota.' },
  { name: 'controller.quota.window.num', type: 'INT', default: '11', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The number of samples that the controller mutation quota keeps.' },
  { name: 'controller.quota.window.size.seconds', type: 'INT', default: '1', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The duration of one sample of the controller mutation quota.' },
  { name: 'replication.quota.window.num', type: 'INT', default: '11', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The number of samples that a replication quota keeps.' },
  { name: 'replication.quota.window.size.seconds', type: 'INT', default: '1', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The duration of one sample of a replication quota.' },
  { name: 'alter.log.dirs.replication.quota.window.num', type: 'INT', default: '11', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The number of samples that the quota for moves between log directories keeps.' },
  { name: 'alter.log.dirs.replication.quota.window.size.seconds', type: 'INT', default: '1', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The duration of one sample of the quota for moves between log directories.' },
  { name: 'client.quota.callback.class', type: 'CLASS', default: null, importance: 'LOW', update: 'read-only', doc: 'A plug-in class that decides the quotas of clients.' },
];

export const observabilitySettings: readonly Setting[] = [
  { name: 'metric.reporters', type: 'LIST', default: 'org.apache.kafka.common.metrics.JmxReporter', importance: 'LOW', update: 'cluster-wide', doc: 'Plug-in classes that publish metrics.' },
  { name: 'metrics.num.samples', type: 'INT', default: '2', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The number of samples that a metric keeps.' },
  { name: 'metrics.sample.window.ms', type: 'LONG', default: '30000', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The duration of one sample of a metric.' },
  { name: 'metrics.recording.level', type: 'STRING', default: 'INFO', importance: 'LOW', update: 'read-only', doc: 'The most detailed metrics to record.' },
  { name: 'kafka.metrics.reporters', type: 'LIST', default: '', importance: 'LOW', update: 'read-only', doc: 'Plug-in classes that publish the older kind of metrics.' },
  { name: 'kafka.metrics.polling.interval.secs', type: 'INT', default: '10', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'How often `kafka.metrics.reporters` publish.' },
  { name: 'telemetry.max.bytes', type: 'INT', default: '1048576', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'The maximum size of the metrics in a PushTelemetry request, after compression.' },
];

export const ownSettings: readonly Setting[] = [
  { name: 'millrace.log.level', type: 'STRING', default: 'info', check: '[debug, info, warn, error, silent]', importance: 'LOW', update: 'read-only', doc: 'The lowest level to log.' },
  { name: 'millrace.log.json', type: 'BOOLEAN', default: 'false', importance: 'LOW', update: 'read-only', doc: 'Whether to log JSON instead of text.' },
  { name: 'millrace.auto.create.cluster.enable', type: 'BOOLEAN', default: 'true', importance: 'MEDIUM', update: 'read-only', doc: 'Whether a controller that formats an empty volume automatically may begin a new cluster. Set it to false once the cluster runs, so that a missing volume fails the start.' },
  { name: 'millrace.log.max.unwritten.bytes', type: 'LONG', default: '67108864', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'How many bytes may wait to be written to one log directory. At this limit, or at `queued.max.request.bytes` if that is lower, the broker stops reading from its producers.' },
  { name: 'millrace.producer.state.max.bytes', type: 'LONG', default: null, check: '[2000,...]', importance: 'LOW', update: 'read-only', doc: 'The memory for idempotent and transactional producers, at 200 bytes for each producer and partition. At this limit, the broker forgets idle producers. If unset, it is a quarter of the heap limit.' },
  { name: 'millrace.idle.offsets.max.bytes', type: 'LONG', default: null, check: '[0,...]', importance: 'LOW', update: 'read-only', doc: 'The memory for committed offsets that have been idle for more than seven days. At this limit, the oldest ones expire early. If unset, it is a tenth of the heap limit. It does not apply if `offsets.retention.minutes` is set.' },
  { name: 'millrace.log.scrubber.bytes.per.second', type: 'LONG', default: '4194304', check: '[0,...]', importance: 'LOW', update: 'cluster-wide', doc: 'How fast a broker reads its logs to verify their checksums. 0 turns the scrubber off.' },
  { name: 'millrace.log.scrubber.interval.ms', type: 'LONG', default: '3600000', check: '[100,...]', importance: 'LOW', update: 'cluster-wide', doc: 'How long the scrubber pauses after it has verified all logs.' },
  { name: 'millrace.log.skip.damaged.offsets', type: 'LIST', default: '', importance: 'LOW', update: 'cluster-wide', doc: 'Offsets to discard if they are corrupt and no reachable replica has them, as `topic-partition:first-last`. `millrace log-damage --skip` sets and clears it.' },
  { name: 'millrace.log.skip.commit.offsets', type: 'LIST', default: '', importance: 'LOW', update: 'cluster-wide', doc: 'Transactions to commit if a skip discards their markers. `millrace log-damage --commit` sets and clears it.' },
  { name: 'millrace.log.skip.abort.offsets', type: 'LIST', default: '', importance: 'LOW', update: 'cluster-wide', doc: 'Transactions to abort if a skip discards their markers. `millrace log-damage --abort` sets and clears it.' },
  { name: 'millrace.machine.node.id', type: 'INT', default: null, check: '[0,...]', importance: 'LOW', update: 'read-only', doc: 'Set by `--processes` for each additional process: the `node.id` of its machine, whose dynamic settings it inherits.' },
  { name: 'millrace.machine.port.offset', type: 'INT', default: '0', check: '[0,...]', importance: 'LOW', update: 'read-only', doc: 'Set by `--processes` for each additional process: what it adds to the ports of inherited listeners.' },
  { name: 'millrace.audit.log.file', type: 'STRING', default: null, importance: 'LOW', update: 'read-only', doc: 'The audit log file, which records changes and denied requests as JSON lines. If unset, auditing is disabled.' },
  { name: 'millrace.audit.log.max.bytes', type: 'LONG', default: '104857600', check: '[1024,...]', importance: 'LOW', update: 'read-only', doc: 'The size at which the audit log is rotated.' },
  { name: 'millrace.audit.log.max.files', type: 'INT', default: '10', check: '[2,...,1000]', importance: 'LOW', update: 'read-only', doc: 'How many files of the audit log are kept, including the current one.' },
  { name: 'millrace.balancer.enable', type: 'BOOLEAN', default: 'false', importance: 'MEDIUM', update: 'cluster-wide', doc: 'Whether the active controller moves replicas by itself: it fills new brokers, replaces dead ones and relieves full disks.' },
  { name: 'millrace.balancer.interval.ms', type: 'INT', default: '30000', check: '[100,...]', importance: 'LOW', update: 'cluster-wide', doc: 'How often the balancer looks at the cluster.' },
  { name: 'millrace.balancer.dead.broker.ms', type: 'LONG', default: '900000', check: '[1000,...]', importance: 'LOW', update: 'cluster-wide', doc: 'How long a broker must be down before the balancer copies its replicas to others.' },
  { name: 'millrace.balancer.throttle.bytes.per.second', type: 'LONG', default: '52428800', check: '[1,...]', importance: 'LOW', update: 'cluster-wide', doc: 'The replication throttle of each broker, inbound and outbound, for reassignments that the balancer starts.' },
  { name: 'metrics.port', type: 'INT', default: null, check: '[0,...,65535]', importance: 'LOW', update: 'read-only', doc: 'The port for Prometheus, with `/metrics`, `/health`, `/ready` and `/can-stop`. 0 picks a free port. If unset, the endpoint is disabled.' },
  { name: 'metrics.host', type: 'STRING', default: '0.0.0.0', importance: 'LOW', update: 'read-only', doc: 'The address on which `metrics.port` listens.' },
  { name: 'confluent.schema.registry.url', type: 'STRING', default: null, importance: 'LOW', update: 'read-only', doc: 'The schema registries, separated by commas, for topics with `confluent.value.schema.validation` or `confluent.key.schema.validation`.' },
  { name: 'confluent.basic.auth.user.info', type: 'PASSWORD', default: null, importance: 'LOW', update: 'read-only', doc: '`name:password` for these registries, unless a URL has credentials.' },
  ...httpRows('confluent.').map((row): Setting => ({ ...row, update: 'read-only' })),
];
