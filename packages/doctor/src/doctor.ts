/** Checks a whole cluster through Kafka's APIs, for `millrace doctor` and the overview. It changes nothing. */
import type { Admin, ClusterDescription, ConfigEntry, QuorumDescription } from '@millrace/admin';
import { planMoves } from '@millrace/balancer';
import {
  LOGIN_REPORT_ENTRY,
  type LoginReport,
  reportedLogins,
  reportedUnreachableControllers,
  checkKeys,
  UNREACHABLE_CONTROLLERS_ENTRY,
} from '@millrace/config';
import { type Network, nodePlatform, nodeTimers, type Timers, type Tls } from '@millrace/platform';
import type { ReportedFinding } from '@millrace/rules';
import { type Arguments, type ClusterFacts, findingsOf, incomplete, isUp, missingVoters, named, valueOf } from '@millrace/rules';
import { shellWord } from '@millrace/text';
import { addressText } from '@millrace/text/address';
import { hangingTransactions, withOpenTransactions } from './hanging-transactions.js';
import { within } from './limited-calls.js';
import { type CertificateReading, readCertificates } from './read-certificates.js';
import { ClusterReader, type ClusterReading, listBrokers, type Patience } from './read-cluster.js';
import { readSchedules, type Schedules } from './read-schedules.js';
import { withReportedIssuers } from './reported-issuers.js';

export interface Diagnosis {
  readonly clusterId: string;
  readonly brokers: number;
  readonly partitions: number;
  readonly quorum: QuorumDescription | null;
  /** The errors come first, and among them the causes. */
  readonly findings: readonly ReportedFinding[];
}

export interface DoctorOptions {
  /** After this time without a response, a broker or the controller counts as down. Default: 4 seconds, and less for the controller after a slow start. */
  readonly patienceMs?: number | undefined;
  readonly timers?: Timers;
  /** For reading the certificates of the listeners. */
  readonly network?: Network;
  /** Without it, a broker that is cut off from the controllers can make the whole cluster seem to have none. */
  readonly withAdminAt?: WithAdminAt;
  /** Whether `admin` gives up on a request before `patienceMs`. Slow checks then use a client of `withAdminAt`. */
  readonly hasShortRequests?: boolean;
  /** The stores of the client. Without its certificate, a listener that requires one logs a refused connection. */
  readonly readStores?: (() => Promise<Tls | undefined>) | undefined;
}

/** Runs `use` with a client that has this bootstrap address, and closes the client. */
type WithAdminAt = <T>(address: string, use: (admin: Admin) => Promise<T>, requestTimeoutMs?: number) => Promise<T>;

type Transactions = Pick<ClusterFacts, 'hangingTransactions' | 'gaps'>;

interface Recent<T> {
  readonly atMs: number;
  /** The state of the brokers at that time. A result from before an outage or a repair would contradict the other findings. */
  readonly brokers: string;
  readonly result: Promise<T>;
}

/** These send requests of their own, so an open console repeats them less often. */
const TRANSACTIONS_INTERVAL_MS = 60_000;
const SCHEDULES_INTERVAL_MS = 10_000;
const LOGINS_INTERVAL_MS = 10_000;
const CERTIFICATES_INTERVAL_MS = 900_000;
const DEFAULT_MAX_TRANSACTION_MS = 900_000;
/** By default the search for dead controllers is short, because it follows the wait for the quorum. */
const CONTROLLERS_PATIENCE_MS = 1_700;
const PATIENCE_MS = 4_000;
/** A client tries frozen brokers one after the other. If two have cost their timeouts, the rest must still fit into ten seconds. */
const SLOW_START_MS = 3_500;
const PATIENCE_AFTER_SLOW_START_MS = 2_500;

type Logins = Required<Pick<ClusterFacts, 'loginReports' | 'gaps'>>;

const NO_LOGINS: Logins = { loginReports: [], gaps: [] };

export class Doctor {
  readonly #admin: Admin;
  readonly #connectionFlags: readonly string[];
  readonly #patienceMs: number | undefined;
  readonly #timers: Timers;
  readonly #network: Network;
  readonly #withAdminAt: WithAdminAt | undefined;
  readonly #hasShortRequests: boolean;
  readonly #readStores: DoctorOptions['readStores'];
  #transactions: Recent<Transactions> | null = null;
  #schedules: Recent<Schedules> | null = null;
  #logins: Recent<Logins> | null = null;
  #controllers: Recent<number[]> | null = null;
  #certificates: Recent<CertificateReading> | null = null;

  /** @param connectionFlags are added to each command, so that it reaches the same cluster */
  constructor(
    admin: Admin,
    connectionFlags: readonly string[],
    {
      patienceMs,
      timers = nodeTimers(),
      network = nodePlatform().network,
      withAdminAt,
      hasShortRequests = false,
      readStores,
    }: DoctorOptions = {},
  ) {
    this.#admin = admin;
    this.#connectionFlags = connectionFlags;
    this.#patienceMs = patienceMs;
    this.#timers = timers;
    this.#network = network;
    this.#withAdminAt = withAdminAt;
    this.#hasShortRequests = hasShortRequests;
    this.#readStores = readStores;
  }

  /** @throws if no broker responds */
  async examine(nowMs: number): Promise<Diagnosis> {
    let defaultPatienceMs = PATIENCE_MS;
    const slowStart = this.#timers.schedule(SLOW_START_MS, () => (defaultPatienceMs = PATIENCE_AFTER_SLOW_START_MS));
    try {
      return await this.#diagnose(nowMs, () => this.#patienceMs ?? defaultPatienceMs);
    } finally {
      slowStart.cancel();
    }
  }

  async #diagnose(nowMs: number, patience: Patience): Promise<Diagnosis> {
    const cluster = await listBrokers(this.#admin);
    const diagnosis = this.#examine(this.#admin, cluster, nowMs, patience);
    const withAdminAt = this.#withAdminAt;
    if (cluster.controllerId !== -1 || withAdminAt === undefined) return diagnosis;
    // The search runs beside the first reading, so that it adds no time if there really is no controller.
    diagnosis.catch(() => {});
    const address = await this.#addressWithController(cluster, withAdminAt, patience());
    if (address === null) return diagnosis;
    return withAdminAt(address, async (admin) => this.#examine(admin, await listBrokers(admin), nowMs, patience));
  }

  /** A broker that knows no controller may only be cut off, and then its picture of the cluster is old. Null if no other knows one. */
  #addressWithController({ brokers }: ClusterDescription, withAdminAt: WithAdminAt, patienceMs: number): Promise<string | null> {
    const ask = async (address: string): Promise<string> => {
      const seen = await withAdminAt(address, (admin) => within(this.#timers, patienceMs, (signal) => admin.describeCluster({ signal })));
      // The client of a broker that is cut off can get its response from another, which does not list that broker.
      const isListed = seen.brokers.some((broker) => addressText(broker) === address);
      if (seen.controllerId === -1 || !isListed) throw new Error(`${address} knows no controller`);
      return address;
    };
    return Promise.any(brokers.map((broker) => ask(addressText(broker)))).catch(() => null);
  }

  async #examine(admin: Admin, cluster: ClusterDescription, nowMs: number, patience: Patience): Promise<Diagnosis> {
    const reading = await new ClusterReader(admin, this.#timers, patience, this.#patienceMs ?? PATIENCE_MS).read(cluster);
    const quorum = reading.quorum instanceof Error ? null : reading.quorum;
    const missingIds = quorum === null ? [] : missingVoters(quorum).map(({ replicaId }) => replicaId);
    const brokers = JSON.stringify([
      quorum === null,
      missingIds,
      reading.brokers.map((broker) => [broker.nodeId, broker.isFenced, isUp(broker)]),
    ]);
    const renewed = <T>(last: Recent<T> | null, intervalMs: number, read: () => Promise<T>): Recent<T> =>
      last?.brokers === brokers && Math.abs(nowMs - last.atMs) < intervalMs ? last : { atMs: nowMs, brokers, result: read() };
    this.#transactions = renewed(this.#transactions, TRANSACTIONS_INTERVAL_MS, () => this.#readTransactions(admin, reading, nowMs));
    this.#schedules = renewed(this.#schedules, SCHEDULES_INTERVAL_MS, () => readSchedules(admin, reading, this.#timers, patience()));
    // The checks can take seconds, and would delay the search for transactions on the same connections.
    const { result: searching } = this.#transactions;
    this.#logins = renewed(this.#logins, LOGINS_INTERVAL_MS, () => searching.then(() => this.#readLogins(admin, reading, patience())));
    this.#controllers = renewed(this.#controllers, LOGINS_INTERVAL_MS, () => this.#readUnreachableControllers(reading));
    this.#certificates = renewed(this.#certificates, CERTIFICATES_INTERVAL_MS, () =>
      readCertificates(this.#network, reading.brokers, quorum, missingIds, this.#readStores, this.#patienceMs).catch((error: Error) => ({
        certificates: [],
        unreached: [error.message],
      })),
    );
    const [transactions, { loginReports, gaps: ofLogins }, unreachableControllers, { certificates, unreached: all }, schedules] =
      await Promise.all([
        this.#transactions.result,
        this.#logins.result,
        this.#controllers.result,
        this.#certificates.result,
        this.#schedules.result,
      ]);
    // A controller that is down has a finding of its own.
    const downAddresses = (quorum?.nodes ?? [])
      .filter(
        (node) =>
          unreachableControllers.includes(node.nodeId) || loginReports.some(({ nodeId, isDown }) => isDown && nodeId === node.nodeId),
      )
      .flatMap(({ listeners }) => listeners.map(addressText));
    const unreached = all.filter((address) => !downAddresses.includes(address));
    const ofCertificates =
      unreached.length === 0 ? [] : [incomplete('certificates', new Error(`no TLS handshake with ${named(unreached)}`))];
    const reachable = new Map<string, boolean>();
    const facts: ClusterFacts = {
      ...reading,
      nowMs,
      loginReports,
      unreachableControllers,
      certificates: withReportedIssuers(certificates, loginReports),
      hangingTransactions: transactions.hangingTransactions,
      unreadSchedules: schedules.unreadSchedules,
      gaps: [...transactions.gaps, ...schedules.gaps, ...ofCertificates, ...ofLogins, ...reading.gaps],
      canReach(goal) {
        const key = JSON.stringify(goal);
        if (!reachable.has(key)) {
          const { moves, problems, leaderless } = planMoves(reading.state, goal);
          reachable.set(key, moves.length > 0 && problems.length === 0 && leaderless.length === 0);
        }
        return reachable.get(key) === true;
      },
    };
    const flags = this.#connectionFlags.map((word, index, all) =>
      all[index - 1] === '--bootstrap-server' ? liveServers(word, reading) : word,
    );
    const commandLine = (words: Arguments): string => ['millrace', ...words, ...flags].map(quoted).join(' ');
    const findings = findingsOf(facts, commandLine);
    return { clusterId: reading.clusterId, brokers: facts.brokers.length, partitions: facts.partitions.length, quorum, findings };
  }

  /** Without a result, the rules use the last check of each broker. A silent broker or controller has cost enough time already. */
  async #readLogins(admin: Admin, { brokers, quorum }: ClusterReading, patienceMs: number): Promise<Logins> {
    if (brokers.some(({ failure }) => failure?.kind === 'silent')) return NO_LOGINS;
    if (quorum instanceof Error && brokers.some(isUp)) return NO_LOGINS;
    const reports: LoginReport[] = [];
    const askAll = async (asked: Admin, signal: AbortSignal): Promise<void> => {
      const ask = async (name: string): Promise<void> => {
        reports.push(...reportedLogins(await checkOn(asked, name, LOGIN_REPORT_ENTRY, patienceMs, signal)));
      };
      await ask('');
      // A broker that is locked out, or one of Apache Kafka, cannot pass the question on.
      const missing = brokers.filter((broker) => isUp(broker) && reports.every(({ nodeId }) => nodeId !== broker.nodeId));
      await Promise.allSettled(missing.map(({ nodeId }) => ask(String(nodeId))));
    };
    // A refusal is no gap: the user may lack the permission, which another finding says.
    const askInTime = (asked: Admin): Promise<void> => within(this.#timers, patienceMs, (signal) => askAll(asked, signal).catch(() => {}));
    const running = brokers.filter(isUp);
    const withAdminAt = this.#hasShortRequests && running.length > 0 ? this.#withAdminAt : undefined;
    const asking = withAdminAt?.(running.map(addressText).join(), askInTime, patienceMs);
    const isLate = await (asking ?? askInTime(admin)).then(
      () => false,
      () => true,
    );
    const isUnfinished = ({ isStale = false, uncheckedPeers = [] }: LoginReport): boolean =>
      isStale || running.some(({ nodeId }) => uncheckedPeers.includes(nodeId));
    const isUnknown = (isLate || reports.some(isUnfinished)) && reports.every(({ problems }) => problems.length === 0);
    return { loginReports: [...reports], gaps: isUnknown ? [slowLogins()] : [] };
  }

  /** It needs a client of its own, because requests for a missing controller block the connections of the other one. */
  async #readUnreachableControllers({ brokers, quorum }: ClusterReading): Promise<number[]> {
    const withAdminAt = this.#withAdminAt;
    const broker = brokers.find(isUp);
    if (withAdminAt === undefined || broker === undefined || quorum === null) return [];
    const brokerIds = brokers.map(({ nodeId }) => nodeId);
    if (!(quorum instanceof Error) && quorum.voters.every(({ replicaId }) => brokerIds.includes(replicaId))) return [];
    const patienceMs = this.#patienceMs ?? CONTROLLERS_PATIENCE_MS;
    const limitMs = this.#patienceMs ?? PATIENCE_AFTER_SLOW_START_MS;
    const ask = (admin: Admin): Promise<number[]> =>
      within(this.#timers, limitMs, async (signal) =>
        reportedUnreachableControllers(await checkOn(admin, String(broker.nodeId), UNREACHABLE_CONTROLLERS_ENTRY, patienceMs, signal)),
      );
    return withAdminAt(addressText(broker), ask, limitMs).catch(() => []);
  }

  async #readTransactions(admin: Admin, { brokers, partitions, quorum }: ClusterReading, nowMs: number): Promise<Transactions> {
    const running = brokers.filter(isUp);
    const ids = new Set(running.map(({ nodeId }) => nodeId));
    const hasLeader = ({ leader }: (typeof partitions)[number]): boolean => ids.has(leader?.nodeId ?? -1);
    // The search needs every broker that is not fenced, and would only wait for the timeout.
    const hasSilentNode = quorum instanceof Error || brokers.some(({ failure }) => failure !== null);
    // Without its coordinator, a committed transaction would seem to hang, and aborting it would lose its records.
    const lacksCoordinator = partitions.some((one) => one.topic === '__transaction_state' && !hasLeader(one));
    // Both are errors with findings of their own, so the cluster cannot look as if it had passed.
    if (hasSilentNode || lacksCoordinator) return { hangingTransactions: [], gaps: [] };
    try {
      const limitsMs = running.map(({ configs }) => Number(valueOf(configs, 'transaction.max.timeout.ms') ?? DEFAULT_MAX_TRANSACTION_MS));
      const searched = partitions.filter(hasLeader).map(({ topic, partition }) => ({ topic, partition }));
      const patienceMs = this.#patienceMs ?? PATIENCE_MS;
      const narrowing = within(this.#timers, patienceMs / 2, (signal) => withOpenTransactions(admin, searched, signal));
      // A new leader reports no end offset until its followers have caught up, but it does describe its producers.
      const suspects = await narrowing.catch(() => searched);
      const found = await within(this.#timers, patienceMs, () => hangingTransactions(admin, suspects, nowMs - Math.max(...limitsMs)));
      const hanging = found.map(({ topic, partition, producer }) => ({
        topic,
        partition,
        startOffset: producer.currentTransactionStartOffset,
      }));
      return { hangingTransactions: hanging, gaps: [] };
    } catch (error) {
      return { hangingTransactions: [], gaps: [incomplete('transactions', error)] };
    }
  }
}

async function checkOn(admin: Admin, name: string, key: string, timeoutMs: number, signal: AbortSignal): Promise<readonly ConfigEntry[]> {
  const [described] = await admin.describeConfigs([{ type: 'broker', name, names: checkKeys(key, timeoutMs) }], { signal });
  return described?.configs ?? [];
}

/** Double quotes let both a POSIX shell and PowerShell fill in a variable. */
function quoted(word: Arguments[number]): string {
  return typeof word === 'object' ? `"${word.expanded}"` : shellWord(String(word));
}

/** A command that begins with the address of a dead broker can wait for it, or give up. */
function liveServers(servers: string, { brokers }: ClusterReading): string {
  const live = new Set(brokers.filter(isUp).map(addressText));
  const known = servers.split(',').filter((server) => live.has(server.trim()));
  return known.length === 0 ? servers : known.join();
}

function slowLogins(): ClusterFacts['gaps'][number] {
  const error = new Error('a node has not finished its check in time');
  return {
    ...incomplete('authentication between nodes', error),
    advice: 'Run the checks again with a higher --timeout before you restart a node. A node that lacks CPU says so in its log.',
  };
}
