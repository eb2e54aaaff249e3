/** Copies a valid Avro value into the form that the encoder writes: each record is a plain object that has all its fields. */
import type { AvroField, AvroTypeNode } from '@millrace/schema';
import { AvroInput } from './avro-bytes.js';
import { defaultBytes } from './avro-default.js';
import type { AvroTypeOptions } from './avro-options.js';
import { avroReader } from './read-avro.js';
import { memberOf } from './record-functions.js';
import { UnionBranches } from './union-branches.js';

export class AvroDefaults {
  readonly #options: AvroTypeOptions;
  readonly #reads = new Map<AvroField, () => unknown>();

  constructor(options: AvroTypeOptions) {
    this.#options = { ...options, isLossless: true };
  }

  /** Undefined if the field has no default. */
  of(field: AvroField): unknown {
    let read = this.#reads.get(field);
    if (read === undefined) {
      const bytes = defaultBytes(field);
      const readField = avroReader(field.type, field.type, this.#options);
      read = () => (bytes === undefined ? undefined : readField(new AvroInput(Buffer.from(bytes), 0)));
      this.#reads.set(field, read);
    }
    return read();
  }

  filledIn(type: AvroTypeNode, value: unknown): unknown {
    switch (type.kind) {
      case 'union': {
        const { branch, name, inner } = new UnionBranches(type.branches, this.#options).branchOf(value);
        const filled = branch === undefined ? inner : this.filledIn(branch, inner);
        return name === undefined ? filled : { [name]: filled };
      }
      case 'array':
        return Array.from(value as readonly unknown[], (item) => this.filledIn(type.items, item));
      case 'map':
        return Object.fromEntries(Object.entries(value as object).map(([key, item]) => [key, this.filledIn(type.values, item)]));
      case 'record': {
        const fields = type.fields.map((field) => {
          const member = memberOf(value as object, field.name);
          return [field.name, member === undefined ? this.of(field) : this.filledIn(field.type, member)] as const;
        });
        // The encoder ignores other members, but a transformation may use them.
        return { ...(value as object), ...Object.fromEntries(fields) };
      }
      default:
        return value;
    }
  }
}
