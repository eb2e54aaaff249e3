/** Which tables have all their rows in Kafka. Offsets keep this, so that a table that joins the capture later gets its snapshot. */
import type { SourcePosition } from '@millrace/connect';

/** `followed`: its changes are captured. `pending`: it waits for a snapshot. `ignored`: its changes pass by. */
const states = ['followed', 'pending', 'ignored'] as const;
export type TableState = (typeof states)[number];

export class TableStates {
  readonly #byOid = new Map<number, TableState>();
  #stored: SourcePosition | null = null;

  constructor(offset: SourcePosition) {
    for (const state of states) {
      let oid = 0;
      for (const step of String(offset[`tables_${state}`] ?? '').match(/\w+/g) ?? [])
        this.#byOid.set((oid += Number.parseInt(step, 36)), state);
    }
  }

  /** Each list has the differences between sorted OIDs in base 36, which takes two or three bytes for a table. */
  get stored(): SourcePosition {
    return (this.#stored ??= Object.fromEntries(
      states.map((state) => {
        const oids = [...this.#byOid.keys()].filter((oid) => this.of(oid) === state).toSorted((left, right) => left - right);
        return [`tables_${state}`, oids.map((oid, index) => (oid - (oids[index - 1] ?? 0)).toString(36)).join('.')];
      }),
    ));
  }

  get hasPending(): boolean {
    return this.stored['tables_pending'] !== '';
  }

  /** Undefined for a table that is newer than the last look at the catalog. */
  of(oid: number): TableState | undefined {
    return this.#byOid.get(oid);
  }

  set(oid: number, state: TableState): void {
    if (this.of(oid) !== state) this.#stored = null;
    this.#byOid.set(oid, state);
  }

  keepOnly(existing: ReadonlyMap<number, unknown>): void {
    for (const oid of this.#byOid.keys()) if (!existing.has(oid) && this.#byOid.delete(oid)) this.#stored = null;
  }
}
