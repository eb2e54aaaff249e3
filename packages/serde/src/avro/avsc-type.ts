/** The schema and the values of a `Type` of avsc. The application may have another copy of avsc, so `instanceof` is never used. */
import { hasMembers, isWellFormed } from '@millrace/serialization';
import { fitsFloat, illFormedString, messageOf, mismatch, shown, ValueError } from '../serde-error.js';
import { checkAt, eachMember, type ValueCheck } from './value-checks.js';

/** The methods of avsc's `Type` that the serializers call. */
export interface AvscType {
  readonly typeName: string;
  toBuffer(value: unknown): Uint8Array;
  fromBuffer(buffer: never): unknown;
  isValid(value: unknown, options?: object): boolean;
  schema(options?: object): unknown;
}

/** The documented members of avsc's subclasses of `Type`. */
interface TypeNode extends AvscType {
  readonly name?: string;
  readonly branchName?: string;
  readonly default?: string;
  readonly fields?: readonly { readonly name: string; readonly type: TypeNode; defaultValue(): unknown }[];
  readonly types?: readonly TypeNode[];
  readonly itemsType?: TypeNode;
  readonly valuesType?: TypeNode;
  readonly underlyingType?: TypeNode;
}

/** avsc's default long type doubles a number for the zigzag encoding, which changes negative numbers below this one. */
export const LOWEST_EXACT_LONG: number = -(2 ** 52);

export function isAvscType(schema: unknown): schema is AvscType {
  const type = schema as Partial<AvscType> | null | undefined;
  return typeof type?.toBuffer === 'function' && typeof type.fromBuffer === 'function' && typeof type.schema === 'function';
}

function typesIn(root: AvscType): TypeNode[] {
  const types = new Set<TypeNode>([root]);
  for (const { fields = [], types: branches = [], itemsType, valuesType, underlyingType } of types)
    for (const inner of [...fields.map(({ type }) => type), ...branches, itemsType, valuesType, underlyingType])
      if (inner) types.add(inner);
  return [...types];
}

/** Whether the type has logical types, its own long type or wrapped unions, whose values only avsc knows. */
export function hasOwnValues(root: AvscType): boolean {
  return typesIn(root).some(({ typeName }) => typeName.includes(':') && typeName !== 'union:unwrapped');
}

/** avsc leaves the defaults of enums out of a schema, but schema resolution needs them. */
export function schemaTextOf(root: AvscType): string {
  const defaults = new Map(
    typesIn(root)
      .filter(({ typeName }) => typeName === 'enum')
      .map((type) => [type.name, type.default]),
  );
  return JSON.stringify(root.schema({ exportAttrs: true }), (_key, part: { type?: unknown; name?: string; symbols?: unknown } | null) =>
    part?.type === 'enum' && Array.isArray(part.symbols) ? { ...part, default: defaults.get(part.name) } : part,
  );
}

/** The returned function throws a ValueError with the place of a value that avsc rejects, or would change without an error. */
export function avscEncoder(type: AvscType): (value: unknown) => Uint8Array {
  const check = exactnessCheck(type, { records: new Map() });
  return (value) => {
    let bytes: Uint8Array;
    try {
      bytes = type.toBuffer(value);
    } catch (error) {
      throw placed(type, value) ?? new ValueError([], messageOf(error), error);
    }
    check?.(value);
    return bytes;
  };
}

function placed(type: AvscType, value: unknown): ValueError | undefined {
  const errorHook = (path: string[], wrong: unknown, { name, typeName }: TypeNode): never => {
    const steps = path.map((step) => (/^\d+$/.test(step) ? Number(step) : step));
    throw new ValueError(steps, `expected ${name ?? typeName}, got ${shown(wrong)}`);
  };
  try {
    type.isValid(value, { errorHook });
  } catch (error) {
    if (error instanceof ValueError) return error;
  }
  return undefined;
}

interface CheckContext {
  readonly records: Map<TypeNode, ValueCheck>;
}

/** Each check ignores values of other kinds, so that a union without wrappers can run the checks of all its branches. */
function exactnessCheck(type: TypeNode, context: CheckContext): ValueCheck | undefined {
  const { typeName, fields, types, itemsType, valuesType } = type;
  if (typeName.startsWith('logical:')) return undefined;
  if (fields !== undefined) return context.records.get(type) ?? recordCheck(type, context);
  if (types !== undefined) return unionCheck(type, context);
  if (itemsType !== undefined) {
    const check = eachMember(exactnessCheck(itemsType, context));
    return check && ((value) => Array.isArray(value) && check(value));
  }
  if (valuesType !== undefined) return mapCheck(eachMember(exactnessCheck(valuesType, context)));
  return scalarChecks[typeName];
}

const checkString: ValueCheck = (value) => {
  if (typeof value === 'string' && !isWellFormed(value)) throw illFormedString();
};

const scalarChecks: Readonly<Record<string, ValueCheck>> = {
  string: checkString,
  float: (value) => {
    if (typeof value === 'number' && !fitsFloat(value)) throw mismatch('float', value);
  },
  long: (value) => {
    if (typeof value === 'number' && value < LOWEST_EXACT_LONG) throw mismatch("at least -2^52 for avsc's default long type", value);
  },
};

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value);
}

function mapCheck(checkValues: ValueCheck | undefined): ValueCheck {
  return (value) => {
    if (!isObject(value)) return;
    if (!hasMembers(value)) throw mismatch('map (a plain object)', value);
    if (Object.hasOwn(value, '__proto__')) throw new ValueError([], 'avsc cannot read a map with the key __proto__');
    Object.keys(value).forEach(checkString);
    checkValues?.(value);
  };
}

function recordCheck(type: TypeNode, context: CheckContext): ValueCheck {
  const checks: [string, ValueCheck][] = [];
  const checkSpelling = spellingCheck(type);
  const check: ValueCheck = (value) => {
    if (!isObject(value)) return;
    // If all fields have defaults, avsc would write those.
    if (value instanceof Map || value instanceof Promise) throw mismatch(`record ${type.name}`, value);
    for (const [name, ofField] of checks) checkAt(name, ofField, value[name]);
    checkSpelling?.(value);
  };
  context.records.set(type, check);
  for (const field of type.fields ?? []) {
    const ofField = exactnessCheck(field.type, context);
    if (ofField !== undefined) checks.push([field.name, ofField]);
  }
  return check;
}

/** avsc gives a misspelled field its default. A plain schema rejects such a value too. */
function spellingCheck({ name: record, fields = [] }: TypeNode): ((value: Readonly<Record<string, unknown>>) => void) | undefined {
  const names = new Set(fields.map(({ name }) => name));
  const optional = fields.filter((field) => field.defaultValue() !== undefined).map(({ name }) => name);
  if (optional.length === 0) return undefined;
  return (value) => {
    const missing = optional.find((name) => value[name] === undefined);
    const unknown = missing === undefined ? undefined : Object.keys(value).find((name) => !names.has(name));
    if (unknown === undefined) return;
    throw new ValueError(
      [],
      `record ${record} has no field ${unknown}, and ${missing} is missing and would get its default; correct the name, or set ${missing}`,
    );
  };
}

function unionCheck({ typeName, types = [] }: TypeNode, context: CheckContext): ValueCheck {
  const branches = types.map((type) => ({ name: type.branchName ?? '', check: exactnessCheck(type, context) }));
  if (typeName === 'union:wrapped')
    return (value) => {
      if (isObject(value)) for (const { name, check } of branches) if (check !== undefined) checkAt(name, check, value[name]);
    };
  const custom = types.filter((type) => type.typeName.includes(':'));
  return (value) => {
    if (value !== null && !custom.some((type) => type.isValid(value))) for (const { check } of branches) check?.(value);
  };
}
