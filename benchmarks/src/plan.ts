/** Shows what will be measured and how long it takes. */
import type { Part } from './arguments.js';
import { connectionCounts, fetchSizes, produceSizes, type Profile } from './profile.js';
import { ROUNDS_IN_OVERVIEW, sizingMsOf } from './sizing/measure-sizing.js';

/** Time to create and delete a topic and to connect. */
const PER_RUN_MS = 150;
const PER_FILL_MS_PER_MIB = 6;
const PER_START_MS = 1000;
const MIB = 1024 * 1024;
const MICRO_TASKS = 28;
const LIMITS = 30;
/** With its topic and its warm-up, a round takes this many times as long as its measured time. */
const APPLICATION_FACTOR = 5;
const LIBRDKAFKA_FACTOR = 5;
const OVERVIEW_FACTOR = 8;
const TLS_LOADS = 4;
/** For all loads of the counts together. */
const PER_COUNTED_MS = 5;

export interface PlannedPart {
  part: Part;
  what: string;
  estimatedMs: number;
}

/** The parts in the order in which they run. */
export function planOf(parts: readonly Part[], profile: Profile, targets: number, loads: number): PlannedPart[] {
  return parts.map((part) => ({ part, ...planned(part, profile, targets, loads) }));
}

function planned(part: Part, profile: Profile, targets: number, loads: number): { what: string; estimatedMs: number } {
  const { rounds, rates, ackModes } = profile;
  const runMs = profile.warmupMs + profile.durationMs + PER_RUN_MS;
  switch (part) {
    case 'limits':
      return { what: 'memory, loopback, disk, CRC-32C', estimatedMs: LIMITS * profile.limitMs + (rates.length * profile.latencyMs) / 2 };
    case 'applications':
      return {
        what: 'real clients; three times as long with Apache Kafka',
        estimatedMs: (1 + rounds * loads) * APPLICATION_FACTOR * profile.applicationMs,
      };
    case 'librdkafka':
      return {
        what: 'CPU time of the clients, if kcat is installed',
        estimatedMs: rounds * profile.codecs.length * LIBRDKAFKA_FACTOR * profile.applicationMs,
      };
    case 'counts':
      return { what: 'system calls, copies and requests of three nodes', estimatedMs: profile.countedRequests * PER_COUNTED_MS };
    case 'overview':
      return {
        what: 'one node, three nodes and the sizing estimate',
        estimatedMs:
          rounds * OVERVIEW_FACTOR * profile.overviewMs + sizingMsOf({ rounds: ROUNDS_IN_OVERVIEW, durationMs: profile.sizingMs }),
      };
    case 'micro':
      return { what: 'codec and batches in one process', estimatedMs: MICRO_TASKS * profile.microMs * 2 };
    case 'produce': {
      const runs = produceSizes.length * ackModes.length * profile.producers.length + profile.codecs.length;
      // A comparison includes the broker that only writes.
      const turns = targets > 1 ? targets + 1 : 1;
      return { what: `${runs} loads, ${rounds} round(s)`, estimatedMs: targets * profile.brokerWarmupMs + turns * runs * rounds * runMs };
    }
    case 'fetch': {
      const runs = fetchSizes.length * connectionCounts.length;
      const fillMs = (profile.pastBytes / MIB) * PER_FILL_MS_PER_MIB;
      return { what: `${runs * 2} loads, ${rounds} round(s)`, estimatedMs: targets * runs * rounds * (2 * runMs + fillMs) };
    }
    case 'tls':
      return {
        what: `${TLS_LOADS} loads with and without, ${rounds} round(s)`,
        estimatedMs: 2 * TLS_LOADS * rounds * (runMs + PER_RUN_MS),
      };
    case 'latency': {
      const eachMs = profile.warmupMs + profile.latencyMs + PER_RUN_MS;
      const halves = targets > 1 ? connectionCounts.length * rounds : 0;
      const loads = [...rates.map((rate) => `${rate} per second`), ...(halves > 0 ? ['half of peak throughput'] : [])];
      return {
        what: `at ${loads.join(', ')}`,
        estimatedMs: targets * (rates.length * profile.latencyRounds * eachMs + halves * (runMs + eachMs)),
      };
    }
    case 'start':
      return { what: `${profile.starts} starts`, estimatedMs: (profile.starts + 1) * PER_START_MS };
    case 'memory':
      return { what: 'before and under load', estimatedMs: targets * (profile.memoryLoadMs + PER_RUN_MS) };
  }
}
