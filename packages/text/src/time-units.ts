/** A day as timestamps count it, without leap seconds and changes of the clock. */
export const DAY_MS = 86_400_000;

/** `M` is not a unit, because it can mean months. */
const units: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^(?:ms|milliseconds?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1_000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, DAY_MS],
  [/^(?:w|weeks?)$/, 7 * DAY_MS],
];

/**
 * The milliseconds of `7d`, `1h30m` or `1.5 days`, and null for any other text. A fraction has at most two digits, because `1.000 s` is a
 * thousand seconds in many countries.
 */
export function shortDurationMs(text: string): number | null {
  const part = / *(\d{1,15}(?:\.\d{1,2})?) *([a-zA-Z]+) */y;
  let total = 0;
  do {
    const [, count, name = ''] = part.exec(text) ?? [];
    const unit = units.find(([names]) => names.test(name.toLowerCase()));
    if (unit === undefined || name === 'M') return null;
    total += Math.round(Number(count) * unit[1]);
  } while (part.lastIndex < text.length);
  return Number.isSafeInteger(total) ? total : null;
}
