/**
 * A serializer that registers nothing, such as one with `useLatestVersion`, finds no subject for a table's changelog. The rows come from the
 * input topic, so its subject serves instead.
 */
import type { Serde } from '@millrace/serialization';
import type { InputSerializer } from '@millrace/serialization';
import { standingFor } from '../serdes.js';

const SUBJECT_NOT_FOUND = 40401;

export function withInputSubject<T>(serde: Serde<T>, input: string): Serde<T> {
  // An argument that is not a serde gets its error where it is used.
  if (serde?.serializer?.prepare === undefined || serde.deserializer === undefined) return serde;
  const { deserializer } = serde;
  const serializer: InputSerializer<T> = serde.serializer;
  const withoutSubject = new Set<string>();
  const topicOf = (topic: string): string => (withoutSubject.has(topic) ? input : topic);
  const prepare = async (topic: string): Promise<void> => {
    try {
      await serializer.prepare!(topicOf(topic));
    } catch (error) {
      if ((error as { cause?: { errorCode?: unknown } }).cause?.errorCode !== SUBJECT_NOT_FOUND) throw error;
      await serializer.prepare!(input);
      withoutSubject.add(topic);
    }
  };
  // The overloads say that null is returned only for null.
  const mapped = {
    serializer: {
      part: serializer.part,
      prepare,
      serialize: (topic, value, headers) => serializer.serialize(topicOf(topic), value, headers),
      serializeInput: (topic, value, headers) =>
        serializer.serializeInput === undefined
          ? serializer.serialize(topicOf(topic), value, headers)
          : serializer.serializeInput(topicOf(topic), value, headers),
      serializeWithoutHeaders: (topic, value) =>
        serializer.serializeWithoutHeaders === undefined
          ? serializer.serialize(topicOf(topic), value)
          : serializer.serializeWithoutHeaders(topicOf(topic), value),
    } as InputSerializer<T>,
    deserializer: {
      prepare: async (topic) => deserializer.prepare?.(topicOf(topic)),
      deserialize: (topic, bytes, headers) => deserializer.deserialize(topicOf(topic), bytes, headers),
    },
  } as Serde<T>;
  return standingFor(mapped, serde);
}
