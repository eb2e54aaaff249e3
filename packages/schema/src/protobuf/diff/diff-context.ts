import { ComparisonBudget } from '../../compatibility/difference.js';
import { MAX_COMPARISON_DEPTH } from '../../limits.js';
import { SchemaError } from '../../schema-error.js';
import { isMapEntry, type ProtoMessage } from '../proto-file.js';
import { joined, type TypeEntry, type TypeTable } from '../type-table.js';
import { isCompatibleType, type ProtoDifferenceType } from './difference-types.js';

export interface ProtoDifference {
  readonly type: ProtoDifferenceType;
  /** For example `#/Message/Nested/3`. */
  readonly path: string;
  readonly isCompatible: boolean;
}

/** The place of a comparison: its path in messages, and the scopes for names. */
export interface DiffScope {
  readonly path: readonly string[];
  /** The full name of the enclosing package or message on each side. */
  readonly original: string;
  readonly update: string;
}

/** The scope inside a type. */
export function within(scope: DiffScope, name: string): DiffScope {
  return { path: [...scope.path, name], original: joined(scope.original, name), update: joined(scope.update, name) };
}

/** The state of one comparison: the types of both sides, the differences so far, and the messages in progress. */
export class DiffContext {
  /** Messages have fields, and fields have messages. The recursion goes through here, so that their files form no circle. */
  readonly compareMessages: (context: DiffContext, scope: DiffScope, original: ProtoMessage, update: ProtoMessage) => void;
  readonly #original: TypeTable;
  readonly #update: TypeTable;
  readonly #budget = new ComparisonBudget();
  #found: ProtoDifference[] = [];
  /** The depth of each message that is being compared. A message inside itself is not compared again. */
  readonly #inProgress = new Map<ProtoMessage, number>();
  /** Results for messages of other files. Their paths start at the message, so they are the same for every use. */
  readonly #done = new Map<ProtoMessage, Map<ProtoMessage, readonly ProtoDifference[]>>();
  /** The smallest depth of a message in progress that the current result depends on. */
  #dependsOn = Infinity;

  constructor(original: TypeTable, update: TypeTable, compareMessages: DiffContext['compareMessages']) {
    this.compareMessages = compareMessages;
    this.#original = original;
    this.#update = update;
  }

  differences(): ProtoDifference[] {
    return this.#found;
  }

  add(type: ProtoDifferenceType, scope: DiffScope): void {
    this.spend(scope);
    this.#found.push({ type, path: `#/${scope.path.join('/')}`, isCompatible: isCompatibleType(type) });
  }

  spend(scope: DiffScope, steps = 1): void {
    this.#budget.spend(steps, `#/${scope.path.join('/')}`);
  }

  find(name: string, scope: DiffScope, isOriginal: boolean): TypeEntry | undefined {
    return isOriginal ? this.#original.find(name, scope.original) : this.#update.find(name, scope.update);
  }

  isMapEntry(entry: TypeEntry): boolean {
    return entry.type.kind === 'message' && isMapEntry(entry.type);
  }

  /** Runs `work`, unless the message is already being compared. */
  entered(message: ProtoMessage, scope: DiffScope, work: () => void): void {
    this.spend(scope);
    const open = this.#inProgress.get(message);
    if (open !== undefined) {
      this.#dependsOn = Math.min(this.#dependsOn, open);
      return;
    }
    const depth = this.#inProgress.size;
    if (depth > MAX_COMPARISON_DEPTH)
      throw new SchemaError('LIMIT_EXCEEDED', `#/${scope.path.join('/')}`, `Messages are nested more than ${MAX_COMPARISON_DEPTH} deep`);
    this.#inProgress.set(message, depth);
    work();
    this.#inProgress.delete(message);
  }

  /** Compares a pair of messages once, adds its differences, and returns whether it is compatible. */
  apart(original: ProtoMessage, update: ProtoMessage, work: () => void): boolean {
    const known = this.#done.get(original)?.get(update);
    const found = known ?? this.#foundBy(original, update, work);
    this.#budget.spend(found.length, '#/');
    for (const difference of found) this.#found.push(difference);
    return found.every((difference) => difference.isCompatible);
  }

  #foundBy(original: ProtoMessage, update: ProtoMessage, work: () => void): readonly ProtoDifference[] {
    const [outer, outerDependsOn] = [this.#found, this.#dependsOn];
    const depth = this.#inProgress.size;
    this.#found = [];
    this.#dependsOn = Infinity;
    work();
    const found = this.#found;
    this.#found = outer;
    // A result that depends on an outer message is valid only inside it, so it is not kept.
    if (this.#dependsOn >= depth) {
      const ofOriginal = this.#done.get(original) ?? new Map<ProtoMessage, readonly ProtoDifference[]>();
      ofOriginal.set(update, found);
      this.#done.set(original, ofOriginal);
      this.#dependsOn = outerDependsOn;
    } else this.#dependsOn = Math.min(outerDependsOn, this.#dependsOn);
    return found;
  }
}
