/** The overview: health, nodes, throughput, and what needs attention. */
import type { QuorumDescription } from '@millrace/client';
import { targetOf } from '@millrace/config/schedule-topics';
import type { CheckName, ReportedFinding } from '@millrace/rules';
import type { FastifyInstance } from 'fastify';
import type { BrokerCharts, ConnectorRow, Overview, Problem, QuorumRow } from '../api.js';
import { type ClusterPicture, sum, unlessSlow } from '../cluster-watch.js';
import type { ConnectWorker } from '../connect-worker.js';
import type { WatchedGroup } from '../group-watch.js';
import { lagProblem } from '../lag-problem.js';
import { setAge } from '../outage.js';
import { path } from '../segments.js';
import { SharedRead } from '../shared-read.js';
import type { Services } from '../services.js';
import { connectorRows } from './connector-routes.js';

const BUSIEST = 6;
const WORKER = 'Connect worker';
const TREND_MS = 60_000;
/** An outage shows after this pause, a late reading and two polls of the page: 3.5 seconds at most, of the five that are allowed. */
const DIAGNOSIS_PAUSE_MS = 1_000;
/** The checks wait seconds for a silent node. The rest of the overview comes first. */
const MAX_DIAGNOSIS_WAIT_MS = 500;
/** The topics of these findings are not among the unhealthy ones. */
const pages: Partial<Record<CheckName, string>> = { transactions: '/transactions', 'fault-tolerance': '/topics', settings: '/topics' };

export function addClusterRoutes(
  server: FastifyInstance,
  { brokers, cluster, doctor, groups, metrics, connect, clock, masks }: Services,
): void {
  const diagnosis = new SharedRead(
    clock,
    () => doctor.examine(clock.now()),
    ({ findings }) => findings.some(isSilence),
    DIAGNOSIS_PAUSE_MS,
  );
  const connectors = new SharedRead(
    clock,
    () => failedConnectors(connect!),
    (problems) => problems.some(({ title }) => title === WORKER),
  );

  server.get('/api/metrics', (): Promise<BrokerCharts> => metrics.read());

  server.get('/api/overview', async (_, reply): Promise<Overview> => {
    const ofGroups: Problem[] = [];
    const examining = brokers.unlessStuck(diagnosis.get(), MAX_DIAGNOSIS_WAIT_MS);
    const reading = cluster.readDated(examining.then((examined) => examined?.value.findings.some(isBrokerDown) ?? true));
    const [dated, ofConnect, examined] = await Promise.all([reading, connect === null ? [] : unlessSlow(connectors.get()), examining]);
    const { quorum = null, findings = [] } = examined?.value ?? {};
    const { picture } = dated;
    const isLate = examined === null || diagnosis.isLate || dated.isLate;
    const ageMs = Math.round(Math.max(examined === null ? 0 : diagnosis.ageMs, dated.ageMs));
    setAge(reply, { ageMs });
    // Listing groups needs every broker and every coordinator, and the findings must not wait for a dead one.
    const lacksCoordinator = (picture.topics.get('__consumer_offsets')?.row.withoutLeader ?? 0) > 0;
    const readGroups = () => (findings.some(isBrokerDown) ? unlessSlow(groups.read()) : groups.read());
    const allGroups =
      isLate || lacksCoordinator || findings.some(isSilence)
        ? null
        : await readGroups().catch(({ message: error }: Error) => {
            ofGroups.push({
              severity: 'warning',
              title: 'Not checked: groups',
              detail: 'the cluster did not list them',
              error,
              link: '/groups',
            });
            return null;
          });
    const rows = [...picture.topics.values()].map(({ row }) => row);
    const internal = rows.filter(({ isInternal }) => isInternal);
    const lagBefore = (groupId: string): number | null => groups.historiesOf(groupId).lagBefore(TREND_MS);
    const ofMasks = masks
      .unmatched([...picture.topics.keys()])
      .map((detail): Problem => ({ severity: 'warning', title: 'Masks', detail, link: '/topics' }));
    return {
      ageMs,
      isLate,
      isExamined: examined !== null,
      clusterId: picture.cluster.clusterId,
      brokers: picture.brokers.map((broker) => ({
        ...broker,
        problems: findings.filter((finding) => impairs(finding, broker.nodeId)).map(({ detail }) => detail),
      })),
      quorum: quorum === null ? null : quorumOf(quorum),
      topics: rows.length - internal.length,
      internalTopics: internal.length,
      partitions: rows.reduce((total, { partitions }) => total + partitions, 0),
      internalPartitions: internal.reduce((total, { partitions }) => total + partitions, 0),
      groups: groups.isComplete ? (allGroups?.size ?? null) : null,
      bytes: sum(rows.map(({ bytes }) => bytes)),
      rate: picture.isComplete ? cluster.appended.rate : null,
      rateHistory: cluster.appended.rateHistory,
      busiest: rows
        .filter(({ isInternal }) => !isInternal)
        .toSorted((left, right) => (right.rate ?? 0) - (left.rate ?? 0) || (right.records ?? 0) - (left.records ?? 0))
        .slice(0, BUSIEST),
      problems: [
        ...findings.map(problemOf),
        ...laggingGroups(picture, [...(allGroups?.values() ?? [])], lagBefore),
        ...ofGroups,
        ...withSilentWorker(ofConnect, connectors.isLate),
        ...ofMasks,
      ].toSorted((left, right) => Number(left.severity === 'warning') - Number(right.severity === 'warning')),
    };
  });
}

function quorumOf({ leaderId, leaderEpoch, voters, observers }: QuorumDescription): Overview['quorum'] {
  const end = Math.max(...voters.map(({ logEndOffset }) => logEndOffset));
  const row = (role: QuorumRow['role'], { replicaId, logEndOffset }: QuorumDescription['voters'][number]): QuorumRow => ({
    nodeId: replicaId,
    role: replicaId === leaderId ? 'leader' : role,
    logEndOffset,
    lag: end - logEndOffset,
  });
  return { leaderId, leaderEpoch, replicas: [...voters.map((one) => row('voter', one)), ...observers.map((one) => row('observer', one))] };
}

/** The finding of a broker or a controller that gave no response. */
function isSilence({ check, error }: ReportedFinding): boolean {
  return error !== undefined && (check === 'nodes' || check === 'quorum');
}

function isBrokerDown({ check, severity }: ReportedFinding): boolean {
  return check === 'nodes' && severity === 'error';
}

function impairs({ check, severity, nodeIds = [] }: ReportedFinding, brokerId: number): boolean {
  return nodeIds.includes(brokerId) && (check === 'nodes' || check === 'logins' || (severity === 'error' && check !== 'quorum'));
}

function problemOf({ check, severity, title, detail, error, advice, commands, nodeIds, topics = [] }: ReportedFinding): Problem {
  const ofTopics = topics.length === 1 ? path('topics', topics[0]!) : (pages[check] ?? '/topics?show=unhealthy');
  const link = nodeIds !== undefined || topics.length === 0 || check === 'placement' ? '/brokers' : ofTopics;
  const ofSchedule = check === 'schedules' && topics.length === 1 && { withoutScheduler: targetOf(topics[0]!) };
  return { severity, title, detail, link, advice, commands, ...(error !== undefined && { error }), ...ofSchedule };
}

function laggingGroups(
  { topics }: ClusterPicture,
  groups: readonly WatchedGroup[],
  lagBefore: (groupId: string) => number | null,
): Problem[] {
  const problems: Problem[] = [];
  for (const { row, lagAtCommit } of groups) {
    const { groupId, lag, state } = row;
    const rate = sum(row.topics.map((topic) => topics.get(topic)?.row.rate ?? null));
    const detail =
      row.isBeyondEnd === true
        ? 'has an offset beyond the end of its partition, so it can miss new records'
        : lagProblem({ groupId, state, lag, lagAtCommit, lagBefore: lagBefore(groupId), rate });
    if (detail !== null) problems.push({ severity: 'warning', title: groupId, detail, link: path('groups', groupId) });
  }
  return problems;
}

/** @param problems null while the first response is missing. The overview does not wait for it, or the cluster would seem slow. */
function withSilentWorker(problems: readonly Problem[] | null, isLate: boolean): readonly Problem[] {
  if (problems !== null && (!isLate || problems.some(({ title }) => title === WORKER))) return problems;
  const detail = 'has not responded yet, so the state of its connectors is unknown';
  return [...(problems ?? []), { severity: 'warning', title: WORKER, detail, link: '/connectors' }];
}

async function failedConnectors(connect: ConnectWorker): Promise<Problem[]> {
  let rows: ConnectorRow[];
  try {
    rows = await connectorRows(connect);
  } catch (error) {
    const detail = 'does not list its connectors, so they may have stopped';
    return [{ severity: 'error', title: WORKER, detail, error: (error as Error).message, link: '/connectors' }];
  }
  return rows.flatMap(({ name, state, trace, tasks }) => {
    // A running task has a trace while it loses the records of a table.
    const failed = [{ state, trace }, ...tasks].find((one) => one.state === 'FAILED' || Boolean(one.trace));
    const [detail = ''] = (failed?.trace ?? '').split('\n');
    return failed === undefined
      ? []
      : [{ severity: 'error', title: `Connector ${name}`, detail, link: `/connectors/${encodeURIComponent(name)}` }];
  });
}
