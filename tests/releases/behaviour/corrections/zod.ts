/** The deliberate differences between today's records of zod schemas and those of earlier releases. Keys have none. */
import type { Correction } from '../comparison.js';
import type { ZodProgram, ZodResult } from '../zod-programs.js';

type Written = Exclude<ZodResult, 'rejected'>;

const isUndeclaredValue = ({ side, writes }: ZodProgram, earlier: ZodResult): boolean =>
  side === 'value' && writes === null && earlier !== 'rejected';

/** Takes these fields of the record from `source`. */
function replacing(names: readonly string[], { record, read }: Written, source: unknown): Written {
  const replaced = Object.entries(source as object).filter(([name]) => names.includes(name));
  return { record: JSON.stringify({ ...JSON.parse(record), ...Object.fromEntries(replaced) }), read };
}

export const corrections: Correction<ZodProgram, ZodResult>[] = [
  {
    why: 'A record held the input of a string that the schema changes, which can be a secret that it masks. It holds what a reader gets.',
    releases: ['0.4'],
    covers: isUndeclaredValue,
    expected: (_program, earlier: Written) => replacing(['masked', 'trimmed'], earlier, earlier.read),
  },
  {
    why: 'In a value that holds input, 0.4 and 0.5 put a default in different places. The members are the same, in the order of 0.5.',
    releases: ['0.4'],
    covers: (program, earlier) => isUndeclaredValue(program, earlier) && program.fields.some(({ input }) => input === undefined),
    expected(_program, { record, read }: Written) {
      const { defaulted, ...given } = JSON.parse(record);
      return { record: JSON.stringify({ ...given, defaulted }), read };
    },
  },
  {
    why: 'A string that the schema parses into a Date lost its offset and its microseconds. It is written as in 0.4.',
    releases: ['0.5'],
    covers: isUndeclaredValue,
    async expected(program, earlier: Written, run) {
      const older = await run('0.4', program);
      return older === 'rejected' ? earlier : replacing(['day', 'instant', 'codec'], earlier, JSON.parse(older.record));
    },
  },
];
