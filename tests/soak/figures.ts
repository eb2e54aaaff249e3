/** Samples memory, open files, disk and lag. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { trendOf, type Allowance, type Sample, type Trend } from './flatness.js';
import type { Ledger } from './ledger.js';
import { usageOf } from './service.js';
import { CLIENTS, nodeNames, type Stack } from './stack.js';

const MEBIBYTE = 1024 * 1024;

const allowances = {
  'resident MiB': { ratio: 0.1, plus: 16 },
  // The heap grows for minutes between two full collections, so it only helps to explain the resident memory.
  'heap MiB': null,
  'open files': { ratio: 0.1, plus: 10 },
  'metric series': { ratio: 0.25, plus: 100 },
  'disk MiB': { ratio: 0.2, plus: 1 },
  'lag s': { ratio: 1, plus: 10 },
} satisfies Record<string, Allowance | null>;

type Kind = keyof typeof allowances;

export interface Figure extends Trend {
  readonly kind: Kind;
  readonly of: string;
  readonly samples: readonly (Sample & { readonly second: number })[];
}

export class Figures {
  /** The alerts of `docs/monitoring/rules.yml` that have fired. */
  readonly alerts: Set<string> = new Set();
  readonly #stack: Stack;
  readonly #series = new Map<string, { kind: Kind; of: string; samples: Figure['samples'][number][] }>();
  /** By process ID. The start of the stack is left out. */
  readonly #processorSeconds = new Map<number, { readonly name: string; readonly first: number; last: number }>();
  /** For each reader, how many records were acknowledged at the samples that it has not caught up with. */
  readonly #marks = new Map<Ledger, { readonly second: number; readonly acknowledged: number }[]>();
  #isFirst = true;

  constructor(stack: Stack) {
    this.#stack = stack;
  }

  async sample(second: number, ledgers: readonly Ledger[]): Promise<void> {
    const stack = this.#stack;
    const add = (kind: Kind, of: string, value: number, life = 0): void => {
      const series = this.#series.get(`${kind} ${of}`) ?? { kind, of, samples: [] };
      this.#series.set(`${kind} ${of}`, series);
      series.samples.push({ second: Math.round(second), value: Math.round(value * 100) / 100, life });
    };
    for (const ledger of ledgers) add('lag s', ledger.name, this.#lagSeconds(ledger, second));
    for (const name of [...nodeNames, 'streams']) add('disk MiB', name, bytesIn(join(stack.options.dataDirectory, name)) / MEBIBYTE);

    const heaps = await stack.query('nodejs_heap_size_used_bytes');
    const series = await stack.query('scrape_samples_scraped > 0');
    for (const alert of (await stack.query('ALERTS{alertstate="firing"}', 'alertname')).keys()) this.alerts.add(alert);
    for (const { name, pid } of [...stack.services.values(), { name: CLIENTS, pid: process.pid }]) {
      const usage = pid === null ? null : usageOf(pid);
      if (pid === null || usage === null) continue;
      add('resident MiB', name, usage.residentBytes / MEBIBYTE, pid);
      add('open files', name, usage.openFiles, pid);
      if (heaps.has(name)) add('heap MiB', name, heaps.get(name)! / MEBIBYTE, pid);
      if (series.has(name)) add('metric series', name, series.get(name)!, pid);
      const first = this.#processorSeconds.get(pid)?.first ?? (this.#isFirst ? usage.processorSeconds : 0);
      this.#processorSeconds.set(pid, { name, first, last: usage.processorSeconds });
    }
    this.#isFirst = false;
  }

  /** The age of the oldest sample whose records the reader has not all read. 0 if that is the current one. */
  #lagSeconds(ledger: Ledger, second: number): number {
    const { acknowledged, lag } = ledger;
    const marks = [...(this.#marks.get(ledger) ?? []), { second, acknowledged }].filter((mark) => mark.acknowledged > acknowledged - lag);
    this.#marks.set(ledger, marks);
    return second - (marks[0]?.second ?? second);
  }

  /** Prometheus is never judged: it keeps all that it has scraped. */
  list(isJudged: boolean): Figure[] {
    return Object.keys(allowances).flatMap((wanted) =>
      [...this.#series.values()]
        .filter(({ kind }) => kind === wanted)
        .map(({ kind, of, samples }) => ({
          kind,
          of,
          ...trendOf(samples, isJudged && of !== 'prometheus' ? allowances[kind] : null),
          samples,
        })),
    );
  }

  get processorSeconds(): Record<string, number> {
    const sums: Record<string, number> = {};
    for (const { name, first, last } of this.#processorSeconds.values()) sums[name] = Math.round((sums[name] ?? 0) + last - first);
    return sums;
  }
}

/** Counts blocks, because indexes and the files of LMDB are sparse. Files may vanish meanwhile. */
function bytesIn(path: string): number {
  try {
    const status = statSync(path);
    return status.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + bytesIn(join(path, name)), 0) : status.blocks * 512;
  } catch {
    return 0;
  }
}
