/** Hides from a simulation how long an `import()` takes, and whether its module was loaded before. */
export class ModuleLoads {
  readonly #waiting: (() => Promise<void>)[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** The result settles only in `deliverNext`. */
  add<T>(loading: Promise<T>): Promise<T> {
    const settled = Promise.allSettled([loading]);
    return new Promise((resolve) => this.#waiting.push(() => settled.then(() => resolve(loading))));
  }

  async deliverNext(): Promise<void> {
    await this.#waiting.shift()?.();
  }
}
