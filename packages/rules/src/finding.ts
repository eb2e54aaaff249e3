/** What `millrace doctor` prints and the overview shows. */

export type CheckName =
  | 'logins'
  | 'nodes'
  | 'quorum'
  | 'offline-partitions'
  | 'min-insync-replicas'
  | 'under-replicated'
  | 'internal-topics'
  | 'fault-tolerance'
  | 'placement'
  | 'settings'
  | 'disks'
  | 'damage'
  | 'transactions'
  | 'throttles'
  | 'schedules'
  | 'certificates'
  | 'permissions'
  | 'incomplete';

/** The arguments of `millrace`, without those that locate the cluster. */
export type Arguments = readonly (string | number | WithVariable)[];

/** A word with a variable of the shell, for a secret that only a person has. It must have no other special characters. */
export interface WithVariable {
  readonly expanded: string;
}

export interface ReportedFinding {
  readonly check: CheckName;
  /** An error affects data or availability now. */
  readonly severity: 'error' | 'warning';
  readonly title: string;
  readonly detail: string;
  /** The message of the failed request or connection, for somebody who knows the protocol. */
  readonly error?: string;
  /** What to do. It introduces the commands. */
  readonly advice: string;
  readonly commands: readonly string[];
  readonly nodeIds?: readonly number[];
  readonly topics?: readonly string[];
}

/** Its `advice` is what a person must do. It must make sense alone, because the remedy is left out while commands cannot succeed. */
export interface Finding extends Omit<ReportedFinding, 'commands'> {
  readonly remedy?: Remedy | undefined;
  /** It puts records at risk, so it stands in the advice, where nobody who pastes all commands runs it. */
  readonly lastResort?: Remedy | undefined;
}

export interface Remedy {
  readonly introduction: string;
  readonly commands: readonly Arguments[];
}

export function remedy(introduction: string, ...commands: readonly Arguments[]): Remedy {
  return { introduction, commands };
}

const MAX_NAMED = 5;

/** @param limit the most names that their source lists */
export function named(names: readonly (string | number)[], limit: number = Infinity): string {
  const rest = ` and ${names.length >= limit ? 'at least ' : ''}${names.length - MAX_NAMED} more`;
  return names.slice(0, MAX_NAMED).join(', ') + (names.length > MAX_NAMED ? rest : '');
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** A check that could not run must not look like one that passed. */
export function incomplete(what: string, error: unknown): Finding {
  const { name, message } = error as Error;
  const common = { severity: 'warning', title: `Not checked: ${what}`, error: message } as const;
  if (name.endsWith('AUTHORIZATION_FAILED')) {
    const advice =
      'The checks need Describe and DescribeConfigs on the cluster and on topics, Read on topics, and Describe on transactional IDs.';
    return { ...common, check: 'permissions', detail: 'this user lacks the permission', advice };
  }
  const advice =
    'Fix the other findings, or run the checks from inside the network of the brokers. A busy cluster may need a higher --timeout.';
  return { ...common, check: 'incomplete', detail: 'the cluster did not provide the data', advice };
}
