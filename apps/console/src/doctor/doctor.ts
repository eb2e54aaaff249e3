/** Checks a whole cluster through Kafka's APIs, for `millrace doctor` and the overview. It changes nothing. */
import type { Admin, QuorumDescription } from '@millrace/client';
import { quoted } from '../commands.js';
import { expiringCertificates } from './certificate-check.js';
import { type ClusterFacts, isUp, readFacts, valueOf } from './cluster-facts.js';
import { counted, type Finding, incomplete, named } from './finding.js';
import { hangingTransactions } from './hanging-transactions.js';
import { damagedLogs, deadBrokers, diskProblems, quorumProblems, unwritableReplicas } from './node-checks.js';
import { replicasOnOneMachine, unhealthyPartitions } from './partition-checks.js';
import { differingSettings, ineffectivePolicies, leftoverThrottles } from './setting-checks.js';

export interface Diagnosis {
  readonly clusterId: string;
  readonly brokers: number;
  readonly partitions: number;
  readonly quorum: QuorumDescription | null;
  /** The errors come first. */
  readonly findings: readonly Finding<string>[];
}

const checks = [
  deadBrokers,
  quorumProblems,
  unhealthyPartitions,
  damagedLogs,
  diskProblems,
  unwritableReplicas,
  replicasOnOneMachine,
  differingSettings,
  ineffectivePolicies,
  leftoverThrottles,
];
/** These send requests of their own, so an open console repeats them less often. */
const TRANSACTIONS_INTERVAL_MS = 60_000;
const CERTIFICATES_INTERVAL_MS = 900_000;
const DEFAULT_MAX_TRANSACTION_MS = 900_000;

export class Doctor {
  readonly #admin: Admin;
  readonly #connectionFlags: readonly string[];
  readonly #recent = new Map<string, { readonly atMs: number; readonly findings: Finding[] }>();

  /** @param connectionFlags are added to each command, so that it reaches the same cluster */
  constructor(admin: Admin, connectionFlags: readonly string[]) {
    this.#admin = admin;
    this.#connectionFlags = connectionFlags;
  }

  /** @throws if no broker responds */
  async examine(nowMs: number): Promise<Diagnosis> {
    const facts = await readFacts(this.#admin);
    const every = async (intervalMs: number, what: string, check: () => Promise<Finding[]>): Promise<Finding[]> => {
      if (Math.abs(nowMs - (this.#recent.get(what)?.atMs ?? Infinity)) >= intervalMs)
        this.#recent.set(what, { atMs: nowMs, findings: await check().catch((error: unknown) => [incomplete(what, error)]) });
      return this.#recent.get(what)!.findings;
    };
    const slow = await Promise.all([
      every(TRANSACTIONS_INTERVAL_MS, 'transactions', () => this.#transactions(facts, nowMs)),
      every(CERTIFICATES_INTERVAL_MS, 'certificates', () => expiringCertificates(facts, nowMs)),
    ]);
    const findings = [...checks.flatMap((check) => check(facts)), ...slow.flat(), ...facts.gaps]
      .toSorted((left, right) => Number(left.severity === 'warning') - Number(right.severity === 'warning'))
      .map((finding) => ({
        ...finding,
        commands: finding.commands.map((words) => ['millrace', ...words, ...this.#connectionFlags].map(String).map(quoted).join(' ')),
      }));
    const quorum = facts.quorum instanceof Error ? null : facts.quorum;
    return { clusterId: facts.clusterId, brokers: facts.brokers.length, partitions: facts.partitions.length, quorum, findings };
  }

  async #transactions({ brokers, partitions }: ClusterFacts, nowMs: number): Promise<Finding[]> {
    const running = brokers.filter(isUp);
    const ids = new Set(running.map(({ nodeId }) => nodeId));
    const hasLeader = ({ leader }: (typeof partitions)[number]): boolean => ids.has(leader?.nodeId ?? -1);
    // Without its coordinator, a committed transaction would seem to hang, and aborting it would lose its records.
    if (partitions.some((one) => one.topic === '__transaction_state' && !hasLeader(one)))
      throw new Error('a transaction coordinator is offline');
    const limitsMs = running.map(({ configs }) => Number(valueOf(configs, 'transaction.max.timeout.ms') ?? DEFAULT_MAX_TRANSACTION_MS));
    const searched = partitions.filter(hasLeader).map(({ topic, partition }) => ({ topic, partition }));
    const hanging = await hangingTransactions(this.#admin, searched, nowMs - Math.max(...limitsMs));
    if (hanging.length === 0) return [];
    return [
      {
        check: 'transactions',
        severity: 'error',
        title: counted(hanging.length, 'hanging transaction'),
        detail: `consumers with read_committed cannot advance in ${named(hanging.map(({ topic, partition }) => `${topic}-${partition}`))}`,
        advice: 'No coordinator knows them, provided that this user may describe all transactional IDs. Aborting discards their records:',
        commands: hanging.map(({ topic, partition, producer: { currentTransactionStartOffset: offset } }) => {
          return ['transactions', 'abort', '--topic', topic, '--partition', partition, '--start-offset', offset];
        }),
        topics: [...new Set(hanging.map(({ topic }) => topic))],
      },
    ];
  }
}
