/** Finds the node whose truststore lacks a CA that the other nodes have. */
import type { LoginProblem } from '@millrace/config';
import { type ClusterFacts, machineOf } from './cluster-facts.js';

interface ReportedProblem {
  readonly nodeId: number;
  readonly problem: LoginProblem;
}

/** Returns null unless one node has refused the certificate in all of these problems. */
export function forgottenTruststore(facts: ClusterFacts, reported: readonly ReportedProblem[]): number | null {
  const ids = reported.map(refusingNode).map((id) => (id === null ? null : machineOf(facts, id)));
  return new Set(ids).size === 1 ? (ids[0] ?? null) : null;
}

/** The reasons are our own texts, from tls-reasons.ts of the platform and login-check.ts of the broker. */
function refusingNode({ nodeId, problem }: ReportedProblem): number | null {
  if (/not trusted|another CA with the same name/.test(problem.reason)) return nodeId;
  return problem.reason.includes('does not trust') ? (problem.peer?.nodeId ?? null) : null;
}
