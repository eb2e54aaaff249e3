/**
 * A rule that matches no field succeeds, and each version has its own rules and tags. So without these checks, one copy of a schema that
 * lacks a tag would write clear text, and as the latest version it would make other producers do the same.
 */
import type { AnySchema, Metadata, Rule, RuleSet } from '@millrace/schema';
import type { SchemaFormat } from '../codec.js';
import { currentVersion, liveVersions, undefinedIfUnusable } from '../find-schema.js';
import { parseRegistered } from '../references.js';
import type { RegisteredSchema, SchemaToRegister, SubjectVersion } from '../registry/registry-api.js';
import type { ListingRegistry } from '../registry/registry-client.js';
import type { SchemaField, SchemaRecord } from '../rules/field-visitor.js';
import { selectRules } from '../rules/select-rules.js';
import type { SchemaContract } from '../serde-options.js';

const MAX_CONCURRENT_REQUESTS = 10;

/** A schema with what decides which of its fields are encrypted. */
interface Contract extends Pick<SchemaToRegister, 'metadata' | 'ruleSet'> {
  readonly parsed: AnySchema;
}

/** The checks for one subject, while a serializer loads its schema. They throw a TypeError. */
export class EncryptionGuard {
  readonly #registry: ListingRegistry;
  readonly #subject: string;
  readonly #format: SchemaFormat<unknown>;
  readonly #own: SchemaContract;
  #versions: Promise<SubjectVersion[]> | undefined;

  constructor(registry: ListingRegistry, subject: string, format: SchemaFormat<unknown>, own: SchemaContract) {
    this.#registry = registry;
    this.#subject = subject;
    this.#format = format;
    this.#own = own;
  }

  /** Before a registration. A registry adds the rules and metadata of its config, and those of the latest version if the request has none. */
  async checkNew(content: SchemaToRegister): Promise<void> {
    const versions = await this.#liveVersions();
    if (![...versions, this.#own].some(encrypts)) return;
    const config = await this.#registry.config?.(this.#subject, { defaultToGlobal: true }).catch(undefinedIfUnusable);
    const inherited = versions.at(-1);
    const ruleSets = [config?.['defaultRuleSet'], content.ruleSet ?? inherited?.ruleSet, config?.['overrideRuleSet']] as (
      | RuleSet
      | undefined
    )[];
    const metadata = [config?.['defaultMetadata'], content.metadata ?? inherited?.metadata, config?.['overrideMetadata']] as (
      | Metadata
      | undefined
    )[];
    const expected = {
      ruleSet: { domainRules: ruleSets.flatMap(fieldRules), encodingRules: ruleSets.flatMap(payloadRules) },
      metadata: { tags: Object.fromEntries(metadata.flatMap((one) => Object.entries(one?.tags ?? {}))) },
    };
    const parsed = await parseRegistered(this.#registry, { ...content, schemaType: this.#format.schemaType, subject: this.#subject });
    const name = "the serializer's schema";
    await this.#checkOwnRulesMatch(name, [{ ...expected, parsed }]);
    await this.#checkVersions(name, { ...expected, parsed }, undefined);
  }

  /** Before the first write. `own` is the serializer's schema, and `isOwn` says whether `schema` was found for it. */
  async checkChosen(schema: RegisteredSchema, parsed: AnySchema, own: AnySchema | undefined, isOwn: boolean): Promise<void> {
    const name = `schema ${schema.id}`;
    const written = { ...schema, parsed };
    // Generated code also writes the fields that the registered schema lacks.
    const generated = this.#format.schemaType === 'PROTOBUF' ? own : undefined;
    await this.#checkVersions(name, written, generated);
    if (isOwn) return this.#checkOwnRulesMatch(name, [written]);
    const { ruleSet } = this.#own;
    if (ruleSet === undefined) return;
    // Only the rules of the registered schema run, so they must cover what the serializer's rules would encrypt.
    const wanted = [written, { ...this.#own, parsed: own ?? parsed }].map((contract) => ({ ...contract, ruleSet }));
    await this.#checkOwnRulesMatch(name, wanted);
    for (const contract of wanted) {
      const exposed = await this.#exposed(contract, written, generated);
      if (exposed !== undefined)
        throw new TypeError(
          `${name} would write ${exposed} in clear text, but the serializer's ruleSet encrypts it. ` +
            `Only the rules of the registered schema run, so write with a version of subject ${this.#subject} that has those tags and rules`,
        );
    }
  }

  /** A client that may not read the subject has only its own schema to go by. */
  #liveVersions(): Promise<SubjectVersion[]> {
    this.#versions ??= versionsOf(this.#registry, this.#subject).catch((error: unknown) => undefinedIfUnusable(error) ?? []);
    return this.#versions;
  }

  async #checkOwnRulesMatch(name: string, contracts: readonly Contract[]): Promise<void> {
    for (const rule of fieldRules(this.#own.ruleSet)) {
      const hasMatch = async (contract: Contract): Promise<boolean> => {
        const records = this.#format.recordsOf(contract.parsed);
        const matches = await matcherOf([rule], contract);
        return fieldPairs(records, records).some(([field]) => matches(field));
      };
      if (!(await Promise.all(contracts.map(hasMatch))).includes(true))
        throw new TypeError(
          `ruleSet: rule ${rule.name} encrypts nothing, because no field of ${name} has one of the tags ${JSON.stringify(rule.tags ?? [])}. ` +
            'Put the tag on the field, not on its type or its items, or name the field in metadata.tags',
        );
    }
  }

  /** Every version counts, because a later one may lack the field, or may be a copy that has lost the tag. */
  async #checkVersions(name: string, written: Contract, generated: AnySchema | undefined): Promise<void> {
    const exposures: { version: number; what: string }[] = [];
    for (const one of (await this.#liveVersions()).filter(encrypts)) {
      const what = await this.#exposed({ ...one, parsed: await parseRegistered(this.#registry, one) }, written, generated);
      if (what !== undefined) exposures.push({ version: one.version, what });
    }
    const newest = exposures.at(-1);
    if (newest !== undefined)
      throw new TypeError(
        `${name} would write ${newest.what} in clear text, but version ${newest.version} of subject ${this.#subject} encrypts it. ` +
          'Write with the tags and rules of that version; for useLatestVersion, soft-delete the later versions that lack them. ' +
          `To end the encryption, soft-delete each version that has it: ${exposures.map(({ version }) => version).join(', ')}`,
      );
  }

  /** What `wanted` encrypts and `written` does not. */
  async #exposed(wanted: Contract, written: Contract, generated: AnySchema | undefined): Promise<string | undefined> {
    if (!encrypts(wanted) || payloadRules(written.ruleSet).length > 0) return undefined;
    if (payloadRules(wanted.ruleSet).length > 0) return 'the value';
    // The fields of two formats cannot be compared.
    if (wanted.parsed.schemaType !== written.parsed.schemaType) return encrypts(written) ? undefined : 'the value';
    const records = this.#format.recordsOf(wanted.parsed);
    const isSecret = await matcherOf(fieldRules(wanted.ruleSet), wanted);
    const isEncrypted = await matcherOf(fieldRules(written.ruleSet), written);
    const secretsIn = (other: AnySchema) => fieldPairs(records, this.#format.recordsOf(other)).filter(([field]) => isSecret(field));
    const declared = secretsIn(written.parsed);
    const undeclared = (generated === undefined ? [] : secretsIn(generated)).filter(
      ([one]) => !declared.some(([other]) => other.fullName === one.fullName),
    );
    const [, field] = declared.find(([, counterpart]) => !isEncrypted(counterpart)) ?? undeclared[0] ?? [];
    return field && `field ${field.fullName}`;
  }
}

/** The versions that are not deleted, oldest first. A registry that cannot list them has only its latest one checked. */
async function versionsOf(registry: ListingRegistry, subject: string): Promise<SubjectVersion[]> {
  const numbers = await liveVersions(registry, subject);
  const versions = numbers === undefined ? [await currentVersion(registry, subject)] : [];
  const load = (version: number) => registry.version(subject, version).catch(undefinedIfUnusable);
  for (let start = 0; numbers !== undefined && start < numbers.length; start += MAX_CONCURRENT_REQUESTS)
    versions.push(...(await Promise.all(numbers.slice(start, start + MAX_CONCURRENT_REQUESTS).map(load))));
  return versions.filter((version) => version !== undefined);
}

function encrypts({ ruleSet }: Pick<Contract, 'ruleSet'>): boolean {
  return fieldRules(ruleSet).length + payloadRules(ruleSet).length > 0;
}

function fieldRules(ruleSet: RuleSet | undefined): Rule[] {
  return selectRules(ruleSet ?? undefined, 'domain', 'WRITE').filter(({ type }) => type === 'ENCRYPT');
}

function payloadRules(ruleSet: RuleSet | undefined): Rule[] {
  return selectRules(ruleSet ?? undefined, 'encoding', 'WRITE').filter(({ type }) => type === 'ENCRYPT_PAYLOAD');
}

async function matcherOf(rules: readonly Rule[], schema: Contract): Promise<(field: SchemaField) => boolean> {
  // Loaded on first use, because most schemas have no rules.
  const { fieldTags } = await import('../rules/tagged-fields.js');
  const ofRules = rules.map((rule) => fieldTags({ rule, schema }));
  return (field) => ofRules.some(({ tagsOf, isWanted }) => isWanted(tagsOf(field)));
}

/** Each field of one version, with the field of the other version that holds its data. */
function fieldPairs(records: readonly SchemaRecord[], others: readonly SchemaRecord[]): [SchemaField, SchemaField][] {
  const pairs: [SchemaField, SchemaField][] = [];
  const seen = new Map<unknown, Set<unknown>>();
  const queue = [[records, others] as const];
  // The loop also visits what is added to the queue while it runs.
  for (const [ones, candidates] of queue) {
    // A record that has no counterpart by name may have been renamed.
    const renamed = candidates.filter((other) => !ones.some(({ name }) => name === other.name));
    for (const record of ones) {
      const namesakes = candidates.filter(({ name }) => name === record.name);
      const visited = seen.get(record.id) ?? new Set();
      seen.set(record.id, visited);
      for (const other of (namesakes.length > 0 ? namesakes : renamed).filter(({ id }) => !visited.has(id))) {
        visited.add(other.id);
        for (const field of record.fields()) {
          const counterpart = other.fieldLike(field);
          if (counterpart === undefined) continue;
          pairs.push([field, counterpart]);
          queue.push([field.records(), counterpart.records()]);
        }
      }
    }
  }
  return pairs;
}
