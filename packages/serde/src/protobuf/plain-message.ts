/**
 * Checks a plain object or a message, and copies it into the one form that the encoder and the rules get. @bufbuild/protobuf checks
 * little: it drops the members that it does not know, and converts values of the wrong type.
 */
import { create, isMessage, toJson, type DescField, type DescMessage, type DescOneof, type Message } from '@bufbuild/protobuf';
import { FeatureSet_FieldPresence, isWrapperDesc, StructSchema, timestampFromDate } from '@bufbuild/protobuf/wkt';
import { isDate } from '@millrace/platform/value-kinds';
import { hasMembers, isWellFormed } from '@millrace/serialization';
import { illFormedString, mismatch, ValueError } from '../serde-error.js';
import { checkedEnum, checkedScalar, checkMapKey, isLong } from './check-scalar.js';

/** Readers refuse messages that are nested deeper. */
const MAX_DEPTH = 100;

/**
 * Accepts fields as `customerId` and as `customer_id`, and the fields of a oneof both as `{ kind: { case, value } }` and directly.
 *
 * @throws ValueError for a member that the message does not have, and for a value of the wrong type
 */
export function messageFrom(desc: DescMessage, value: unknown, depth: number = 1): Message {
  checkDepth(depth);
  if (!hasMembers(value)) return fromInstance(desc, value, depth);
  const typeName = value['$typeName'];
  if (typeName !== undefined && typeName !== desc.typeName) throw mismatch(desc.typeName, value);
  const message = create(desc);
  const shape = shapeOf(desc);
  let hasOtherNames = false;
  for (const name of Object.keys(value)) {
    const given = value[name];
    if (given === undefined || given === null) continue;
    const member = shape.members.get(name);
    if (member !== undefined) {
      hasOtherNames ||= name !== member.localName;
      setMember(message, member, name, given, depth);
    } else if (!name.startsWith('$')) {
      const known = desc.members.map((one) => one.name).join(', ');
      throw new ValueError([name], `message ${desc.typeName} has no field ${name}, only ${known}`);
    }
  }
  if (hasOtherNames) checkRepeatedNames(shape, value);
  if (typeName === undefined && value.constructor !== Object) setFromGetters(message, shape, value, depth);
  if (Array.isArray(value['$unknown'])) message.$unknown = value['$unknown'] as NonNullable<Message['$unknown']>;
  for (const { localName } of shape.required)
    if (!Object.hasOwn(message, localName)) throw new ValueError([localName], `a required field of ${desc.typeName} is missing`);
  return message;
}

/** A Date for a Timestamp, or an instance that has only getters. */
function fromInstance(desc: DescMessage, value: unknown, depth: number): Message {
  if (desc.typeName === 'google.protobuf.Timestamp' && isDate(value)) {
    if (Number.isNaN(value.getTime())) throw new ValueError([], 'the Date is invalid');
    return timestampFromDate(value);
  }
  const isInstance = typeof value === 'object' && value !== null && !(Symbol.iterator in value);
  const getters = isInstance ? gettersOf(shapeOf(desc), value) : [];
  if (getters.length === 0) throw mismatch(desc.typeName, value);
  return messageFrom(desc, Object.fromEntries(getters), depth);
}

interface Shape {
  /** Fields and oneofs by each of their names. */
  readonly members: ReadonlyMap<string, DescField | DescOneof>;
  readonly required: readonly DescField[];
}

const shapes = new WeakMap<DescMessage, Shape>();

function shapeOf(desc: DescMessage): Shape {
  const known = shapes.get(desc);
  if (known !== undefined) return known;
  const members = new Map<string, DescField | DescOneof>();
  for (const member of [...desc.members.filter(({ kind }) => kind === 'oneof'), ...desc.fields]) {
    members.set(member.name, member);
    if (member.kind === 'field') members.set(member.jsonName, member);
  }
  // The names of generated code win over all others.
  for (const member of [...desc.fields, ...desc.members]) members.set(member.localName, member);
  const shape = { members, required: desc.fields.filter(({ presence }) => presence === FeatureSet_FieldPresence.LEGACY_REQUIRED) };
  shapes.set(desc, shape);
  return shape;
}

function checkRepeatedNames({ members }: Shape, value: Readonly<Record<string, unknown>>): void {
  const names = new Map<DescField | DescOneof | undefined, string>();
  for (const [name, given] of Object.entries(value)) {
    const member = members.get(name);
    if (member === undefined || given === undefined || given === null) continue;
    const other = names.get(member);
    if (other !== undefined && value[other] !== given) throw new ValueError([name], `${other} and ${name} are the same field`);
    names.set(member, name);
  }
}

function setFromGetters(message: Message, shape: Shape, value: object, depth: number): void {
  for (const [name, given] of gettersOf(shape, value)) {
    const member = shape.members.get(name);
    if (member !== undefined && given !== undefined && given !== null) setMember(message, member, name, given, depth);
  }
}

/** The fields that the class of an object has as getters. */
function gettersOf({ members }: Shape, value: object): [string, unknown][] {
  const found = new Map<string, unknown>();
  for (let owner: unknown = Object.getPrototypeOf(value); owner !== null; owner = Object.getPrototypeOf(owner)) {
    for (const name of Object.getOwnPropertyNames(owner)) {
      if (members.get(name)?.kind !== 'field' || name === '__proto__' || Object.hasOwn(value, name)) continue;
      if ('get' in (Object.getOwnPropertyDescriptor(owner, name) ?? {})) found.set(name, Reflect.get(value, name));
    }
  }
  return [...found];
}

function setMember(message: Message, member: DescField | DescOneof, name: string, given: unknown, depth: number): void {
  // Messages are objects with a member for each field; a oneof is `{ case, value }`.
  const members = message as unknown as Record<string, unknown>;
  const field = member.kind === 'oneof' ? chosenField(member, given) : member;
  if (field === undefined) return;
  try {
    const value = fieldValue(field, member.kind === 'oneof' ? (given as Chosen).value : given, depth);
    if (field.oneof === undefined) members[field.localName] = value;
    else if ((members[field.oneof.localName] as Chosen).case === undefined)
      members[field.oneof.localName] = { case: field.localName, value };
    else throw new ValueError([], `more than one field of the oneof ${field.oneof.name} is set`);
  } catch (error) {
    throw within(error, field.oneof === undefined ? name : field.localName);
  }
}

interface Chosen {
  readonly case?: unknown;
  readonly value?: unknown;
}

function chosenField(oneof: DescOneof, given: unknown): DescField | undefined {
  if (hasMembers(given)) {
    const field = oneof.fields.find(({ localName, name }) => localName === given['case'] || name === given['case']);
    const isEmpty = (name: string) => given[name] === undefined || (field !== undefined && (name === 'case' || name === 'value'));
    if (Object.keys(given).every(isEmpty)) return field;
  }
  const cases = oneof.fields.map(({ localName }) => localName).join(', ');
  throw mismatch(`{ case, value } with one of the cases ${cases}`, given).within(oneof.localName);
}

function fieldValue(field: DescField, given: unknown, depth: number): unknown {
  if (field.fieldKind === 'list') {
    if (!Array.isArray(given)) throw mismatch('a list', given);
    return mappedItems(given, (item) => element(field, item, depth));
  }
  if (field.fieldKind !== 'map') return element(field, given, depth);
  if (!hasMembers(given)) throw mismatch('a map (a plain object)', given);
  return mappedEntries(Object.entries(given), (key, item) => {
    checkMapKey(field.mapKey, key);
    return element(field, item, depth);
  });
}

function element(field: DescField, given: unknown, depth: number): unknown {
  if (field.scalar !== undefined) return checkedScalar(field.scalar, given, 'longAsString' in field && field.longAsString);
  if (field.enum !== undefined) return checkedEnum(field.enum, given);
  const desc = field.message;
  if (isWrapperDesc(desc)) {
    const wrapper = wrapperFrom(desc, given, depth + 1);
    // A message has the bare value, except in lists, maps and oneofs.
    return field.fieldKind === 'message' && field.oneof === undefined ? wrapper.value : wrapper;
  }
  if (desc.typeName !== StructSchema.typeName || field.parent.typeName === 'google.protobuf.Value')
    return messageFrom(desc, given, depth + 1);
  // A message has a Struct as the object that it stands for.
  if (isMessage(given, StructSchema) && hasMembers(given.fields)) return toJson(desc, messageFrom(desc, given, depth + 1));
  if (!hasMembers(given)) throw mismatch(`a plain object for ${desc.typeName}`, given);
  return structValue(given, depth);
}

/** Accepts the bare value and `{ value }`. A wrapper of 64 bits also takes a number. */
function wrapperFrom(desc: DescMessage, given: unknown, depth: number): Message & Chosen {
  const scalar = desc.fields[0]?.scalar;
  if (scalar === undefined) return messageFrom(desc, given, depth);
  const widened = (value: unknown) => (isLong(scalar) && Number.isSafeInteger(value) ? BigInt(value as number) : value);
  const members = hasMembers(given) ? { ...given, value: widened(given['value']) } : { value: checkedScalar(scalar, widened(given)) };
  return messageFrom(desc, members, depth);
}

/** @param depth that of the Value; an object or an array is one more message inside of it */
function structValue(given: unknown, depth: number): unknown {
  checkDepth(depth);
  if (typeof given === 'string' && !isWellFormed(given)) throw illFormedString();
  if (given === null || typeof given === 'string' || typeof given === 'number' || typeof given === 'boolean') return given;
  checkDepth(depth + 1);
  if (Array.isArray(given)) return mappedItems(given, (item) => structValue(item, depth + 2));
  if (!hasMembers(given)) throw mismatch('null, a boolean, a number, a string, an array or a plain object in a Struct', given);
  const entries = Object.entries(given).filter(([, member]) => member !== undefined);
  return mappedEntries(entries, (key, member) => {
    if (!isWellFormed(key)) throw illFormedString();
    return structValue(member, depth + 2);
  });
}

function mappedItems(items: readonly unknown[], convert: (item: unknown) => unknown): unknown[] {
  const mapped: unknown[] = [];
  try {
    for (const item of items) mapped.push(convert(item));
  } catch (error) {
    throw within(error, mapped.length);
  }
  return mapped;
}

function mappedEntries(entries: [string, unknown][], convert: (key: string, item: unknown) => unknown): object {
  for (const entry of entries) {
    try {
      entry[1] = convert(entry[0], entry[1]);
    } catch (error) {
      throw within(error, entry[0]);
    }
  }
  return Object.fromEntries(entries);
}

function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) throw new ValueError([], `messages are nested more than ${MAX_DEPTH} deep`);
}

function within(error: unknown, step: string | number): unknown {
  return error instanceof ValueError ? error.within(step) : error;
}
