/** Applies the rule of `millrace doctor` about the failure of one broker to a topic as the plan leaves it. */
import type { Admin } from '@millrace/admin';
import { describeMachines } from '@millrace/balancer';
import { riskOfFactor, riskSentence, valueOf } from '@millrace/rules';

export const MIN_IN_SYNC_REPLICAS = 'min.insync.replicas';

interface ClusterDefaults {
  readonly machineCount: number;
  readonly minInSyncReplicas: number;
}

export class PlannedRisks {
  readonly #admin: Admin;
  #defaults: Promise<ClusterDefaults> | null = null;

  constructor(admin: Admin) {
    this.#admin = admin;
  }

  /** @param minInSyncReplicas is undefined for a new topic that takes the value of the brokers */
  async warningOf(replicationFactor: number, minInSyncReplicas: number | undefined): Promise<string | undefined> {
    this.#defaults ??= this.#readDefaults();
    const defaults = await this.#defaults;
    const replication = { replicationFactor, minInSyncReplicas: minInSyncReplicas ?? defaults.minInSyncReplicas };
    const outage = replicationFactor < 1 ? null : riskOfFactor(replication, defaults.machineCount);
    return outage === null ? undefined : riskSentence(outage);
  }

  /** A user who may not read the settings of brokers gets the warnings that do not depend on them. */
  async #readDefaults(): Promise<ClusterDefaults> {
    const machines = await describeMachines(this.#admin);
    const { brokers } = await this.#admin.describeCluster();
    const resources = brokers.map(({ nodeId }) => ({ type: 'broker', name: String(nodeId), names: [MIN_IN_SYNC_REPLICAS] }) as const);
    // One response is enough, and a broker that has just died must not hold up the plan.
    const found = new AbortController();
    const asked = resources.map((resource) => this.#admin.describeConfigs([resource], { signal: found.signal }));
    const [described] = await Promise.any(asked).catch(() => []);
    found.abort();
    return { machineCount: machines.length, minInSyncReplicas: Number(valueOf(described?.configs, MIN_IN_SYNC_REPLICAS) ?? 1) };
  }
}
