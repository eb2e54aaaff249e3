/** Values by topic and partition. A key of both would be a new string to build and to hash, for each partition of each request. */
export class PartitionMap<Value> {
  readonly #byTopic = new Map<string, Map<number, Value>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** @param topic its name or its ID */
  get(topic: string, partition: number): Value | undefined {
    return this.#byTopic.get(topic)?.get(partition);
  }

  set(topic: string, partition: number, value: Value): void {
    let values = this.#byTopic.get(topic);
    if (values === undefined) {
      values = new Map();
      this.#byTopic.set(topic, values);
    }
    if (!values.has(partition)) this.#size++;
    values.set(partition, value);
  }

  delete(topic: string, partition: number): void {
    const values = this.#byTopic.get(topic);
    if (values?.has(partition) !== true) return;
    values.delete(partition);
    this.#size--;
    if (values.size === 0) this.#byTopic.delete(topic);
  }

  values(): Value[] {
    const all: Value[] = [];
    for (const values of this.#byTopic.values()) for (const value of values.values()) all.push(value);
    return all;
  }
}
