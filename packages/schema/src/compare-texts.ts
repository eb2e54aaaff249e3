/** By UTF-16 code units, as in Java. A normal form must not depend on the locale. */
export function compareTexts(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
