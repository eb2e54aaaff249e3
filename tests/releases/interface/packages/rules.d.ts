type CheckName = 'logins' | 'nodes' | 'quorum' | 'offline-partitions' | 'min-insync-replicas' | 'under-replicated' | 'internal-topics' | 'fault-tolerance' | 'placement' | 'settings' | 'disks' | 'damage' | 'transactions' | 'throttles' | 'certificates' | 'permissions' | 'incomplete';
interface ReportedFinding {
  readonly check: CheckName;
  readonly severity: 'error' | 'warning';
  readonly title: string;
  readonly detail: string;
  readonly error?: string;
  readonly advice: string;
  readonly commands: readonly string[];
  readonly nodeIds?: readonly number[];
  readonly topics?: readonly string[];
}
export type { CheckName };
export type { ReportedFinding };
