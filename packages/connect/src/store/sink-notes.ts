/** The notes of a sink are in the store of source offsets, where its name is otherwise unused. Kafka's workers ignore them. */
import type { SinkNotes } from '../connector.js';
import type { SourceOffsets } from './source-offsets.js';

export function sinkNotes(offsets: SourceOffsets, connector: string): SinkNotes {
  return {
    refresh: () => offsets.readToEnd(),
    get: (key) => offsets.of(connector, { sinkNote: key }),
    set: (notes) =>
      offsets.store(
        connector,
        Array.from(notes, ([key, note]) => ({ partition: { sinkNote: key }, offset: note })),
      ),
  };
}

export async function deleteSinkNotes(offsets: SourceOffsets, connector: string): Promise<void> {
  await offsets.readToEnd();
  const notes = offsets.allOf(connector).filter(({ partition }) => 'sinkNote' in partition);
  if (notes.length === 0) return;
  await offsets.store(
    connector,
    notes.map(({ partition }) => ({ partition, offset: null })),
  );
}
