/**
 * Tables for deployments that keep their layout, and change a schema or a function. Vehicles are written once, and joined by foreign key with
 * depots, which keep changing. The revisions of all depots are also added up.
 */
import type { Serde, StreamsBuilder } from '@millrace/streams';

export const VEHICLES = 'vehicles';
export const DEPOTS = 'depots';
export const HOMES = 'homes';
export const REVISIONS = 'revisions';

export const tableChanges = ['left schema', 'right schema', 'left function'] as const;
export type TableChange = (typeof tableChanges)[number];

/** The schema versions of each topic. It stands for a registry, which needs real sockets. */
export type Subjects = Map<string, Set<number>>;

export const rowText = (schema: number, row: unknown): string => JSON.stringify({ schema, row });

/** `change` is null for the first program. */
export function addTables(builder: StreamsBuilder, subjects: Subjects, change: TableChange | null): void {
  const vehicle = registrySerde<{ depot: string }>(subjects, change === 'left schema' ? 1 : 0);
  const revision = registrySerde<number>(subjects, change === 'right schema' ? 1 : 0);
  const depots = builder.table<string, number>(DEPOTS, { value: revision, store: DEPOTS });
  const stored = builder.table<string, { depot: string }>(VEHICLES, { value: vehicle, store: VEHICLES });
  const vehicles = change === 'left function' ? stored.mapValues((row) => ({ ...row, kind: 'van' })) : stored;
  vehicles
    .join(
      depots,
      ({ depot }) => depot,
      ({ depot }, latest) => [depot, latest],
      { name: HOMES },
    )
    .toStream()
    .to(HOMES);
  depots
    .groupBy((_depot, latest) => ['all', latest], { name: REVISIONS, value: revision })
    .sum((latest) => latest, { store: REVISIONS })
    .toStream()
    .to(REVISIONS);
}

/** Like the serdes of a registry, it returns a promise for a schema that it has not loaded. */
function registrySerde<T>(subjects: Subjects, own: number): Serde<T> {
  const loaded = new Set<string>();
  const serializer = {
    async prepare(topic: string) {
      subjects.set(topic, new Set(subjects.get(topic)).add(own));
    },
    serialize: (_topic: string, row: T | null) => (row === null ? null : Buffer.from(rowText(own, row))),
  };
  const deserializer = {
    async prepare(topic: string) {
      for (const schema of subjects.get(topic) ?? []) loaded.add(`${topic} ${schema}`);
    },
    deserialize(topic: string, bytes: Uint8Array | null) {
      if (bytes === null) return null;
      const { schema, row } = JSON.parse(Buffer.from(bytes).toString()) as { schema: number; row: T };
      if (loaded.has(`${topic} ${schema}`)) return row;
      return Promise.resolve(row).finally(() => loaded.add(`${topic} ${schema}`));
    },
  };
  return { serializer, deserializer } as Serde<T>;
}
