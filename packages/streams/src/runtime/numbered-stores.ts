/**
 * A generated name tells stores apart only by its kind, such as `KSTREAM-AGGREGATE-STATE-STORE-`, and its number. Changelogs do not show
 * which names the last topology had, because those of removed stores stay. So the numbers of each kind are committed with the offsets.
 */
import type { StoreBuilder } from '../state/state-store.js';
import { shortName } from './short-name.js';

const numberedName = /STATE-STORE-\d{10}$|^KSTREAM-[A-Z]+-\d{10}-(store|Buffer)$/;
const digits = /\d{10}(?=(-store|-Buffer)?$)/;

/** Whether the name has the form of a generated one. A program may have passed it to keep the state. */
export function isNumbered(store: string): boolean {
  return numberedName.test(store);
}

export function kindOf(store: string): string {
  return store.replace(digits, '#');
}

export function numberOf(store: string): number {
  return Number(digits.exec(store)![0]);
}

/** Those with a changelog. */
export function numberedStores(builders: ReadonlyMap<string, StoreBuilder>): string[] {
  return [...builders.values()].flatMap(({ name, logging }) => (logging && isNumbered(name) ? [name] : []));
}

/** One mark for each kind, with the numbers in its name, where they take the least room. */
export function numberMarks(stores: readonly string[]): [name: string, value: number][] {
  return [...new Set(stores.map(kindOf))].map((kind) => {
    const numbers = stores.filter((store) => kindOf(store) === kind).map(numberOf);
    return [`${shortName(kind)} ${numbers.join()}`, 0];
  });
}

/** The stores of this kind that the topology of a commit had, if it had any and says so. */
export function committedStores(kind: string, marks: ReadonlyMap<string, number>): string[] | undefined {
  const prefix = `${shortName(kind)} `;
  const mark = [...marks.keys()].find((name) => name.startsWith(prefix));
  return mark
    ?.slice(prefix.length)
    .split(',')
    .map((number) => kind.replace('#', number.padStart(10, '0')));
}
