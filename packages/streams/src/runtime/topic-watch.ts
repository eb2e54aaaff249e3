/** Notices changes of topics that a worker cannot follow: an input topic that is deleted, and other topics that match a pattern. */
import type { Admin } from '@millrace/admin';
import { ErrorCode, isRetriableFailure } from '@millrace/network-client';
import type { Timer } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { TasksLost } from '../streams-error.js';
import type { Topology } from '../topology/topology.js';
import { findTopics, sourceTopics } from './internal-topics.js';
import type { TaskSurroundings } from './task-instance.js';

const LONGEST_INTERVAL_MS = 10_000;

export interface TopicListener {
  /** Other topics match a pattern: they need other tasks, and so another worker. */
  onOtherTopics(): void;
  onFailure(error: Error): void;
}

/** Watches in the background, so that a slow broker does not delay the tasks. Returns a function that ends it. */
export function watchTopics({ admin, topology, settings, platform }: TaskSurroundings, listener: TopicListener): () => void {
  const { applicationId, metadataMaxAgeMs } = settings;
  const inputs = topology.subtopologies().flatMap((subtopology) => sourceTopics(topology, applicationId, subtopology));
  let searchedMs = platform.clock.monotonic();
  let timer: Timer | null = null;
  const wait = (delayMs: number): Promise<void> => sleep(platform.timers, delayMs, { keepAlive: false });
  const check = async (): Promise<void> => {
    try {
      await ensurePresent(admin, inputs);
      if (platform.clock.monotonic() - searchedMs >= metadataMaxAgeMs) {
        searchedMs = platform.clock.monotonic();
        if (topicsOf(await findTopics(admin, topology, applicationId, wait)) !== topicsOf(topology)) listener.onOtherTopics();
      }
    } catch (error) {
      // The next check may succeed. Without one, the tasks can go on.
      if (timer !== null && !isRetriableFailure(error)) return listener.onFailure(error as Error);
    }
    if (timer !== null) schedule();
  };
  const schedule = (): void => {
    timer = platform.timers.schedule(Math.min(metadataMaxAgeMs, LONGEST_INTERVAL_MS), () => void check(), { keepAlive: false });
  };
  schedule();
  return () => {
    timer?.cancel();
    timer = null;
  };
}

/** One broker may be behind with its metadata, so this is not final: the topics are checked again before the next worker begins. */
async function ensurePresent(admin: Admin, topics: readonly string[]): Promise<void> {
  const missing = (await admin.describeTopics(topics)).find(({ error }) => error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  if (missing !== undefined) throw new TasksLost(`topic '${missing.topic}' was deleted`);
}

function topicsOf(topology: Topology): string {
  return topology
    .sources()
    .flatMap(({ topics }) => topics)
    .join();
}
