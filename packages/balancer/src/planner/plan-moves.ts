/** The planner. It is pure: the same cluster and goal give the same plan, and planning the result of a plan gives no moves. */
import { riskOfFactor, riskSentence, stopsWritesWhileCopied } from '@millrace/rules';
import { type Cluster, listed, nameOf } from './cluster.js';
import { LeaderEvener } from './even-leaders.js';
import { ReplicaEvener } from './even-replicas.js';
import { type Assignment, DiskShare, Layout, meanOf, spreadOf, usedShare } from './layout.js';
import { Placer } from './place-replicas.js';
import { differences, type Plan } from './plan.js';

export type Goal =
  /** `brokerIds` are drained brokers that take replicas again. With `within`, replicas move only between these brokers. */
  | { readonly type: 'balance'; readonly brokerIds?: readonly number[]; readonly within?: readonly number[] }
  /** With `within`, only these brokers get replicas. */
  | { readonly type: 'drain'; readonly brokerIds: readonly number[]; readonly within?: readonly number[] }
  | { readonly type: 'replication-factor'; readonly topics: readonly string[]; readonly replicationFactor: number }
  /** The part of a balance that takes replicas off full disks. */
  | { readonly type: 'relieve-disks' };

export interface PlanOptions {
  /** Two brokers are even if their bytes and traffic differ by this share of the mean, and their counts by a fifth of it or 1. Default 0.1. */
  readonly tolerance?: number;
  /** Smaller differences between two brokers are always even. Default 1 MiB. */
  readonly ignoredBytes?: number;
  /** Default 64 KiB. */
  readonly ignoredBytesPerSecond?: number;
}

type Findings = Pick<Plan, 'problems' | 'leaderless' | 'warnings'>;
type Steps<T> = Generator<void, T, void>;

/** @throws RangeError for an invalid option or goal */
export function planMoves(cluster: Cluster, goal: Goal, options: PlanOptions = {}): Plan {
  const steps = planInSteps(cluster, goal, options);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** `planMoves` for a process that must keep serving. */
export function* planInSteps(cluster: Cluster, goal: Goal, options: PlanOptions = {}): Steps<Plan> {
  const { tolerance = 0.1, ignoredBytes = 1024 * 1024, ignoredBytesPerSecond = 64 * 1024 } = options;
  for (const [name, value] of Object.entries({ tolerance, ignoredBytes, ignoredBytesPerSecond }))
    if (!(value >= 0)) throw new RangeError(`${name}=${value}: expected a number ≥ 0`);
  const named = ('brokerIds' in goal ? goal.brokerIds : undefined) ?? [];
  const within = 'within' in goal ? goal.within : undefined;
  const mayReceive = (id: number): boolean => within?.includes(id) !== false && !(goal.type === 'drain' && named.includes(id));
  const layout = new Layout(cluster.brokers, mayReceive, goal.type === 'balance' ? named : []);
  yield* layout.load(cluster);
  const { targets, assignments } = layout;
  const ofCount = (mean: number): number => Math.max(1, (tolerance / 5) * mean);
  const ofTraffic = (mean: number): number => Math.max(1, ignoredBytesPerSecond, tolerance * mean);
  const evener = new ReplicaEvener(layout, {
    replicas: ofCount(meanOf(targets, ({ replicas }) => replicas.length)),
    bytes: Math.max(1, ignoredBytes, tolerance * meanOf(targets, ({ bytes }) => bytes)),
    traffic: ofTraffic(meanOf(targets, ({ traffic }) => traffic)),
  });
  const findings = yield* pursue(layout, goal, evener);
  const traffic = assignments.reduce((sum, assignment) => sum + assignment.traffic, 0);
  yield* new LeaderEvener(layout).run(ofCount(assignments.length / targets.length), ofTraffic(traffic / targets.length));
  const unknown = [...new Set([...named, ...(within ?? [])])].filter((id) => !layout.nodes.has(id));
  const problems = [
    ...sentence(unknown, (ids) => `The cluster has no broker ${ids}. It has ${listed([...layout.nodes.keys()])}.`),
    ...findings.problems,
  ];
  const warnings = [...findings.warnings, ...(yield* redundancyWarnings(layout)), ...riskWarnings(layout)];
  return { ...(yield* differences(layout)), ...findings, problems, warnings };
}

function pursue(layout: Layout, goal: Goal, evener: ReplicaEvener): Steps<Findings> {
  switch (goal.type) {
    case 'balance':
      return balance(layout, evener, goal.within);
    case 'relieve-disks':
      return relieveDisks(layout);
    case 'drain':
      return resize(layout, goal.brokerIds, ({ replicas }) => replicas.length);
    case 'replication-factor':
      return changeFactor(layout, new Set(goal.topics), goal.replicationFactor);
    default:
      throw new RangeError(`goal ${JSON.stringify(goal)}: expected the type balance, drain, replication-factor or relieve-disks`);
  }
}

function* balance(layout: Layout, evener: ReplicaEvener, within: readonly number[] | undefined): Steps<Findings> {
  yield* pinUnsafe(layout);
  const placer = new Placer(layout);
  function* settle(): Steps<void> {
    for (let changes = -1; changes !== layout.changes;) {
      changes = layout.changes;
      yield* placer.spread();
      yield* placer.relieve();
      yield* evener.run();
    }
  }
  yield* settle();
  if (yield* evener.mixTopics()) yield* settle();
  const nodes = [...layout.nodes.values()].filter(({ id }) => within?.includes(id) !== false);
  const down = nodes.filter(({ isUp, replicas }) => !isUp && replicas.length > 0).map(({ id }) => id);
  const cordoned = nodes.filter(({ isUp, isAssignable }) => isUp && !isAssignable).map(({ id }) => id);
  return {
    problems: sentence(down, (ids) => `Broker ${ids} has replicas and does not respond. Start it or drain it first.`),
    leaderless: [],
    warnings: [
      ...sentence(cordoned, (ids) => `Broker ${ids} is cordoned and is left out. \`cluster balance --id\` takes it back.`),
      ...sentence(
        topicsOf(layout.assignments.filter((assignment) => stopsWrites(layout, assignment))),
        (topics) =>
          `Topic ${topics} stays in place: it has fewer replicas than min.insync.replicas, so a move would stop writes with acks=all.`,
      ),
      ...diskWarnings(layout),
      ...emptyBrokerWarnings(layout),
    ],
  };
}

function* relieveDisks(layout: Layout): Steps<Findings> {
  yield* pinUnsafe(layout);
  yield* new Placer(layout).relieve();
  for (const assignment of layout.assignments) assignment.isPinned = true;
  return { problems: [], leaderless: [], warnings: diskWarnings(layout) };
}

function* changeFactor(layout: Layout, topics: ReadonlySet<string>, factor: number): Steps<Findings> {
  if (!Number.isInteger(factor) || factor < 1) throw new RangeError(`replication factor ${factor}: expected a whole number ≥ 1`);
  const existing = new Set(topicsOf(layout.assignments));
  const missing = [...topics].filter((topic) => !existing.has(topic));
  const findings = yield* resize(layout, [], ({ source }) => (topics.has(source.topic) ? factor : source.replicas.length));
  return { ...findings, problems: [...sentence(missing, (names) => `Topic ${names} does not exist.`), ...findings.problems] };
}

/** Changes only the partitions that have a replica on a leaving broker, or the wrong number of replicas. */
function* resize(layout: Layout, leaving: readonly number[], factorOf: (assignment: Assignment) => number): Steps<Findings> {
  const placer = new Placer(layout);
  const due: Assignment[] = [];
  for (const assignment of layout.assignments) {
    const { replicas } = assignment.source;
    assignment.isPinned = true;
    if (factorOf(assignment) !== replicas.length || replicas.some((id) => leaving.includes(id))) due.push(assignment);
    yield;
  }
  const refused = new Map<string, string[]>();
  // The small partitions come last, because they can fill the gaps that the large ones leave.
  for (const assignment of due.filter(({ source }) => source.leader !== null).sort((a, b) => b.bytes - a.bytes)) {
    const factor = factorOf(assignment);
    const reason =
      obstacle(layout, assignment, factor, leaving) ??
      (placer.resize(assignment, factor, leaving)
        ? null
        : `no disk has room below ${DiskShare.LIMIT * 100} %. Add a broker or free some space`);
    if (reason === null) assignment.isPinned = false;
    else if (refused.get(reason)?.push(nameOf(assignment.source)) === undefined) refused.set(reason, [nameOf(assignment.source)]);
    yield;
  }
  const stopped = topicsOf(due.filter((assignment) => !assignment.isPinned && stopsWrites(layout, assignment)));
  return {
    problems: Array.from(refused, ([reason, names]) => `Cannot place ${listed(names)}: ${reason}.`),
    leaderless: due.filter(({ source }) => source.leader === null).map(({ source }) => nameOf(source)),
    warnings: [
      ...sentence(
        stopped,
        (topics) =>
          `Topic ${topics} has fewer replicas than min.insync.replicas, so a partition refuses writes with acks=all while it is copied.`,
      ),
      ...diskWarnings(layout),
    ],
  };
}

function obstacle({ targets }: Layout, { replicas, source }: Assignment, factor: number, leaving: readonly number[]): string | null {
  if (factor < replicas.length && factor < source.minInSyncReplicas)
    return `a replication factor of ${factor} is below min.insync.replicas=${source.minInSyncReplicas}. Lower that setting first`;
  const staying = replicas.map(({ place }) => place.node).filter(({ id }) => !leaving.includes(id));
  const down = staying.filter(({ isUp }) => !isUp).length;
  const shrinks = factor < replicas.length;
  const closed = staying.find(({ mayKeep, isUp }) => !mayKeep && (isUp || !shrinks));
  if (closed !== undefined)
    return `a replica is on broker ${closed.id}, which is ${closed.isUp ? 'cordoned' : 'not registered'}. Drain that broker too`;
  if (shrinks && staying.length - down < factor) return `fewer than ${factor} replicas are on running brokers`;
  const available = targets.length + staying.filter((node) => !targets.includes(node)).length;
  if (available < factor)
    return `a replication factor of ${factor} needs as many brokers, and ${available} can be used. Add a broker or lower the factor`;
  const needed = Math.min(
    factor,
    spreadOf(
      replicas.map(({ place }) => place.node),
      'machine',
    ),
  );
  const machines = spreadOf([...targets, ...staying], 'machine');
  return machines < needed
    ? `replicas would share one machine, because they are on ${needed} machines and ${machines} can be used. Add a machine or lower the factor`
    : null;
}

/** Names the partitions that the plan gives more replicas in one place. A higher factor in as many racks or hosts loses nothing. */
function* redundancyWarnings({ assignments, nodes }: Layout): Steps<string[]> {
  const kinds = ['machine', 'host', 'rack'] as const;
  const names: Record<(typeof kinds)[number], string[]> = { machine: [], host: [], rack: [] };
  for (const { source, replicas } of assignments) {
    const after = replicas.map(({ place }) => place.node);
    if (after.length === source.replicas.length && after.every(({ id }) => source.replicas.includes(id))) continue;
    // The place of an unregistered broker is unknown.
    const before = source.replicas.map((id) => nodes.get(id)!).filter(({ host }) => host >= 0);
    const added = Math.max(0, after.length - source.replicas.length);
    const kind = kinds.find(
      (one) => spreadOf(after, one) < Math.min(after.length, spreadOf(before, one) + (one === 'machine' ? added : 0)),
    );
    if (kind !== undefined) names[kind].push(nameOf(source));
    yield;
  }
  return kinds.flatMap((kind) =>
    sentence(names[kind], (text) => `Replicas of ${text} share one ${kind} afterwards, and can fail together.`),
  );
}

function* pinUnsafe(layout: Layout): Steps<void> {
  for (const assignment of layout.assignments) {
    const isWhole = assignment.replicas.every(({ place: { node } }) => node.isUp && node.mayKeep);
    assignment.isPinned = !isWhole || assignment.source.leader === null || stopsWrites(layout, assignment);
    yield;
  }
}

function stopsWrites({ countsAddedReplicas }: Layout, { source }: Assignment): boolean {
  return (
    countsAddedReplicas &&
    stopsWritesWhileCopied({ replicationFactor: source.replicas.length, minInSyncReplicas: source.minInSyncReplicas })
  );
}

/** Names the topics whose new replication factor has no replica to spare. */
function riskWarnings({ assignments, nodes }: Layout): string[] {
  const machineCount = spreadOf([...nodes.values()], 'machine');
  const resized = assignments.filter(({ source, replicas }) => replicas.length !== source.replicas.length);
  return (['offline', 'unwritable'] as const).flatMap((outage) => {
    const isAtRisk = ({ source: { minInSyncReplicas }, replicas }: Assignment): boolean =>
      riskOfFactor({ replicationFactor: replicas.length, minInSyncReplicas }, machineCount) === outage;
    return sentence(
      topicsOf(resized.filter(isAtRisk)),
      (topics) => `Topic ${topics} cannot lose a broker afterwards: ${riskSentence(outage)}.`,
    );
  });
}

function diskWarnings({ targets }: Layout): string[] {
  const full = targets.filter(({ places }) => places.some(({ disk }) => usedShare(disk) > DiskShare.COMFORTABLE)).map(({ id }) => id);
  return sentence(full, (ids) => `A disk of broker ${ids} is more than ${DiskShare.COMFORTABLE * 100} % full afterwards.`);
}

function emptyBrokerWarnings({ targets }: Layout): string[] {
  const empty = targets.filter(
    ({ replicas, places }) => replicas.length === 0 && places.every(({ disk }) => usedShare(disk) > DiskShare.COMFORTABLE),
  );
  return sentence(
    empty.map(({ id }) => id),
    (ids) => `Broker ${ids} stays empty, because a balance fills no disk above ${DiskShare.COMFORTABLE * 100} %.`,
  );
}

function topicsOf(assignments: readonly Assignment[]): string[] {
  return [...new Set(assignments.map(({ source }) => source.topic))];
}

function sentence(names: readonly (string | number)[], textOf: (names: string) => string): string[] {
  return names.length === 0 ? [] : [textOf(listed(names))];
}
