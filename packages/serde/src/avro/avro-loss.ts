/** Finds what a value of the application's schema would lose if it were written with another version. */
import { hasWarned } from '@millrace/platform/warnings';
import type { AvroField, AvroRecord, AvroTypeNode } from '@millrace/schema';
import { logicalTypeOf } from '@millrace/schema/internal';
import type { LossPolicy } from '../codec.js';
import { ValueError } from '../serde-error.js';
import { AvroOutput } from './avro-bytes.js';
import { defaultBytes } from './avro-default.js';
import type { AvroTypeOptions } from './avro-options.js';
import { conversionOf } from './logical-types/conversions.js';
import { matchingBranches } from './matching-branches.js';
import { memberOf } from './record-functions.js';
import { UnionBranches } from './union-branches.js';
import { checkAt, eachMember, type ValueCheck } from './value-checks.js';
import { avroWriter } from './write-avro.js';

/** Undefined if no value can lose anything. A value of the wrong type passes, because the encoder has the better message for it. */
export function avroLossCheck(
  registered: AvroTypeNode,
  own: AvroTypeNode,
  options: AvroTypeOptions,
  policy: LossPolicy,
): ValueCheck | undefined {
  const compiler = new LossCompiler(options, policy);
  const check = compiler.check(registered, own);
  return compiler.canLose ? check : undefined;
}

export function avroFieldsOf(root: AvroTypeNode): ReadonlySet<string> {
  const types = new Set([root]);
  const fields = new Set<string>();
  for (const type of types) {
    if (type.kind === 'array') types.add(type.items);
    if (type.kind === 'map') types.add(type.values);
    if (type.kind === 'union') for (const branch of type.branches) types.add(branch);
    if (type.kind !== 'record') continue;
    for (const field of type.fields) {
      fields.add(fieldKey(type, field));
      types.add(field.type);
    }
  }
  return fields;
}

function fieldKey(record: AvroRecord, field: AvroField): string {
  return `${record.name.full} ${field.name}`;
}

class LossCompiler {
  canLose = false;
  readonly #options: AvroTypeOptions;
  readonly #records = new Map<string, ValueCheck>();
  readonly #policy: LossPolicy;

  constructor(options: AvroTypeOptions, policy: LossPolicy) {
    this.#policy = policy;
    this.#options = options;
  }

  check(registered: AvroTypeNode, own: AvroTypeNode): ValueCheck | undefined {
    if (registered.kind === 'union') return this.#union(registered.branches, own);
    if (own.kind === 'union') {
      const branches = own.branches.filter(({ kind }) => kind !== 'null');
      const branch = matchingBranches(branches, registered, [])[0] ?? branches.find(({ kind }) => kind === registered.kind);
      return branch && this.check(registered, branch);
    }
    if (registered.kind === 'record' && own.kind === 'record') return this.#record(registered, own);
    if (registered.kind === 'array' && own.kind === 'array') return eachMember(this.check(registered.items, own.items));
    if (registered.kind === 'map' && own.kind === 'map') return eachMember(this.check(registered.values, own.values));
    if (registered.kind === 'float' && own.kind !== 'float')
      return this.#tolerableLoss('rounded to a float', (value) => typeof value === 'number' && !Object.is(Math.fround(value), value));
    if (conversionOf(registered, own) === undefined) return undefined;
    // A Date or the text of a decimal carries its unit. A bare number does not.
    const isBare = (value: unknown): boolean => typeof value === 'number' || typeof value === 'bigint' || value instanceof Uint8Array;
    return this.#loss(`would get the unit or scale of the registered ${logicalTypeOf(registered)}`, isBare);
  }

  #loss(what: string, isLost: (value: unknown) => boolean): ValueCheck {
    this.canLose = true;
    return (value) => {
      if (isLost(value)) throw new ValueError([], `the value ${what}`);
    };
  }

  /** An application may intend to write fewer fields or digits, but never a number in the wrong unit. */
  #tolerableLoss(what: string, isLost: (value: unknown) => boolean): ValueCheck {
    return this.#policy.isStrict ? this.#loss(`would be ${what}`, isLost) : this.#warning(what, isLost);
  }

  #warning(what: string, isLost: (value: unknown) => boolean): ValueCheck {
    this.canLose = true;
    const check: ValueCheck = (value) => {
      if (hasWarned(check, 'MLR_LOSSY_VERSION') || !isLost(value)) return;
      this.#policy.warn('MLR_LOSSY_VERSION', `a value is ${what}`, { oncePer: check });
    };
    return check;
  }

  #union(types: readonly AvroTypeNode[], own: AvroTypeNode): ValueCheck {
    const branches = new UnionBranches(types, this.#options);
    const checks = new Map(types.map((type) => [type, this.check(type, own)]));
    return (value) => {
      const { branch, inner } = branches.branchOf(value);
      if (branch !== undefined) checks.get(branch)?.(inner);
    };
  }

  #record(registered: AvroRecord, own: AvroRecord): ValueCheck {
    const key = `${registered.name.full} ${own.name.full}`;
    const known = this.#records.get(key);
    if (known !== undefined) return known;
    const fields: [string, ValueCheck][] = [];
    const check: ValueCheck = (value) => {
      if (typeof value === 'object' && value !== null) for (const [name, ofField] of fields) checkAt(name, ofField, memberOf(value, name));
    };
    this.#records.set(key, check);
    const types = new Map(registered.fields.map(({ name, type }) => [name, type]));
    for (const field of own.fields) {
      const type = types.get(field.name);
      const ofField = type === undefined ? this.#dropped(field, registered, own) : this.check(type, field.type);
      if (ofField !== undefined) fields.push([field.name, ofField]);
    }
    return check;
  }

  /** A field that has its default may be left out, because a reader with the application's schema restores it. So may a null without a default. */
  #dropped(field: AvroField, registered: AvroRecord, own: AvroRecord): ValueCheck {
    const [expected, write, output] = [defaultBytes(field), avroWriter(field.type, this.#options), new AvroOutput(64)];
    const isDefault = (value: unknown): boolean => {
      if (expected === undefined) return value === null;
      output.start(0);
      try {
        write(output, value);
      } catch {
        return false;
      }
      return output.finish(0).equals(expected);
    };
    const what = `dropped, because record ${registered.name.full} has no field ${field.name}`;
    const isLost = (value: unknown): boolean => !isDefault(value);
    const isRemoved = [registered, own].some((record) => this.#policy.earlierFields.has(fieldKey(record, field)));
    return isRemoved ? this.#warning(`${what} any more`, isLost) : this.#tolerableLoss(what, isLost);
  }
}
