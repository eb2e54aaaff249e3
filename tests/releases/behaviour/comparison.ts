/** Runs a seeded program on an earlier release and on today's code, and describes the difference unless corrections explain all of it. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';

/** Runs a program on a release, such as '0.4', or on 'today'. */
export type Run<Program, Result> = (version: string, program: Program) => Promise<Result>;

/**
 * A deliberate difference. It never sees today's result: it works out the exact result that replaces the earlier one, and the comparison stays
 * one of equality. So it cannot excuse anything else that has changed in the same program.
 */
export interface Correction<Program, Result> {
  /** What has changed, and why the earlier result was wrong. */
  readonly why: string;
  /** The releases that give the earlier result. */
  readonly releases: readonly string[];
  covers(program: Program, earlier: Result): boolean;
  /** Corrections apply in the order of their list, so `earlier` may be corrected already. */
  expected(program: Program, earlier: Result, run: Run<Program, Result>): Result | Promise<Result>;
}

export interface Area<Program, Result> {
  generate(random: Random): Program;
  readonly run: Run<Program, Result>;
  /** Whether a release has all options that the program uses. Default: true. */
  runsOn?(version: string, program: Program): boolean;
  /** How many programs run at once, which saves time if they mostly wait. Default: 1. */
  readonly concurrency?: number;
  print(program: Program): string;
  /** Programs with one part less, to make a difference easier to read. */
  smaller(program: Program): Program[];
  readonly corrections: readonly Correction<Program, Result>[];
}

const MAX_DIFFERENCES = 5;

export const printed = (value: unknown): string => inspect(value, { depth: null, breakLength: 140, compact: 4, maxArrayLength: null });

export const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)]!;

export const withoutEach = <T>(items: readonly T[]): T[][] => items.map((_, index) => items.toSpliced(index, 1));

export class Comparison<Program extends object, Result> {
  readonly #area: Area<Program, Result>;
  readonly #results = new WeakMap<Program, Map<string, Promise<Result>>>();
  readonly #used = new Set<Correction<Program, Result>>();

  constructor(area: Area<Program, Result>) {
    this.#area = area;
  }

  /** The reasons of the corrections that no program has needed. */
  get unused(): string[] {
    return this.#area.corrections.filter((correction) => !this.#used.has(correction)).map(({ why }) => why);
  }

  /** Describes the first few differences that no corrections explain. */
  async differences(versions: readonly string[], seeds: readonly number[]): Promise<string[]> {
    const found: string[] = [];
    const { concurrency = 1 } = this.#area;
    for (let from = 0; from < seeds.length && found.length < MAX_DIFFERENCES; from += concurrency) {
      const ofSeeds = await Promise.all(seeds.slice(from, from + concurrency).map((seed) => this.#differencesOf(versions, seed)));
      found.push(...ofSeeds.flat());
    }
    return found;
  }

  async #differencesOf(versions: readonly string[], seed: number): Promise<string[]> {
    const program = this.#area.generate(seededRandom(seed));
    const compared = versions.filter((version) => this.#area.runsOn?.(version, program) ?? true);
    await Promise.all(['today', ...compared].map((version) => this.#run(version, program)));
    const found: string[] = [];
    for (const version of compared)
      if (!(await this.#agrees(version, program))) found.push(await this.#describe(version, seed, await this.#shrink(version, program)));
    return found;
  }

  readonly #run: Run<Program, Result> = (version, program) => {
    const results = this.#results.get(program) ?? new Map<string, Promise<Result>>();
    this.#results.set(program, results);
    if (!results.has(version)) results.set(version, this.#area.run(version, program));
    return results.get(version)!;
  };

  async #agrees(version: string, program: Program): Promise<boolean> {
    const today = await this.#run('today', program);
    const earlier = await this.#run(version, program);
    if (isDeepStrictEqual(earlier, today)) return true;
    // Each combination of the corrections that cover the program is a candidate.
    const candidates: { result: Result; corrections: Correction<Program, Result>[] }[] = [{ result: earlier, corrections: [] }];
    for (const correction of this.#area.corrections.filter(({ releases }) => releases.includes(version))) {
      for (const candidate of candidates.filter(({ result }) => correction.covers(program, result))) {
        const result = await correction.expected(program, structuredClone(candidate.result), this.#runEarlier);
        const corrections = [...candidate.corrections, correction];
        candidates.push({ result, corrections });
        if (!isDeepStrictEqual(result, today)) continue;
        for (const used of corrections) this.#used.add(used);
        return true;
      }
    }
    return false;
  }

  readonly #runEarlier: Run<Program, Result> = (version, program) => {
    if (version === 'today') throw new Error("a correction must not use today's result");
    return this.#run(version, program);
  };

  async #shrink(version: string, program: Program): Promise<Program> {
    for (const smaller of this.#area.smaller(program)) if (!(await this.#agrees(version, smaller))) return this.#shrink(version, smaller);
    return program;
  }

  async #describe(version: string, seed: number, program: Program): Promise<string> {
    return [
      `MILLRACE_SEED=${seed} differs from release ${version}. Its program, without the parts that do not matter:`,
      this.#area.print(program),
      `${version}: ${printed(await this.#run(version, program))}`,
      `today: ${printed(await this.#run('today', program))}`,
    ].join('\n');
  }
}
