/** The one list of rules. Causes come before their consequences, and those before risks. */
import { type ClusterFacts, loginsOf } from './cluster-facts.js';
import { damagedLogs, diskProblems, strayDirectories } from './disk-checks.js';
import type { Arguments, Finding, ReportedFinding } from './finding.js';
import { deadBrokers, laggingVoters, missingController, slowBrokers, stoppedVoters } from './node-checks.js';
import { blockedPartitions, replicasOnOneMachine, unhealthyPartitions } from './partition-checks.js';
import { quorumWithoutSpare, topicsWithoutSpare, uncreatableTopics } from './risk-checks.js';
import { missingSchedulers } from './schedule-checks.js';
import { controllersWithoutSuperUser, expiringCertificates, failedLogins } from './security-checks.js';
import { differingSettings, ineffectivePolicies, leftoverThrottles, stalledReassignments } from './setting-checks.js';

export interface Rule {
  /** @param earlier the findings of the rules before it */
  readonly find: (facts: ClusterFacts, earlier: readonly Finding[]) => Finding[];
  /** Its alerts in docs/monitoring/rules.yml. Empty only for a rule about settings or placement, which no metric shows. */
  readonly alerts: readonly string[];
}

export const rules: readonly Rule[] = [
  { find: expiringCertificates, alerts: ['KafkaCertificateExpiring'] },
  { find: failedLogins, alerts: ['KafkaNodeCannotRejoin'] },
  { find: missingController, alerts: ['KafkaNoActiveController'] },
  { find: deadBrokers, alerts: ['KafkaNodeDown', 'KafkaFencedBrokers'] },
  { find: laggingVoters, alerts: ['KafkaNodeDown'] },
  { find: stoppedVoters, alerts: ['KafkaNodeDown'] },
  { find: slowBrokers, alerts: ['KafkaNodeBusy'] },
  { find: diskProblems, alerts: ['KafkaDiskFull', 'KafkaOfflineLogDirectory'] },
  { find: damagedLogs, alerts: ['KafkaUnrepairableRecords'] },
  { find: stalledReassignments, alerts: ['KafkaReassignmentStalls'] },
  { find: leftoverThrottles, alerts: [] },
  { find: unhealthyPartitions, alerts: ['KafkaOfflinePartitions', 'KafkaUnderMinIsrPartitions', 'KafkaUnderReplicatedPartitions'] },
  { find: blockedPartitions, alerts: ['KafkaHangingTransactions'] },
  { find: uncreatableTopics, alerts: ['KafkaNoCoordinator'] },
  { find: missingSchedulers, alerts: ['KafkaScheduleNotRead'] },
  { find: topicsWithoutSpare, alerts: ['KafkaNoSpareReplica'] },
  { find: quorumWithoutSpare, alerts: ['KafkaNoSpareController'] },
  { find: controllersWithoutSuperUser, alerts: [] },
  { find: replicasOnOneMachine, alerts: [] },
  { find: strayDirectories, alerts: [] },
  { find: differingSettings, alerts: [] },
  { find: ineffectivePolicies, alerts: [] },
];

/**
 * The errors come first. Without a controller, or while clients are sent to a broker that does not respond, any command can hang or
 * fail, so the findings then have none.
 */
export function findingsOf(facts: ClusterFacts, commandLine: (words: Arguments) => string): ReportedFinding[] {
  // A move needs new connections between brokers, and would wait for ever.
  const canCopy = loginsOf(facts).every(({ problems, denials }) => problems.length + denials.length === 0);
  const checked = canCopy ? facts : { ...facts, canReach: () => false };
  const findings: Finding[] = [];
  for (const { find } of rules) findings.push(...find(checked, findings));
  const runsCommands = !(facts.quorum instanceof Error) && facts.brokers.every(({ failure }) => failure === null);
  return [...findings, ...facts.gaps]
    .toSorted((left, right) => Number(left.severity === 'warning') - Number(right.severity === 'warning'))
    .map(({ remedy, lastResort, ...finding }) => {
      const quoted = lastResort?.commands.map((words) => `\`${commandLine(words)}\``).join(', ');
      const advice = lastResort === undefined ? finding.advice : `${finding.advice} ${lastResort.introduction} ${quoted}.`;
      if (remedy === undefined || !runsCommands) return { ...finding, advice, commands: [] };
      return { ...finding, advice: `${advice} ${remedy.introduction}`, commands: remedy.commands.map(commandLine) };
    });
}
