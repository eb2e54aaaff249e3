/** The strategy of `consumer.run`: puts polled records into lanes that keep the order of each partition, or of each key. */
import { partitionKey, partitionText, type NetworkClient } from '@millrace/network-client';
import type { HealthProblem } from '@millrace/network-client';
import type { ConsumerCore } from '../consumer-core.js';
import { EndOffsets } from './end-offsets.js';
import { KeyLane } from './key-lane.js';
import { HeldMemory } from './key-queue.js';
import type { Lane } from './lane.js';
import { OrderedLane } from './ordered-lane.js';
import { LaneCall, type RunParts } from './record-lane.js';
import type { RunStrategy } from './run-loop.js';
import { RunTransactions } from './run-transactions.js';
import { Runner } from './runner.js';
import { SharedTransactions } from './shared-transactions.js';
import { SlowCalls } from './slow-calls.js';

export function recordStrategy(
  core: ConsumerCore,
  client: NetworkClient,
  parts: Pick<RunParts, 'settings' | 'consumerSettings' | 'consumer' | 'platform'>,
): RunStrategy {
  const { recordsConcurrentlyProcessed, partitionsConcurrentlyProcessed, stopTimeoutMs, transaction: producer } = parts.settings;
  const isByKey = recordsConcurrentlyProcessed > 1;
  const runner = new Runner(parts.platform, isByKey ? recordsConcurrentlyProcessed : partitionsConcurrentlyProcessed, stopTimeoutMs);
  if (isByKey) runner.heldByKey = new HeldMemory();
  const { slice, permit, spans, commits, departure, handlerOffsets: offsets } = core;
  const isEnding = (): boolean => core.runs.runner !== runner || core.runs.isEnding;
  const onFatal = (error: unknown): void => {
    // A shutdown may have closed the producer.
    if (isEnding()) return;
    runner.failure = { error };
    runner.onProgress();
  };
  const { groupId } = parts.consumerSettings;
  const transactions =
    producer === undefined ? null : new RunTransactions({ producer, core, client, groupId, stopTimeoutMs, isEnding, onFatal });
  const { callsPerTransaction } = parts.settings;
  const sharing = { runner, platform: parts.platform, slice, callsPerTransaction, isEnding, onFatal };
  const shared = transactions === null || callsPerTransaction === 1 ? null : new SharedTransactions({ ...sharing, transactions });
  commits.transactions = transactions;
  commits.isInUse ||= commits.isTransactional;
  transactions?.prepare();
  const ends = parts.settings.stopAtEnd ? new EndOffsets(core, client, parts.consumerSettings, onFatal) : null;
  const { clock } = parts.platform;
  const begunMs = clock.monotonic();
  const earlierCalls = new WeakSet(offsets.calls.running);
  const slowCalls = new SlowCalls({
    timers: parts.platform.timers,
    logger: parts.platform.logger,
    limitMs: parts.consumerSettings.maxPollIntervalMs,
    calls: () => offsets.calls.running.filter((call) => call instanceof LaneCall).filter((call) => !call.isAbandoned),
  });
  const run: RunParts = {
    ...parts,
    runner,
    slice,
    permit,
    spans,
    failureMetrics: core.failureMetrics,
    commits,
    departure,
    offsets,
    transactions,
    shared,
    slowCalls,
  };
  return {
    runner,
    onRecords(records) {
      for (const polled of records.byPartition()) {
        const [first] = polled;
        const { topic, partition, offset, leaderEpoch } = first!;
        const state = core.assigned.get(partitionKey(topic, partition))!;
        if (core.runs.isEnding) state.seek(offset, leaderEpoch);
        else if (isByKey) ((runner.lanes.get(state) as KeyLane | undefined) ?? new KeyLane(run, state)).add(polled.toArray());
        else runner.add(new OrderedLane(run, state, polled));
      }
      runner.start();
    },
    onRound() {
      runner.abandonUnassigned();
      ends?.onRound();
      return true;
    },
    problems: () => [
      // A call with a time limit cannot hang.
      ...(parts.settings.handlerTimeoutMs === null ? slowCalls.problems : []),
      ...problemsOf([...runner.lanes.values()], transactions?.commitWait.stuckMs ?? null),
    ],
    onEnding() {
      for (const lane of runner.lanes.values()) runner.stop(lane, lane.highestBegun);
    },
    onEnded() {
      ends?.close();
      const durationMs = clock.monotonic() - begunMs;
      return departure.afterRun(
        { hasFailed: runner.failure !== null, durationMs, stopTimeoutMs, commitWaitMs: parts.settings.commitWaitMs },
        offsets.calls.running.filter((call) => !earlierCalls.has(call)),
      );
    },
  };
}

/** A run whose transactions are stuck has one problem, however many partitions wait behind the first. */
function problemsOf(lanes: readonly Lane[], stuckMs: number | null): HealthProblem[] {
  const problems = lanes.flatMap((lane) => lane.problem?.() ?? []);
  if (problems.length > 0 || stuckMs === null) return problems;
  const waiting = lanes.filter(({ state, delay, firstUnprocessed }) => !state.isPaused && delay === null && firstUnprocessed !== undefined);
  const lane = waiting.find(({ running }) => running > 0) ?? waiting[0];
  if (lane === undefined) return [];
  const place = `${partitionText(lane.state)} is stuck at offset ${lane.firstUnprocessed!.offset}`;
  return [{ code: 'RECORD_STUCK', text: `${place}: no transaction has committed a record for ${Math.floor(stuckMs / 1000)} seconds` }];
}
