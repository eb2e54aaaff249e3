/**
 * What must hold for each decision of a controller that changes replicas: the partition keeps its replication factor, and the change takes
 * it no further below min.insync.replicas than the faults have. An image can hold several changes, so this looks at the records.
 */
import type { RunningNode } from '@millrace/broker';
import type { MetadataImage, MetadataRecord } from '@millrace/metadata';
import type { World } from './world.js';

export class MoveWatch {
  /** Of replicas or throttles. */
  lastChangeMs = 0;
  readonly #world: World;
  readonly #minInSync: number;

  constructor(world: World, minInSync: number) {
    this.#world = world;
    this.#minInSync = minInSync;
  }

  watch(running: RunningNode): void {
    changeDecisions(running, (records, image) => {
      for (const record of records) this.#check(record, image);
      return records;
    });
  }

  #check({ type, record }: MetadataRecord, image: MetadataImage): void {
    const { replicationFactor, simulation } = this.#world;
    if (type === 'ConfigRecord') this.lastChangeMs = simulation.timeMs;
    if (type !== 'PartitionChangeRecord' || record.replicas == null) return;
    const topic = image.topics.byId.get(record.topicId!)!;
    const before = topic.partitions[record.partitionId!]!;
    const name = `${topic.name}-${record.partitionId}`;
    this.lastChangeMs = simulation.timeMs;
    const factor = record.replicas.length - (record.removingReplicas ?? before.removingReplicas).length;
    if (factor !== replicationFactor) this.#world.failure ??= new Error(`${name}: a move leaves ${factor} replicas`);
    const isr = record.isr ?? before.isr;
    if (isr.length < Math.min(this.#minInSync, before.isr.length))
      this.#world.failure ??= new Error(`${name}: a move leaves ${isr.join()} in sync, of ${before.isr.join()}`);
  }
}

/** Passes the records of each decision of the node's controller through `change`, with the image from before them. */
export function changeDecisions(
  { activeController }: RunningNode,
  change: (records: readonly MetadataRecord[], image: MetadataImage) => readonly MetadataRecord[],
): void {
  if (activeController === null) return;
  const decide = activeController.decide.bind(activeController);
  activeController.decide = (inner, until) =>
    decide((controller, context) => {
      const decision = inner(controller, context);
      return { ...decision, records: change(decision.records, controller.image) };
    }, until);
}
