/** Runs a seeded program on the last release and on today's code, and describes the difference unless the listed changes explain all of it. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { LAST_RELEASE, type Version } from '../earlier-release.js';

/** An upgrade step of the changelog. Today's code runs the program that it returns, and the last release runs the original. */
export interface UpgradeStep<Program> {
  /** Words of the entry in CHANGELOG.md: its name in bold, or else its beginning. */
  readonly entry: string;
  upgrade(program: Program): Program;
}

/**
 * A result that was wrong. A correction never sees today's result: it works out the exact result that replaces the earlier one, and the
 * comparison stays one of equality. So it cannot excuse anything else that has changed in the same program.
 */
export interface Correction<Program, Result> {
  readonly entry: string;
  covers(program: Program, earlier: Result): boolean;
  /** Corrections apply in the order of their list, so `earlier` may be corrected already. */
  expected(program: Program, earlier: Result, runEarlier: (program: Program) => Promise<Result>): Result | Promise<Result>;
}

export interface Changes<Program, Result> {
  readonly steps: readonly UpgradeStep<Program>[];
  readonly corrections: readonly Correction<Program, Result>[];
}

export interface Area<Program, Result> extends Changes<Program, Result> {
  generate(random: Random): Program;
  run(version: Version, program: Program): Promise<Result>;
  /** How many programs run at once, which saves time if they mostly wait. Default: 1. */
  readonly concurrency?: number;
  print(program: Program): string;
  /** Programs with one part less, to make a difference easier to read. */
  smaller(program: Program): Program[];
}

const MAX_DIFFERENCES = 5;

export const printed = (value: unknown): string => inspect(value, { depth: null, breakLength: 140, compact: 4, maxArrayLength: null });

export const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)]!;

export const withoutEach = <T>(items: readonly T[]): T[][] => items.map((_, index) => items.toSpliced(index, 1));

export class Comparison<Program extends object, Result> {
  readonly #area: Area<Program, Result>;
  readonly #results = new WeakMap<Program, Map<Version, Promise<Result>>>();
  readonly #used = new Set<Correction<Program, Result>>();

  constructor(area: Area<Program, Result>) {
    this.#area = area;
  }

  /** The entries of the corrections that no program has needed. */
  get unused(): string[] {
    return this.#area.corrections.filter((correction) => !this.#used.has(correction)).map(({ entry }) => entry);
  }

  /** Describes the first few differences that no corrections explain. */
  async differences(seeds: readonly number[]): Promise<string[]> {
    const found: string[] = [];
    const { concurrency = 1 } = this.#area;
    for (let from = 0; from < seeds.length && found.length < MAX_DIFFERENCES; from += concurrency) {
      const ofSeeds = await Promise.all(seeds.slice(from, from + concurrency).map((seed) => this.#differencesOf(seed)));
      found.push(...ofSeeds.flat());
    }
    return found;
  }

  async #differencesOf(seed: number): Promise<string[]> {
    const program = this.#area.generate(seededRandom(seed));
    return (await this.#agrees(program)) ? [] : [await this.#describe(seed, await this.#shrink(program))];
  }

  #run(version: Version, program: Program): Promise<Result> {
    const results = this.#results.get(program) ?? new Map<Version, Promise<Result>>();
    this.#results.set(program, results);
    if (!results.has(version)) results.set(version, this.#area.run(version, version === 'today' ? this.#upgraded(program) : program));
    return results.get(version)!;
  }

  #upgraded(program: Program): Program {
    return this.#area.steps.reduce((upgraded, step) => step.upgrade(upgraded), program);
  }

  async #agrees(program: Program): Promise<boolean> {
    const [today, earlier] = await Promise.all([this.#run('today', program), this.#run('earlier', program)]);
    if (isDeepStrictEqual(earlier, today)) return true;
    // Each combination of the corrections that cover the program is a candidate.
    const candidates: { result: Result; corrections: Correction<Program, Result>[] }[] = [{ result: earlier, corrections: [] }];
    for (const correction of this.#area.corrections) {
      for (const candidate of candidates.filter(({ result }) => correction.covers(program, result))) {
        const result = await correction.expected(program, structuredClone(candidate.result), (other) => this.#run('earlier', other));
        const corrections = [...candidate.corrections, correction];
        candidates.push({ result, corrections });
        if (!isDeepStrictEqual(result, today)) continue;
        for (const used of corrections) this.#used.add(used);
        return true;
      }
    }
    return false;
  }

  async #shrink(program: Program): Promise<Program> {
    for (const smaller of this.#area.smaller(program)) if (!(await this.#agrees(smaller))) return this.#shrink(smaller);
    return program;
  }

  async #describe(seed: number, program: Program): Promise<string> {
    return [
      `MILLRACE_SEED=${seed} differs from release ${LAST_RELEASE.version}. Its program, without the parts that do not matter:`,
      this.#area.print(program),
      `${LAST_RELEASE.version}: ${printed(await this.#run('earlier', program))}`,
      `today: ${printed(await this.#run('today', program))}`,
    ].join('\n');
  }
}
