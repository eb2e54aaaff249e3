/** The result of a validation by a Standard Schema. */
import { ValueError } from '../serde-error.js';

export interface StandardResult {
  readonly value?: unknown;
  readonly issues?: readonly StandardIssue[] | undefined;
}

interface StandardIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** @throws ValueError for the first issue */
export function outputOf({ value, issues }: StandardResult, prefix: string = ''): unknown {
  if (!issues) return value;
  const [first = { message: 'the value is invalid' }] = issues;
  throw new ValueError(pathOf(first), prefix + first.message, issues);
}

export function pathOf({ path = [] }: StandardIssue): (string | number)[] {
  const keys = Array.from(path, (step) => (typeof step === 'object' ? step.key : step));
  return keys.map((key) => (typeof key === 'number' ? key : String(key)));
}
