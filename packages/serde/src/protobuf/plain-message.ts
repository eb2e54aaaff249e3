/**
 * Turns a plain object into a message. `create` of @bufbuild/protobuf reads the members that it knows and drops all others, so a
 * member with the name from the `.proto` file, or a misspelt one, would be lost without an error.
 */
import { isDate } from '@millrace/network-client/options';
import { create, isMessage, type DescField, type DescMessage, type DescOneof, type Message } from '@bufbuild/protobuf';
import { timestampFromDate } from '@bufbuild/protobuf/wkt';
import { mismatch, ValueError } from '../serde-error.js';

/**
 * Accepts fields as `customerId` and as `customer_id`, and the fields of a oneof both as `{ kind: { case, value } }` and directly.
 *
 * @throws ValueError for a member that the message does not have
 */
export function messageFrom(desc: DescMessage, value: object): Message {
  return isMessage(value) ? value : create(desc, initOf(desc, value));
}

type Init = Record<string, unknown>;

function initOf(desc: DescMessage, value: object): Init {
  // Without a prototype: `create` must not find members that every object inherits.
  const init = Object.create(null) as Init;
  const members = membersOf(desc);
  for (const [name, given] of Object.entries(value)) {
    if (given === undefined || given === null || name.startsWith('$')) continue;
    const member = members.get(name);
    if (member === undefined)
      throw new ValueError(
        [name],
        `message ${desc.typeName} has no field ${name}, only ${desc.members.map((known) => known.name).join(', ')}`,
      );
    if (member.kind === 'oneof') setOneof(init, member, ...caseOf(member, given));
    else if (member.oneof !== undefined) setOneof(init, member.oneof, member, given);
    else init[member.localName] = within(name, () => fieldInit(member, given));
  }
  return init;
}

/** Fields and oneofs by each of their names. */
function membersOf(desc: DescMessage): ReadonlyMap<string, DescField | DescOneof> {
  const known = namesByMessage.get(desc);
  if (known !== undefined) return known;
  const members = new Map<string, DescField | DescOneof>();
  for (const member of [...desc.members.filter(({ kind }) => kind === 'oneof'), ...desc.fields]) {
    members.set(member.name, member);
    if (member.kind === 'field') members.set(member.jsonName, member);
  }
  // The names of generated code win over all others.
  for (const member of [...desc.fields, ...desc.members]) members.set(member.localName, member);
  namesByMessage.set(desc, members);
  return members;
}

const namesByMessage = new WeakMap<DescMessage, ReadonlyMap<string, DescField | DescOneof>>();

function caseOf(oneof: DescOneof, given: unknown): [DescField | undefined, unknown] {
  const { case: name, value } = (typeof given === 'object' ? given : {}) as { readonly case?: unknown; readonly value?: unknown };
  const field = oneof.fields.find((candidate) => candidate.localName === name || candidate.name === name);
  if (field === undefined && (typeof given !== 'object' || name !== undefined))
    throw mismatch(`{ case, value } with one of the cases ${oneof.fields.map((one) => one.localName).join(', ')}`, given).within(
      oneof.localName,
    );
  return [field, value];
}

function setOneof(init: Init, oneof: DescOneof, field: DescField | undefined, given: unknown): void {
  if (field === undefined) return;
  if (init[oneof.localName] !== undefined) throw new ValueError([field.localName], `more than one field of the oneof ${oneof.name} is set`);
  init[oneof.localName] = { case: field.localName, value: within(field.localName, () => fieldInit(field, given)) };
}

function fieldInit(field: DescField, given: unknown): unknown {
  const { message } = field;
  if (message === undefined || typeof given !== 'object' || given === null) return given;
  if (field.fieldKind === 'list')
    return Array.isArray(given) ? given.map((item, index) => within(index, () => messageInit(message, item))) : given;
  if (field.fieldKind === 'map')
    return Object.fromEntries(Object.entries(given).map(([key, item]) => [key, within(key, () => messageInit(message, item))]));
  return messageInit(message, given);
}

function messageInit(desc: DescMessage, given: unknown): unknown {
  // A Struct is the object that it stands for; a wrapper may be given as its bare value.
  if (typeof given !== 'object' || given === null || isMessage(given) || desc.typeName === 'google.protobuf.Struct') return given;
  if (given instanceof Uint8Array || Array.isArray(given)) return given;
  if (!isDate(given)) return initOf(desc, given);
  if (desc.typeName !== 'google.protobuf.Timestamp') throw mismatch(desc.typeName, given);
  return timestampFromDate(given);
}

function within<T>(step: string | number, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw error instanceof ValueError ? error.within(step) : error;
  }
}
