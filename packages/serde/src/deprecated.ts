/** Names of earlier releases, which programs may still import. */
import { type Serde, type Serializer, text } from '@millrace/serialization';
import type { CompatibilityResponse } from './registry/registry-api.js';
import type { FetchResponse } from './registry/registry-options.js';

const { serializer, deserializer } = text();
const serializeKey = (topic: string, key: string | null | undefined): unknown => serializer.serialize(topic, key ?? null);

/** @deprecated Use `text()`, which refuses `undefined` instead of taking it for null. */
export const textKey: Serde<string> = { serializer: { serialize: serializeKey as Serializer<string>['serialize'] }, deserializer };
/** @deprecated Use `Serde`. */
export type TopicPart<T> = Serde<T>;
/** @deprecated Write the two values out. */
export type Patterns = 'linear' | 'native';
/** @deprecated Use `FetchResponse`. */
export type FetchAnswer = FetchResponse;
/** @deprecated Use `CompatibilityResponse`. */
export type CompatibilityAnswer = CompatibilityResponse;
