/** The distances between the labels of an axis, of which the chart takes the smallest that has room. */

/** In seconds. The labels have no fractions, so smaller steps would repeat them. */
export const timeSteps: number[] = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 86_400];

const MAX_LABELS = 20;
/** So that sizes have round labels. */
const powersOfTwo = Array.from({ length: 60 }, (_, exponent) => 2 ** exponent);
const decimalSteps = Array.from({ length: 20 }, (_, index) => [1, 2, 5].map((digit) => Number(`${digit}e${index - 1}`))).flat();

/** The steps from 0 to `max` for which `format` gives each line another label. */
export function valueSteps(max: number, format: (value: number) => string, unit?: 'bytes'): number[] {
  return (unit === 'bytes' ? powersOfTwo : decimalSteps).filter((step) => {
    const length = Math.floor(max / step) + 2;
    return length <= MAX_LABELS && new Set(Array.from({ length }, (_, index) => format(index * step))).size === length;
  });
}
