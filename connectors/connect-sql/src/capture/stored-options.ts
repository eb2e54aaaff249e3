/** Some options are a part of the format of a topic, so offsets keep them. */
import { ConfigError } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';
import { signalAdvice } from './advice.js';
import { reportDamage, storeNote } from './findings.js';
import type { CaptureTask } from './sessions.js';

/** Call it at the start of a task. @param wasCopyMode what an offset without `ordered_partitions` shows, if anything */
export function resumeOptions(task: CaptureTask, wasCopyMode: boolean | null): void {
  const { context, setup } = task;
  const offset = context.offsetOf(task.partition);
  if (setup.mode === 'copy' && isAuto(context.config['keep.copies.equal']) && offset !== null && offset['copy_mode'] !== true)
    throw new Error(
      'The stored offset is not from the copy mode, which is the default for this configuration. Set keep.copies.equal=true to send all rows of a table again after a migration, and truncate events. If a consumer must not get rows again, set keep.copies.equal=false.',
    );
  if (offset === null) checkSkippedOperations(task);
  setup.ordersKeys = ordersKeys(task, wasCopyMode);
  const filter = offset?.['column_filter'];
  if (filter === undefined || filter === setup.storedOptions['column_filter']) return;
  const advice = 'If they capture more columns, copies lack those values until you signal a snapshot. Otherwise dismiss this note.';
  const problem = 'The lists of columns have changed';
  storeNote(task, 'values missing', { subject: 'older rows', problem, advice: `${advice} ${signalAdvice(setup, null)}` });
}

/** A source that skips changes keeps no copy equal, so the default does not show whether its consumers may get rows again. */
function checkSkippedOperations({ context: { config }, setup }: CaptureTask): void {
  const skipped = setup.options['skipped.operations'];
  const isDefault = isAuto(config['keep.copies.equal']) && isAuto(config['snapshot.altered.tables']);
  if (setup.mode !== 'copy' || !isDefault || !skipped.some((operation) => ['c', 'u', 'd'].includes(operation))) return;
  throw new ConfigError(
    `skipped.operations=${skipped.join()} leaves out changes that a copy needs, but the copy mode is the default. Set keep.copies.equal=false, or keep.copies.equal=true to send all rows of a table again after a migration.`,
  );
}

/** Only `ordered.partitions` itself changes how the keys of a running connector are partitioned. */
function ordersKeys(task: CaptureTask, wasCopyMode: boolean | null): boolean {
  const { context, setup } = task;
  const offset = context.offsetOf(task.partition);
  const wanted = setup.options['ordered.partitions'];
  const isSet = !isAuto(context.config['ordered.partitions']);
  const earlier = offset === null ? wanted : (offset['ordered_partitions'] ?? (isSet ? null : wasCopyMode));
  const risk = 'In a topic with several partitions, a consumer that lags or starts over can then apply an older change last.';
  if (earlier === null) {
    if (wanted && !isSet)
      throw new Error(
        'The stored offset does not say how keys were partitioned. Remedy: set ordered.partitions=true if the connector was in the copy mode already, or if each topic has one partition. Otherwise start it once with keep.copies.equal=false.',
      );
    if (wanted) setup.warn(`Keys are partitioned by their values. They move if the copy mode or ordered.partitions is new. ${risk}`);
    return wanted;
  }
  if (isSet && earlier !== wanted) {
    const problem = `ordered.partitions=${wanted} moves keys to other partitions`;
    reportDamage(task, 'order of changes', `${problem}. ${risk} Compare such copies when they have caught up.`);
  } else if (wanted && earlier === false) {
    const problem = "Keys keep the partitions that they had before the copy mode, so a change of a key's schema moves them";
    const remedy =
      'If each topic has one partition, set ordered.partitions=true. Otherwise start a new connector with another topic.prefix';
    context.reportUndelivered?.('order of changes', `${problem}. ${risk} ${remedy}.`);
  }
  return isSet ? wanted : earlier === true;
}
