/** Yields after each result, and after each entry of a store that it has only looked at. */
export type Work = Generator<void, void, void>;

/** An operator returns this if one record can cause any amount of work. The task can pause it wherever it yields. */
export class Steps<T = unknown> {
  /** The application's objects that the work needs. After a pause, those of a processor are copies, so the work reads them here each time. */
  data: T;
  readonly work: Work;

  constructor(data: T, work: (steps: { readonly data: T }) => Work) {
    this.data = data;
    this.work = work(this);
  }
}
