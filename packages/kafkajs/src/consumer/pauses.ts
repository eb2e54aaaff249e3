/** The paused topics and partitions. They stay paused across rebalances, also while another member has them. */

export type TopicSelection = readonly { readonly topic: string; readonly partitions?: readonly number[] | undefined }[];

export class Pauses {
  /** The state of a whole topic, and the partitions that have the other state. */
  readonly #topics = new Map<string, { readonly isPaused: boolean; readonly exceptions: Set<number> }>();

  set(selection: TopicSelection, isPaused: boolean): void {
    for (const { topic, partitions } of selection) {
      if (partitions === undefined) this.#topics.set(topic, { isPaused, exceptions: new Set() });
      else if (!this.#topics.has(topic)) this.#topics.set(topic, { isPaused: false, exceptions: new Set() });
      const whole = this.#topics.get(topic)!;
      for (const partition of partitions ?? []) whole.exceptions[whole.isPaused === isPaused ? 'delete' : 'add'](partition);
    }
  }

  has(topic: string, partition: number): boolean {
    const whole = this.#topics.get(topic);
    return whole !== undefined && whole.isPaused !== whole.exceptions.has(partition);
  }
}
