import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

// One project per package, all run on sources: no build is needed to test.
// `*.long.test.ts` (many seeds, crash rounds, foreign programs) run alone, and only under MILLRACE_LONG=1: `npm run test:long`.
const long = process.env['MILLRACE_LONG'] === '1';

const project = (name: string, tests: string) => ({
  resolve: { conditions: ['@millrace/source'] },
  ssr: { resolve: { conditions: ['@millrace/source', 'node'] } },
  test: {
    name,
    // With one root for all projects they share the cache of transformed modules.
    root: import.meta.dirname,
    include: [long ? `${tests}/**/*.long.test.ts` : `${tests}/**/*.test.ts`],
    exclude: ['**/node_modules/**', '**/dist/**', '**/.cache/**', ...(long ? [] : ['**/*.long.test.ts'])],
    setupFiles: [join(import.meta.dirname, 'scripts/test-setup.ts')],
    // The short tests of a package share their processes, because loading the modules takes longer than most test files.
    isolate: long || name === 'tests',
    // Only a test that hangs gets here: on a busy machine the slowest ones take minutes.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 300_000, interval: 50 } },
  },
});

/** The seeds run in the background of all other long tests, with a low priority, so that no processor is idle. */
class SeedsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSeeds = ({ moduleId }: TestSpecification): number => Number(moduleId.endsWith('simulation/seeds.long.test.ts'));
    return (await super.sort(files)).toSorted((left, right) => isSeeds(right) - isSeeds(left));
  }
}

export default defineConfig({
  test: {
    // The third one only waits for the seeds.
    maxWorkers: long ? 3 : 2,
    sequence: { sequencer: SeedsFirst },
    // Halves the processor time of a run with few tests.
    experimental: { fsModuleCache: true },
    projects: [
      ...['packages', 'connectors', 'apps'].flatMap((group) => readdirSync(group).map((name) => project(name, `${group}/${name}/test`))),
      ...(existsSync('benchmarks') ? [project('benchmarks', 'benchmarks/test')] : []),
      project('tests', 'tests/*'),
    ],
  },
});
