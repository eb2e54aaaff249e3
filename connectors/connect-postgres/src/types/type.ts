/** A type of PostgreSQL, and the parts from which its mapping to Connect's data is made. */
import { type Data, schemaOf } from '@millrace/connect';
import { UnfitValue, type ValueType } from '@millrace/connect-sql/internal';
import { parse } from 'postgres-array';

/** A domain is described by its base type. */
export interface Type {
  readonly oid: number;
  /** The name in `pg_type`. Empty for enums and composites, whose names say nothing about their values. */
  readonly name: string;
  /** The name that the column was declared with. */
  readonly declared: string;
  /** -1 if the type has no parameters. */
  readonly mod: number;
  readonly isDomain: boolean;
  readonly isDropped?: boolean;
  readonly labels: readonly string[] | null;
  readonly element: Type | null;
}

const TEXT_OID = 25;

/** The type of a column whose values stay as the server prints them. */
export function asText({ declared }: Type): Type {
  return { oid: TEXT_OID, name: 'text', declared, mod: -1, isDomain: false, labels: null, element: null };
}

/** @param hasNulls whether the schema lets elements be null */
export function arrayOf(element: ValueType, type: Type, hasNulls: boolean = true): ValueType {
  return {
    schema: schemaOf('array', { valueSchema: { ...element.schema, isOptional: hasNulls } }),
    read(text) {
      // Only arrays of boxes have semicolons between their elements.
      const nested: unknown[] = parse(type.name === 'box' ? text.replaceAll(/\([^;}]+/g, '"$&"').replaceAll(';', ',') : text);
      let problem = Array.isArray(nested[0])
        ? 'an array has several dimensions, but its schema has one. To keep it as text, add the column to column.text.list.'
        : null;
      const values = (nested.flat(Infinity) as (string | null)[]).map((one): Data => {
        try {
          return one === null ? null : element.read(one);
        } catch (error) {
          if (!(error instanceof UnfitValue)) throw error;
          problem = error.message;
          return error.substitute;
        }
      });
      if (!hasNulls && values.includes(null)) throw new UnfitValue('the schema of this array does not allow NULL as an element.');
      if (problem !== null) throw new UnfitValue(problem, values);
      return values;
    },
  };
}
