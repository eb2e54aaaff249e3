/** What the sections of a cluster file have in common: each reads its entries, compares them with the cluster, and exports them. */
import type { Admin } from '@millrace/admin';
import type { Lockouts } from '@millrace/doctor/lockouts';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { SchemaRegistryClient } from '@millrace/serde/registry';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import type { PasswordCheck } from '../node-access.js';
import { type Field, FileErrors } from './yaml-field.js';

export interface Target {
  readonly admin: Admin;
  readonly registry: SchemaRegistryClient | null;
  readonly io: ToolIo;
  readonly prunes: boolean;
  /** `--dev`: skips what the cluster cannot do. */
  readonly isDevelopment: boolean;
  /** The user as whom the tool authenticates. */
  readonly ownUser: string | null;
  readonly acceptsPassword: PasswordCheck;
  /** With `--allow-lockout` it knows of none. */
  lockouts(): Promise<Lockouts>;
}

export interface Change {
  readonly action: 'create' | 'update' | 'delete';
  /** Such as `topic orders`. */
  readonly resource: string;
  readonly detail?: string | undefined;
  /** How the change can lose data. */
  readonly dataLoss?: string | undefined;
  readonly warning?: string | undefined;
}

/** Deletions wait until the writes have succeeded. ACLs and the tool's own password come last, because they can lock the tool out. */
export const phases = ['write', 'delete', 'access', 'login'] as const;

/** One request to the cluster. */
export interface Step {
  readonly phase: (typeof phases)[number];
  readonly changes: readonly Change[];
  run(): Promise<unknown>;
}

/** The cluster refuses a request with these if another client has changed a topic since it was read. */
const raceErrors = new Set(['TOPIC_ALREADY_EXISTS', 'UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_PARTITIONS']);

export function isRace(error: unknown): boolean {
  return error instanceof Error && (raceErrors.has(error.name) || isRace(error.cause));
}

export class Plan {
  readonly steps: Step[] = [];
  readonly notes: string[] = [];
  /** What only `--prune` would delete. */
  readonly kept: string[] = [];
  readonly errors: string[] = [];
  /** The errors that a new plan may not have. */
  readonly races: string[] = [];

  /** Records a failure under the line of the entry and continues, so that one run reports all mistakes. */
  async attempt(at: Field, work: () => unknown, permissions?: string): Promise<void> {
    try {
      await work();
    } catch (error) {
      // An unavailable cluster would otherwise time out once for each entry.
      if (isUnavailable(error)) throw error;
      const isDenied = (error as Error).name.endsWith('AUTHORIZATION_FAILED');
      const message = isDenied && permissions !== undefined ? `${at.name}: permission denied. This needs ${permissions}` : oneLine(error);
      const { lines } = error instanceof FileErrors ? error : at.error(message);
      this.errors.push(...lines);
      if (isRace(error)) this.races.push(...lines);
    }
  }

  /** As `attempt` for each entry, but side by side. Each fills a plan of its own, so that this one keeps the order of the file. */
  async attemptEach<Item extends Pick<Entry, 'at'>>(
    entries: readonly Item[],
    work: (entry: Item, own: Plan) => unknown,
    concurrency?: number,
  ): Promise<void> {
    const planOf = async (entry: Item): Promise<Plan> => {
      const own = new Plan();
      await own.attempt(entry.at, () => work(entry, own));
      return own;
    };
    for (const { steps, notes, kept, errors, races } of await mapConcurrently(entries, planOf, { concurrency })) {
      this.steps.push(...steps);
      this.notes.push(...notes);
      this.kept.push(...kept);
      this.errors.push(...errors);
      this.races.push(...races);
    }
  }

  /** Every deletion of a resource passes through here. */
  prune({ prunes }: Target, step: Step): void {
    if (prunes) this.steps.push(step);
    else this.kept.push(...step.changes.map(({ resource }) => resource));
  }
}

export interface Entry {
  readonly at: Field;
  /** Unique within the file. Null if repeating the entry is harmless. */
  readonly resource: string | null;
}

export interface Section<Wanted extends Entry> {
  /** The ACLs on the cluster that the section needs, for the error without them. */
  readonly permissions?: string;
  read(at: Field, io: ToolIo): Wanted | Promise<Wanted>;
  /** Changes nothing, and lets the cluster validate each step where Kafka's API can do that. */
  plan(entries: readonly Wanted[], target: Target, plan: Plan): Promise<void>;
  /** Null if the cluster lacks the feature. */
  export(target: Target): Promise<object[] | null>;
}

function isUnavailable(error: unknown): boolean {
  return error instanceof Error && ['NetworkError', 'REQUEST_TIMED_OUT', 'NOT_CONTROLLER'].includes(error.name);
}

/** The order does not depend on the locale, so that two exports can be compared. */
export function sortedBy<Item>(items: Iterable<Item>, keyOf: (item: Item) => string): Item[] {
  return [...items].toSorted((left, right) => Number(keyOf(left) > keyOf(right)) - Number(keyOf(left) < keyOf(right)));
}
