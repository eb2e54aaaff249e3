/** Threads of an application join, leave, crash and miss responses at random. The same seed repeats the same run. */
import { expect, test } from 'vitest';
import { type CoordinatorRecord, type Decision, GroupCoordinator, type GroupEnvironment, type LogPosition } from '../../src/index.js';
import { MemberState } from '../../src/group/streams/streams-member.js';
import { taskRoles, type TaskRole } from '../../src/group/streams/tasks.js';
import { Driver, topicsOf } from '../driver.js';
import { Random } from '../simulation/random.js';
import { beat, describeGroup, type TaskLists, topologyOf } from './requests.js';

const SEEDS = 10;
const THREADS = 10;
const PROCESSES = 4;
const STEPS = 400;
const SESSION_MS = 45_000;
const CALM_ROUNDS = 60;
const TOPOLOGY = topologyOf({ id: '0', sources: ['orders'], changelogs: ['counts'] }, { id: '1', sources: ['bills'] });
const BILLS = 5;

/** Who has each task now. */
class Ownership {
  readonly running = new Map<string, string>();
  readonly #inProcess = new Map<string, string>();

  take(role: TaskRole, task: string, { memberId, processId }: Thread): void {
    const runner = role === 'active' ? this.running.get(task) : undefined;
    if (runner !== undefined) throw new Error(`${task} runs twice: in ${runner} and ${memberId}`);
    const holder = this.#inProcess.get(`${processId} ${task}`);
    if (holder !== undefined) throw new Error(`${processId} has ${task} twice: in ${holder} and ${memberId}`);
    this.#inProcess.set(`${processId} ${task}`, memberId);
    if (role === 'active') this.running.set(task, memberId);
  }

  release(role: TaskRole, task: string, { processId }: Thread): void {
    this.#inProcess.delete(`${processId} ${task}`);
    if (role === 'active') this.running.delete(task);
  }
}

/** A thread that follows the protocol: it runs what it was assigned, and stops tasks before it reports so. */
class Thread {
  readonly memberId: string;
  readonly processId: string;
  readonly #driver: Driver;
  readonly #ownership: Ownership;
  #epoch = 0;
  #assigned: TaskLists = {};
  readonly #owned: Record<TaskRole, Set<string>> = { active: new Set(), standby: new Set(), warmup: new Set() };
  /** Something has changed since the last report, or a response did not arrive. */
  #mustReport = false;
  #hasNewAssignment = false;

  constructor(memberId: string, processId: string, driver: Driver, ownership: Ownership) {
    this.memberId = memberId;
    this.processId = processId;
    this.#driver = driver;
    this.#ownership = ownership;
  }

  beat(isLost = false): void {
    const joining = this.#epoch === 0 ? { topology: TOPOLOGY, processId: this.processId } : {};
    const owned = Object.fromEntries(taskRoles.map((role) => [role, [...this.#owned[role]]]));
    const { errorCode, epoch, tasks } = beat(this.#driver, this.memberId, this.#epoch, joining, this.#mustReport ? owned : null);
    if (isLost) {
      this.#mustReport = true;
    } else if (errorCode === 25 || errorCode === 110) {
      this.stop();
    } else {
      if (errorCode !== 0) throw new Error(`${this.memberId} got error ${errorCode}`);
      this.#epoch = epoch;
      this.#mustReport = false;
      if (tasks !== null) this.#assigned = tasks;
      this.#hasNewAssignment ||= tasks !== null;
    }
  }

  /** Adopts the last assignment: first without the old tasks, then with the new ones. */
  reconcile(): void {
    // The coordinator also waits for this report if it revokes a task that the thread had not started yet.
    this.#mustReport ||= this.#hasNewAssignment;
    this.#hasNewAssignment = false;
    for (const role of taskRoles) {
      for (const task of this.#owned[role]) {
        if (this.#assigned[role]?.includes(task) === true) continue;
        this.#owned[role].delete(task);
        this.#ownership.release(role, task, this);
        this.#mustReport = true;
      }
    }
    for (const role of taskRoles) {
      for (const task of this.#assigned[role] ?? []) {
        if (this.#owned[role].has(task)) continue;
        this.#ownership.take(role, task, this);
        this.#owned[role].add(task);
        this.#mustReport = true;
      }
    }
  }

  /** Stops all tasks without telling the coordinator. */
  stop(): void {
    this.#assigned = {};
    this.reconcile();
    this.#epoch = 0;
    this.#mustReport = false;
  }

  leave(): void {
    const isMember = this.#epoch > 0;
    this.stop();
    if (isMember) beat(this.#driver, this.memberId, -1);
  }
}

class Simulation extends Driver {
  readonly #make: (environment: GroupEnvironment) => GroupCoordinator;
  readonly #random: Random;
  readonly #ownership = new Ownership();
  readonly #threads: Thread[] = [];
  #names = 0;
  #orders = 8;

  constructor(seed: number, make = (environment: GroupEnvironment) => new GroupCoordinator(environment)) {
    super();
    this.#make = make;
    this.#random = new Random(seed);
    this.settings = { 'streams.num.standby.replicas': '1' };
    this.#setTopics();
    this.coordinator = this.newCoordinator();
    for (let index = 0; index < THREADS; index++) this.#threads.push(this.#newThread());
  }

  override newCoordinator(): GroupCoordinator {
    // The parent's constructor calls this before the field above exists.
    return #make in this ? this.#make(this.environment) : super.newCoordinator();
  }

  #setTopics(): void {
    const counts = { orders: this.#orders, counts: this.#orders, bills: BILLS };
    this.topics = topicsOf(...Object.entries(counts).map(([name, partitionCount]) => ({ id: name.padEnd(22, 'A'), name, partitionCount })));
  }

  #newThread(): Thread {
    return new Thread(`thread-${this.#names++}`, `process-${this.#random.below(PROCESSES)}`, this, this.#ownership);
  }

  run(): void {
    for (let step = 0; step < STEPS; step++) this.#step();
    for (let round = 0; round < CALM_ROUNDS; round++) this.#calmRound();
    const { running } = this.#ownership;
    if (running.size !== this.#orders + BILLS) throw new Error(`only ${running.size} of ${this.#orders + BILLS} tasks run`);
    expect(describeGroup(this).groupState).toBe('Stable');
  }

  #calmRound(): void {
    for (const thread of this.#threads) {
      thread.beat();
      thread.reconcile();
    }
    this.pass(1_000);
  }

  #step(): void {
    const index = this.#random.below(this.#threads.length);
    const thread = this.#threads[index]!;
    // Assignment intervals end between these steps too, when threads are slow to give up their tasks.
    this.pass(this.#random.below(100));
    const dice = this.#random.next();
    if (dice < 0.5) thread.beat(this.#random.occurs(0.1));
    else if (dice < 0.9) thread.reconcile();
    else if (dice < 0.92) this.failOver();
    else if (dice < 0.93) {
      this.#orders++;
      this.#setTopics();
    } else if (dice < 0.97) {
      if (this.#random.occurs(0.5)) thread.leave();
      else thread.stop();
      this.#threads[index] = this.#newThread();
    } else {
      // A thread that is alive must not miss a timeout, because it would go on without knowing that it was removed.
      for (let passed = 0; passed < SESSION_MS; passed += SESSION_MS / 3) {
        for (const other of this.#threads) {
          other.beat();
          other.reconcile();
        }
        this.pass(this.#random.below(SESSION_MS / 3));
      }
    }
  }
}

function runAll(make?: (environment: GroupEnvironment) => GroupCoordinator): void {
  for (let seed = 1; seed <= SEEDS; seed++) {
    try {
      new Simulation(seed, make).run();
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
    }
  }
}

test('no task runs twice, no process has it twice, and in the end each task runs', () => {
  runAll();
});

/** Forgets what a member must give up first. */
class Hasty extends GroupCoordinator {
  override replay(record: CoordinatorRecord, at: LogPosition): void {
    const mustRevoke = record.type === 'streams-group-current-member-assignment' && record.value?.state === MemberState.UNREVOKED_TASKS;
    if (!mustRevoke) return super.replay(record, at);
    const value = { ...record.value, activeTasksPendingRevocation: [], state: MemberState.UNRELEASED_TASKS };
    super.replay({ ...record, value }, at);
  }
}

/** Sessions never end. */
class Patient extends GroupCoordinator {
  override deadline(): Decision {
    return { records: [], events: [], responses: [], deadlines: [] };
  }
}

test.each([
  ['tasks are given away too early', 'twice', Hasty],
  ['sessions never end', 'tasks run', Patient],
])('finds a planted bug: %s', (_, found, Broken) => {
  expect(() => runAll((environment) => new Broken(environment))).toThrow(found);
});
