/** Random joins, syncs, leaves, crashes, timeouts and commits, while the coordinator moves. Each class below plants a bug. */
import { caseCount } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { type CoordinatorRecord, type Decision, type GroupContext, GroupCoordinator, type LogPosition } from '../src/index.js';
import { type Plan, Simulation } from './simulation/simulation.js';

const SEEDS = caseCount({ short: 25, full: 1_000 });
const SEEDS_FOR_PLANTED_BUG = 200;

test(`${SEEDS} seeds break no invariant`, () => {
  let generations = 0;
  let commits = 0;
  let failOvers = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const simulation = new Simulation(seed);
    try {
      simulation.run();
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
    }
    generations += simulation.invariants.generations;
    commits += simulation.invariants.commits;
    failOvers += simulation.failOvers;
  }
  expect(generations).toBeGreaterThan(SEEDS * 4);
  expect(commits).toBeGreaterThan(SEEDS * 10);
  expect(failOvers).toBeGreaterThan(SEEDS * 2);
});

type Heartbeat = Parameters<GroupCoordinator['heartbeat']>[0];
type Commit = Parameters<GroupCoordinator['offsetCommit']>[0];
type Sync = Parameters<GroupCoordinator['syncGroup']>[0];

/** Ignores errors of members. */
class Careless extends GroupCoordinator {
  override heartbeat(request: Heartbeat, context: GroupContext): Decision {
    return { ...super.heartbeat(request, context), responses: [{ token: context.token, body: { throttleTimeMs: 0, errorCode: 0 } }] };
  }
}

class Forgetful extends GroupCoordinator {
  override offsetCommit(request: Commit, context: GroupContext): Decision {
    return { ...super.offsetCommit(request, context), records: [] };
  }
}

/** Old offsets overwrite new ones. */
class Backwards extends GroupCoordinator {
  #seen: { record: CoordinatorRecord; at: LogPosition }[] = [];

  override replay(record: CoordinatorRecord, at: LogPosition): void {
    super.replay(record, at);
    this.#seen.push({ record, at });
    const first = this.#seen.find(
      ({ record: before }) =>
        record.type === 'offset-commit' && before.type === 'offset-commit' && before.key.partition === record.key.partition,
    );
    if (first !== undefined) super.replay(first.record, first.at);
  }
}

/** Groups are not read from the log, so generations start over. */
class Amnesiac extends GroupCoordinator {
  override replay(record: CoordinatorRecord, at: LogPosition): void {
    if (record.type === 'group-metadata' && (record.value?.members.length ?? 0) > 0) return;
    super.replay(record, at);
  }
}

/** Sessions never expire. */
class Patient extends GroupCoordinator {
  override deadline(id: string, now: number): Decision {
    return id.startsWith('session') ? { records: [], events: [], responses: [], deadlines: [] } : super.deadline(id, now);
  }
}

/** Sessions have no deadline after a move. */
class Trusting extends GroupCoordinator {
  override onLoaded(now: number): Decision {
    return { ...super.onLoaded(now), deadlines: [] };
  }
}

/** Join phases do not end at their deadline. */
class Endless extends GroupCoordinator {
  override deadline(id: string, now: number): Decision {
    return id.startsWith('join') ? { records: [], events: [], responses: [], deadlines: [] } : super.deadline(id, now);
  }
}

/** Every member gets the assignment of the requesting one. */
class Generous extends GroupCoordinator {
  override syncGroup(request: Sync, context: GroupContext): Decision {
    const decision = super.syncGroup(request, context);
    const own = decision.responses.find(({ token }) => token === context.token);
    return { ...decision, responses: decision.responses.map(({ token, body }) => ({ token, body: own?.body ?? body })) };
  }
}

/** Accepts commits of old generations. */
class Indulgent extends GroupCoordinator {
  override offsetCommit(request: Commit, context: GroupContext): Decision {
    for (let generation = request.generationIdOrMemberEpoch; generation < request.generationIdOrMemberEpoch + 3; generation++) {
      const decision = super.offsetCommit({ ...request, generationIdOrMemberEpoch: generation }, context);
      if (decision.records.length > 0) return decision;
    }
    return super.offsetCommit(request, context);
  }
}

/** The log has an old generation. */
class Stuck extends GroupCoordinator {
  override syncGroup(request: Sync, context: GroupContext): Decision {
    const decision = super.syncGroup(request, context);
    for (const { type, value } of decision.records as { type: string; value: { generation: number } | null }[]) {
      if (type === 'group-metadata' && value !== null) value.generation--;
    }
    return decision;
  }
}

/** Drops the responses for waiting requests. */
class Absent extends GroupCoordinator {
  override syncGroup(request: Sync, context: GroupContext): Decision {
    const decision = super.syncGroup(request, context);
    return { ...decision, responses: decision.responses.filter(({ token }) => token === context.token) };
  }
}

const planted: [string, string, Plan][] = [
  ['heartbeats are always fine', 'of generation', { make: (environment) => new Careless(environment) }],
  ['commits get a response and are not written', 'was committed at', { make: (environment) => new Forgetful(environment) }],
  ['old offsets overwrite new ones on replay', 'was committed at', { make: (environment) => new Backwards(environment) }],
  ['groups are not read back', 'has the owners', { make: (environment) => new Amnesiac(environment) }],
  ['sessions never end', 'are owned', { make: (environment) => new Patient(environment) }],
  ['sessions are not watched after a move', 'are owned', { make: (environment) => new Trusting(environment) }],
  ['join phases have no end', 'after a long calm', { make: (environment) => new Endless(environment) }],
  ['all get the same assignment', 'has the owners', { make: (environment) => new Generous(environment) }],
  ['commits of old generations are accepted', 'a commit of generation', { make: (environment) => new Indulgent(environment) }],
  ['the log has the generation before', 'has the owners', { make: (environment) => new Stuck(environment) }],
  ['followers get no response', 'after a long calm', { make: (environment) => new Absent(environment) }],
  ['responses do not wait for the high watermark', 'was committed at', { respondsAtOnce: true }],
];

test.each(planted)('finds a planted bug: %s', (_, found, plan) => {
  const findsIt = (): void => {
    for (let seed = 1; seed <= SEEDS_FOR_PLANTED_BUG; seed++) new Simulation(seed, plan).run();
  };
  expect(findsIt).toThrow(found);
});
