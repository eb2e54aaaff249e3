import { javaHashOrder, javaMapOrder } from '../../java-hash-order.js';
import type { ProtoField, ProtoMessage, ProtoOneof, ProtoEnum, ProtoType } from '../proto-file.js';
import { compareFields } from './compare-fields.js';
import { type DiffContext, type DiffScope, within } from './diff-context.js';

/** Matches fields by number and oneofs by name. A field that moved into a oneof is checked only there. */
export function compareMessages(context: DiffContext, scope: DiffScope, original: ProtoMessage, update: ProtoMessage): void {
  context.entered(original, scope, () => {
    const outside = new Map(original.fields.map((field) => [field.tag, field]));
    const inOneofs = new Set(original.oneofs.flatMap((oneof) => oneof.fields.map((field) => field.tag)));
    for (const oneof of update.oneofs) compareMoved(context, at(scope, oneof.name), oneof, outside, inOneofs);
    compareOneofs(context, scope, original.oneofs, update.oneofs);
    const after = new Map(update.fields.map((field) => [field.tag, field]));
    for (const tag of javaHashOrder(javaMapOrder([...outside.keys()]), javaMapOrder([...after.keys()]))) {
      compareTag(context, at(scope, String(tag)), outside.get(tag), after.get(tag));
    }
  });
  compareTypes(context, scope, original.types, update.types);
}

/** A oneof may take in one existing field. Several fields could have been set together, which a oneof cannot represent. */
function compareMoved(
  context: DiffContext,
  scope: DiffScope,
  oneof: ProtoOneof,
  outside: Map<number, ProtoField>,
  inOneofs: ReadonlySet<number>,
): void {
  let moved = 0;
  let existing = 0;
  for (const { tag } of oneof.fields) {
    if (outside.delete(tag)) moved++;
    else if (inOneofs.has(tag)) existing++;
  }
  if (moved > 1) context.add('MULTIPLE_FIELDS_MOVED_TO_ONEOF', scope);
  else if (moved === 1 && existing > 0) context.add('FIELD_MOVED_TO_EXISTING_ONEOF', scope);
}

function compareOneofs(context: DiffContext, scope: DiffScope, original: readonly ProtoOneof[], update: readonly ProtoOneof[]): void {
  const before = new Map(original.map((oneof) => [oneof.name, oneof]));
  const after = new Map(update.map((oneof) => [oneof.name, oneof]));
  for (const name of javaHashOrder(javaMapOrder([...before.keys()]), javaMapOrder([...after.keys()]))) {
    const [from, to] = [before.get(name), after.get(name)];
    if (to === undefined) context.add('ONEOF_REMOVED', at(scope, name));
    else if (from === undefined) context.add('ONEOF_ADDED', at(scope, name));
    else compareOneof(context, at(scope, name), from, to);
  }
}

function compareOneof(context: DiffContext, scope: DiffScope, original: ProtoOneof, update: ProtoOneof): void {
  const before = new Map(original.fields.map((field) => [field.tag, field]));
  const after = new Map(update.fields.map((field) => [field.tag, field]));
  for (const tag of javaHashOrder(javaMapOrder([...before.keys()]), javaMapOrder([...after.keys()]))) {
    const [from, to] = [before.get(tag), after.get(tag)];
    if (to === undefined) context.add('ONEOF_FIELD_REMOVED', at(scope, String(tag)));
    else if (from === undefined) context.add('ONEOF_FIELD_ADDED', at(scope, String(tag)));
    else compareFields(context, at(scope, String(tag)), from, to);
  }
}

function compareTag(context: DiffContext, scope: DiffScope, original: ProtoField | undefined, update: ProtoField | undefined): void {
  if (original !== undefined && update !== undefined) return compareFields(context, scope, original, update);
  if (original !== undefined) return context.add(original.label === 'required' ? 'REQUIRED_FIELD_REMOVED' : 'FIELD_REMOVED', scope);
  context.add(update?.label === 'required' ? 'REQUIRED_FIELD_ADDED' : 'FIELD_ADDED', scope);
}

/** Adds a step to the path, but not to the scope for names. */
function at(scope: DiffScope, step: string): DiffScope {
  return { ...scope, path: [...scope.path, step] };
}

/** Compares the messages and enums of one scope by name. */
export function compareTypes(context: DiffContext, scope: DiffScope, original: readonly ProtoType[], update: readonly ProtoType[]): void {
  const messages = { original: byName(original, isMessage), update: byName(update, isMessage) };
  for (const name of hashOrder(messages))
    compareNamedMessages(context, within(scope, name), messages.original.get(name), messages.update.get(name));
  const enums = { original: byName(original, isEnum), update: byName(update, isEnum) };
  for (const name of hashOrder(enums))
    compareNamedEnums(context, within(scope, name), enums.original.get(name)?.type, enums.update.get(name)?.type);
}

interface Placed<T> {
  readonly type: T;
  /** The position among the types of the same kind. */
  readonly index: number;
}

function compareNamedMessages(
  context: DiffContext,
  scope: DiffScope,
  original: Placed<ProtoMessage> | undefined,
  update: Placed<ProtoMessage> | undefined,
): void {
  const name = scope.path.at(-1) ?? '';
  if (update === undefined) {
    if (isListed(context, scope, name, true)) context.add('MESSAGE_REMOVED', scope);
  } else if (original === undefined) {
    if (isListed(context, scope, name, false)) context.add('MESSAGE_ADDED', scope);
  } else {
    compareMessages(context, scope, original.type, update.type);
    if (original.index !== update.index) context.add('MESSAGE_MOVED', scope);
  }
}

/** Generated messages for map entries are not listed, because their fields are. */
function isListed(context: DiffContext, scope: DiffScope, name: string, isOriginal: boolean): boolean {
  const entry = context.find(name, scope, isOriginal);
  return entry !== undefined && !context.isMapEntry(entry);
}

function compareNamedEnums(context: DiffContext, scope: DiffScope, original: ProtoEnum | undefined, update: ProtoEnum | undefined): void {
  if (update === undefined) return context.add('ENUM_REMOVED', scope);
  if (original === undefined) return context.add('ENUM_ADDED', scope);
  const before = new Map(original.constants.map(({ tag, name }) => [tag, name]));
  const after = new Map(update.constants.map(({ tag, name }) => [tag, name]));
  for (const tag of javaHashOrder([...before.keys()], [...after.keys()])) {
    context.spend(scope);
    const at: DiffScope = { ...scope, path: [...scope.path, String(tag)] };
    if (!after.has(tag)) context.add('ENUM_CONST_REMOVED', at);
    else if (!before.has(tag)) context.add('ENUM_CONST_ADDED', at);
    else if (before.get(tag) !== after.get(tag)) context.add('ENUM_CONST_CHANGED', at);
  }
}

function isMessage(type: ProtoType): type is ProtoMessage {
  return type.kind === 'message';
}

function isEnum(type: ProtoType): type is ProtoEnum {
  return type.kind === 'enum';
}

function byName<T extends ProtoType>(
  types: readonly ProtoType[],
  isWanted: (type: ProtoType) => type is T,
): ReadonlyMap<string, Placed<T>> {
  return new Map(types.filter(isWanted).map((type, index) => [type.name, { type, index }]));
}

function hashOrder(maps: { readonly original: ReadonlyMap<string, unknown>; readonly update: ReadonlyMap<string, unknown> }): string[] {
  return javaHashOrder(javaMapOrder([...maps.original.keys()]), javaMapOrder([...maps.update.keys()]));
}
