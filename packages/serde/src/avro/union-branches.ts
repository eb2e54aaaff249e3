/**
 * Finds the branch of a union that a value belongs to. If the branches have different kinds of JavaScript values, the kind decides;
 * otherwise values have the form `{ branch: value }`.
 */
import type { AvroTypeNode } from '@millrace/schema';
import { logicalTypeOf } from '@millrace/schema/internal';
import type { AvroTypeOptions } from './avro-options.js';
import type { ValueKind } from './logical-types/logical-types.js';
import { StoredValue } from './logical-values.js';

export interface UnionBranch {
  /** Undefined if the value fits no branch. */
  readonly branch: AvroTypeNode | undefined;
  /** The branch's name in `{ branch: value }`; undefined for a value without a name. */
  readonly name: string | undefined;
  readonly inner: unknown;
}

export class UnionBranches {
  readonly #branches: readonly AvroTypeNode[];
  readonly #byKind = new Map<ValueKind, number>();
  readonly #byName = new Map<string, number>();
  /** Whether values have the form `{ branch: value }`. Null never does. */
  readonly areNamed: boolean;

  constructor(branches: readonly AvroTypeNode[], options: AvroTypeOptions) {
    this.#branches = branches;
    let areNamed = options.hasNamedUnions;
    branches.forEach((branch, index) => {
      this.#byName.set(branchName(branch), index);
      for (const kind of kindsOf(branch, options)) {
        areNamed ||= this.#byKind.has(kind);
        this.#byKind.set(kind, index);
      }
    });
    this.areNamed = areNamed;
  }

  /** The index of the value's branch, or -1. */
  indexOf(value: unknown): number {
    if (!this.areNamed || value === null) return this.#byKind.get(kindOf(value)) ?? -1;
    if (typeof value !== 'object') return -1;
    const [name, ...others] = Object.keys(value);
    return name === undefined || others.length > 0 ? -1 : (this.#byName.get(name) ?? -1);
  }

  /** What a value must be, for messages. */
  get expected(): string {
    const names = this.#branches.map(branchName).join(', ');
    return this.areNamed ? `{ branch: value } with one of the branches ${names}` : `one of ${names}`;
  }

  nameAt(index: number): string {
    const branch = this.#branches[index];
    return branch === undefined ? '' : branchName(branch);
  }

  branchOf(value: unknown): UnionBranch {
    const index = this.indexOf(value);
    const branch = this.#branches[index];
    if (!this.areNamed || value === null || branch === undefined) return { branch, name: undefined, inner: value };
    const name = branchName(branch);
    return { branch, name, inner: (value as Readonly<Record<string, unknown>>)[name] };
  }
}

export function branchName(type: AvroTypeNode): string {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed' ? type.name.full : type.kind;
}

function kindOf(value: unknown): ValueKind {
  if (value === null) return 'null';
  if (typeof value !== 'object') return typeof value as ValueKind;
  if (value instanceof StoredValue) return value.kind;
  return value instanceof Uint8Array ? 'bytes' : Array.isArray(value) ? 'array' : 'object';
}

function kindsOf(type: AvroTypeNode, options: AvroTypeOptions): readonly ValueKind[] {
  const logical = options.logicalTypes[logicalTypeOf(type) ?? ''];
  if (logical !== undefined) return [logical.valueKind];
  switch (type.kind) {
    case 'null':
    case 'boolean':
    case 'bytes':
    case 'array':
    case 'string':
      return [type.kind];
    case 'long':
      return options.long === 'number' ? ['number'] : options.long === 'bigint' ? ['bigint'] : ['number', 'bigint'];
    case 'int':
    case 'float':
    case 'double':
      return ['number'];
    case 'fixed':
      return ['bytes'];
    case 'enum':
      return ['string'];
    case 'map':
    case 'record':
    case 'union':
      return ['object'];
  }
}
