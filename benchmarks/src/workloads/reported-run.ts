/** What the overview and a run on the user's cluster share: rounds with progress, Ctrl-C, and the report. */
import { rmSync } from 'node:fs';
import { compiled } from '../applications/compiled.js';
import { NodeApplication, type Progress } from '../applications/node-processes.js';
import type { BenchOptions } from '../arguments.js';
import { interruptibly, interruption } from '../interruption.js';
import { describeMachine } from '../machine.js';
import type { SizingRun } from '../sizing/measure-sizing.js';
import { formatCount } from '../table.js';
import { workDirectory } from '../work-directory.js';
import { throttledSides } from './findings.js';
import { measureIdleShare } from './hardware.js';
import { type Cluster, type Measurement, measureRound, roundMsOf } from './measure-workload.js';
import { reportDirectory, writeReport } from './report-files.js';
import { FORMAT, reportText, type RunReport } from './run-report.js';
import { spreadOver, type Workload } from './workloads.js';

export interface RunPlan {
  readonly workloads: number;
  readonly rounds: number;
  readonly durationMs: number;
  /** About how long `run` takes after its last workload. */
  readonly afterMs: number;
  /** Runs first. `directory` is deleted at the end. */
  describe(directory: string): Promise<Pick<RunReport, 'cluster' | 'hardware'>>;
  run(steps: RunSteps): Promise<void>;
}

export interface RunSteps {
  readonly directory: string;
  /** The compiled node-application.ts. */
  readonly script: string;
  readonly measure: (cluster: Cluster, workload: Workload, processes: number) => Promise<void>;
  /** The report has the last one, also if the run then fails. */
  readonly keepSizing: (run: SizingRun) => void;
}

/** Returns the exit code. A run that fails or is interrupted still reports what it has measured. */
export function reportedRun(options: BenchOptions, plan: RunPlan): Promise<number> {
  const output = reportDirectory(options.report);
  const directory = workDirectory(options.directory);
  return interruptibly(async () => {
    try {
      const report = await measureAll(plan, directory);
      if (report.workloads.length > 0 || report.sizing !== null)
        console.log(`\n${reportText(report)}\n\nReport: ${writeReport(output, report)}`);
      else console.error(interruption.aborted ? 'Nothing was measured yet.' : `bench: ${report.failure}`);
      return report.failure === null ? 0 : 1;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
}

async function measureAll(plan: RunPlan, directory: string): Promise<RunReport> {
  const { rounds, durationMs } = plan;
  const takenAt = new Date().toISOString();
  const idleShare = await measureIdleShare();
  const description = await plan.describe(directory);
  const script = compiled('node-application', directory);
  const workloads: Measurement[][] = [];
  const steps = plan.workloads * rounds;
  const measure = async (cluster: Cluster, workload: Workload, processes: number): Promise<void> => {
    const application = new NodeApplication(script, processes, (progress) => console.error(progressText(progress)));
    // Ctrl-C stops the benchmark's own brokers too, so their clients could not close in order.
    if (cluster.properties === null) interruption.addEventListener('abort', () => application.stop());
    const measured: Measurement[] = [];
    try {
      while (measured.length < rounds) {
        const done = workloads.length * rounds + measured.length;
        const leftMs = (steps - done) * roundMsOf(durationMs) + plan.afterMs;
        console.error(`[${done + 1}/${steps}, about ${Math.round(leftMs / 1000)} s left] ${workload.name}`);
        const round = await measureRound(application, cluster, spreadOver(workload, processes), durationMs);
        // A part of a round would distort the median of whole ones.
        if (round.endedBy !== 'interruption' || measured.length === 0) measured.push(round);
        interruption.throwIfAborted();
      }
    } finally {
      application.stop();
      if (measured.length > 0) workloads.push(measured);
    }
  };
  let sizing: SizingRun | null = null;
  const keepSizing = (run: SizingRun): void => {
    sizing = run;
  };
  const failure = await plan.run({ directory, script, measure, keepSizing }).then(
    () => null,
    (error: Error) => (interruption.aborted ? 'it was interrupted' : error.message),
  );
  return { format: FORMAT, takenAt, ...description, machine: describeMachine(), idleShare, workloads, sizing, failure };
}

function progressText({ isWarmup, elapsedMs, durationMs, rates, throttleMs }: Progress): string {
  const time = `${isWarmup ? 'warm-up, ' : ''}${Math.round(elapsedMs / 1000)} of ${Math.round(durationMs / 1000)} s`;
  const throttled = throttledSides(throttleMs);
  const note = throttled === null ? '' : `; the cluster has throttled the ${throttled}`;
  return `  ${time}: ${formatCount(rates.produced)} records/s produced, ${formatCount(rates.consumed)} consumed${note}`;
}
