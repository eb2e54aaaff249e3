import { doubleText } from '@millrace/text/java-numbers';
import { ComparisonBudget } from '../../compatibility/difference.js';
import type { CompatibilityPolicy } from '../../compatibility/compatibility-level.js';
import { jsonText } from '../../json/json-text.js';
import { isJsonArray, isJsonObject, type JsonValue } from '../../json/json-value.js';
import { MAX_COMPARED_PATTERN_SIZE, MAX_COMPARISON_DEPTH, MAX_PATTERN_MATCHING } from '../../limits.js';
import { SchemaError } from '../../schema-error.js';
import { patternFinds, patternSteps } from '../pattern-match.js';
import type { SchemaNode } from '../schema-node.js';
import { isCompatibleType, type JsonDifferenceType } from './difference-types.js';

/** A difference, with its path relative to the pair that is being compared. */
export interface JsonDifference {
  readonly type: JsonDifferenceType;
  readonly path: readonly string[];
}

export type Differences = readonly JsonDifference[];
export type ComparePair = (original: SchemaNode | undefined, update: SchemaNode | undefined) => Differences;

/** The state of one comparison: the policy, the remaining steps, and the results so far. */
export class DiffContext {
  readonly policy: CompatibilityPolicy;
  readonly #budget = new ComparisonBudget();
  readonly #done = new Map<SchemaNode, Map<SchemaNode, Differences>>();
  /** The depth of each pair that is being compared. */
  readonly #inProgress = new Map<SchemaNode, Map<SchemaNode, number>>();
  #depth = 0;
  /** The smallest depth of a pair in progress that the current result depends on. */
  #dependsOn = Infinity;
  readonly #valueIds = new Map<string, number>();
  readonly #knownIds = new Map<JsonValue, number>();
  readonly #patterns = new Set<string>();
  #patternSize = 0;
  #patternWork = 0;

  constructor(policy: CompatibilityPolicy) {
    this.policy = policy;
  }

  spend(steps: number): void {
    this.#budget.spend(steps, '#');
  }

  /** Whether a key of `patternProperties` matches a name. */
  matches(pattern: string, name: string): boolean {
    this.spend(1 + ((pattern.length + name.length) >> 6));
    const steps = patternSteps(pattern);
    if (!this.#patterns.has(pattern)) this.#patternSize += steps;
    this.#patterns.add(pattern);
    this.#patternWork += steps * (name.length + 1);
    if (this.#patternSize > MAX_COMPARED_PATTERN_SIZE || this.#patternWork > MAX_PATTERN_MATCHING)
      throw new SchemaError('LIMIT_EXCEEDED', '#', 'The patterns of patternProperties are too large to compare the schemas');
    return patternFinds(pattern, name) === true;
  }

  isCompatible(differences: Differences): boolean {
    return differences.every((difference) => isCompatibleType(difference.type, this.policy));
  }

  /**
   * Compares a pair once. A pair in progress counts as compatible, which ends recursion. A result that depends on a pair in progress is not
   * kept, because it is valid only inside that pair.
   */
  once(original: SchemaNode, update: SchemaNode, compare: () => Differences): Differences {
    const known = this.#done.get(original)?.get(update);
    this.#budget.spend(1 + (known?.length ?? 0), '#');
    if (known !== undefined) return known;
    const open = this.#inProgress.get(original)?.get(update);
    if (open !== undefined) {
      this.#dependsOn = Math.min(this.#dependsOn, open);
      return [];
    }
    const depth = this.#depth++;
    if (depth > MAX_COMPARISON_DEPTH)
      throw new SchemaError('LIMIT_EXCEEDED', '#', `Schemas are nested more than ${MAX_COMPARISON_DEPTH} deep`);
    mapAt(this.#inProgress, original).set(update, depth);
    const outer = this.#dependsOn;
    this.#dependsOn = Infinity;
    const found = compare();
    this.#depth = depth;
    this.#inProgress.get(original)?.delete(update);
    if (this.#dependsOn >= depth) mapAt(this.#done, original).set(update, found);
    this.#dependsOn = Math.min(outer, this.#dependsOn >= depth ? Infinity : this.#dependsOn);
    this.#budget.spend(found.length, '#');
    return found;
  }

  /** Equal values have the same ID, whatever the order of their members. */
  valueId(value: JsonValue): number {
    if (!isJsonArray(value) && !isJsonObject(value))
      return this.#idOf(jsonText(value, (number) => (number.isInteger ? number.text : doubleText(number.value))));
    const known = this.#knownIds.get(value);
    if (known !== undefined) return known;
    const text = isJsonArray(value)
      ? `[${value.map((element) => this.valueId(element)).join()}`
      : `{${[...value]
          .map(([key, member]) => `${JSON.stringify(key)}:${this.valueId(member)}`)
          .toSorted()
          .join()}`;
    const id = this.#idOf(text);
    this.#knownIds.set(value, id);
    return id;
  }

  #idOf(text: string): number {
    const id = this.#valueIds.get(text) ?? this.#valueIds.size;
    this.#valueIds.set(text, id);
    return id;
  }
}

export function at(step: string | readonly string[], differences: Differences): JsonDifference[] {
  const steps = typeof step === 'string' ? [step] : step;
  return differences.map(({ type, path }) => ({ type, path: [...steps, ...path] }));
}

export function differs(type: JsonDifferenceType, ...path: string[]): JsonDifference {
  return { type, path };
}

function mapAt<V>(maps: Map<SchemaNode, Map<SchemaNode, V>>, key: SchemaNode): Map<SchemaNode, V> {
  const found = maps.get(key) ?? new Map<SchemaNode, V>();
  maps.set(key, found);
  return found;
}
