/** Protobuf's JSON mapping. The library reads plain values, so each number is first converted for the type of its field. */
import {
  fromJson,
  ScalarType,
  toJson,
  type DescField,
  type DescMessage,
  type JsonValue,
  type Message,
  type Registry,
} from '@bufbuild/protobuf';
import { isWrapperDesc } from '@bufbuild/protobuf/wkt';
import { JsonNumber, plainJson, writeJson, type Json } from '@millrace/text';
import { ValueError } from '../serde-error.js';
import { floatingOf, integerOf, within } from './numbers.js';

const freeJson = new Set(['google.protobuf.Struct', 'google.protobuf.Value', 'google.protobuf.ListValue']);
const ANY = 'google.protobuf.Any';

export function toProtobufJson(registry: Registry, message: Message): string {
  return writeJson(toJson(registry.getMessage(message.$typeName)!, message, { registry, alwaysEmitImplicit: true }));
}

export function fromProtobufJson(registry: Registry, desc: DescMessage, json: Json): Message {
  return fromJson(desc, plainMessage(registry, desc, json) as JsonValue, { registry });
}

/** What does not fit the type stays as it is, for the library to refuse. */
function plainMessage(registry: Registry, desc: DescMessage, json: Json): unknown {
  if (freeJson.has(desc.typeName)) return plainJson(json, (number) => floatingOf(number, 'double'));
  if (isWrapperDesc(desc)) return plainScalar(desc.fields[0].scalar, json);
  if (!(json instanceof Map)) return plainJson(json, doubleOf);
  const url = desc.typeName === ANY ? json.get('@type') : undefined;
  const packed = typeof url === 'string' ? registry.getMessage(url.slice(url.lastIndexOf('/') + 1)) : undefined;
  const isWrapped = packed !== undefined && (freeJson.has(packed.typeName) || isWrapperDesc(packed) || packed.typeName === ANY);
  return plainMembers(json, (name, member) => {
    if (isWrapped && name === 'value') return plainMessage(registry, packed, member);
    const field = name.startsWith('[')
      ? registry.getExtension(name.slice(1, -1))
      : (packed ?? desc).fields.find((candidate) => candidate.name === name || candidate.jsonName === name);
    return field === undefined ? plainJson(member, doubleOf) : plainField(registry, field, member);
  });
}

function plainField(registry: Registry, field: Pick<DescField, 'fieldKind' | 'message' | 'scalar'>, json: Json): unknown {
  const single = (item: Json): unknown =>
    field.message === undefined ? plainScalar(field.scalar, item) : plainMessage(registry, field.message, item);
  if (field.fieldKind === 'list' && Array.isArray(json)) return json.map((item, index) => within(index, () => single(item)));
  return field.fieldKind === 'map' && json instanceof Map ? plainMembers(json, (_, member) => single(member)) : single(json);
}

/** An enum has no scalar type. */
function plainScalar(type: ScalarType | undefined, json: Json): unknown {
  if (!(json instanceof JsonNumber) || type === ScalarType.STRING || type === ScalarType.BYTES || type === ScalarType.BOOL)
    return plainJson(json, doubleOf);
  if (type === ScalarType.DOUBLE || type === ScalarType.FLOAT) return floatingOf(json, type === ScalarType.FLOAT ? 'float' : 'double');
  const integer = integerOf(json);
  if (integer === null) throw new ValueError([], `expected an integer, got ${json.text}`);
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : String(integer);
}

function plainMembers(json: ReadonlyMap<string, Json>, convert: (name: string, member: Json) => unknown): object {
  return Object.fromEntries(Array.from(json, ([name, member]) => [name, within(name, () => convert(name, member))]));
}

function doubleOf({ text }: JsonNumber): number {
  return Number(text);
}
