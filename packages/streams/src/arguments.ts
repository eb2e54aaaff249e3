/** Checks for programs without types. A mistake that shows only with the first record would make a dead letter of every record. */
import { valueText } from '@millrace/config/options';

/** `what` names the operator and the argument. @throws TypeError */
export function checkFunction(what: string, given: unknown): void {
  if (typeof given !== 'function') throw new TypeError(`${what}: expected a function, got ${valueText(given)}`);
}

/** Undefined passes. @throws TypeError */
export function checkChoice(what: string, given: unknown, choices: readonly unknown[]): void {
  if (given !== undefined && !choices.includes(given))
    throw new TypeError(`${what}=${valueText(given)}: expected ${choices.map((choice) => valueText(choice)).join(' or ')}`);
}

/** A string would be taken apart into its first two characters. @throws TypeError */
export function checkedPair<Pair>(operator: string, pair: Pair): Pair {
  if (Array.isArray(pair)) return pair;
  throw new TypeError(`${operator}: expected [key, value] from the function, got ${valueText(pair)}`);
}

/** @throws TypeError */
export function checkedList<T>(operator: string, list: Iterable<T>): Iterable<T> {
  if (typeof (list as Partial<Iterable<T>> | null)?.[Symbol.iterator] === 'function') return list;
  throw new TypeError(`${operator}: expected a list from the function, got ${valueText(list)}. For no result, return []`);
}
