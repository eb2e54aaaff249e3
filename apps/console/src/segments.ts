/**
 * Names as segments of an address, for the pages and the server alike. Browsers resolve the segments `.` and `..` even if they are
 * percent-encoded, so these names and the empty one get an `=` in front. The `=` of any other name is encoded.
 */

export function segmentOf(name: string | number): string {
  return /^\.{0,2}$/.test(String(name)) ? `=${name}` : encodeURIComponent(name);
}

export function nameOf(segment: string): string {
  if (/^=\.{0,2}$/.test(segment)) return segment.slice(1);
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export const path = (...names: readonly (string | number)[]): string => `/${names.map(segmentOf).join('/')}`;
