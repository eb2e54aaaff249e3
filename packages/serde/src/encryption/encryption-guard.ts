/**
 * A rule that matches no field succeeds, and each version has its own rules and tags. So without these checks, one copy of a schema that
 * lacks a tag would write clear text, and as the latest version it would make other producers do the same.
 */
import type { AnySchema, Metadata, Rule, RuleSet } from '@millrace/schema';
import type { SchemaFormat } from '../codec.js';
import { currentVersion, undefinedIfUnusable } from '../find-schema.js';
import { parseRegistered } from '../references.js';
import type { RegisteredSchema, SchemaToRegister, SubjectVersion } from '../registry/registry-api.js';
import type { ListingRegistry } from '../registry/registry-client.js';
import type { SchemaField, SchemaRecord } from '../rules/field-visitor.js';
import { selectRules } from '../rules/select-rules.js';

/** The checks for one subject, while a serializer loads its schema. They throw a TypeError. */
export class EncryptionGuard {
  readonly #registry: ListingRegistry;
  readonly #subject: string;
  readonly #format: SchemaFormat<unknown>;
  readonly #ownRules: readonly Rule[];
  #latest: Promise<SubjectVersion | undefined> | undefined;

  constructor(registry: ListingRegistry, subject: string, format: SchemaFormat<unknown>, ownRules: RuleSet | undefined) {
    this.#registry = registry;
    this.#subject = subject;
    this.#format = format;
    this.#ownRules = fieldRules(ownRules);
  }

  /** Before a registration. A registry adds the rules and metadata of its config, and those of the latest version if the request has none. */
  async checkNew(content: SchemaToRegister): Promise<void> {
    const latest = await this.#encryptingLatest();
    if (latest === undefined && this.#ownRules.length === 0) return;
    const config = await this.#registry.config?.(this.#subject, { defaultToGlobal: true }).catch(undefinedIfUnusable);
    const inherited = await this.#latest;
    const ruleSets = [config?.['defaultRuleSet'], content.ruleSet ?? inherited?.ruleSet, config?.['overrideRuleSet']] as (
      | RuleSet
      | undefined
    )[];
    const metadata = [config?.['defaultMetadata'], content.metadata ?? inherited?.metadata, config?.['overrideMetadata']] as (
      | Metadata
      | undefined
    )[];
    const expected = {
      ...content,
      ruleSet: { domainRules: ruleSets.flatMap(fieldRules), encodingRules: ruleSets.flatMap(payloadRules) },
      metadata: { tags: Object.fromEntries(metadata.flatMap((one) => Object.entries(one?.tags ?? {}))) },
    };
    const parsed = await parseRegistered(this.#registry, { ...content, schemaType: this.#format.schemaType, subject: this.#subject });
    await this.#check("the serializer's schema", expected, parsed, undefined);
  }

  /** Before the first write. `generated` is the schema of generated code, which also writes the fields that `parsed` lacks. */
  checkChosen(schema: RegisteredSchema, parsed: AnySchema, generated: AnySchema | undefined): Promise<void> {
    return this.#check(`schema ${schema.id}`, schema, parsed, generated);
  }

  /** A client that may not read the subject has only its own schema to go by. */
  async #encryptingLatest(): Promise<SubjectVersion | undefined> {
    const latest = await (this.#latest ??= currentVersion(this.#registry, this.#subject).catch(undefinedIfUnusable));
    return fieldRules(latest?.ruleSet).length + payloadRules(latest?.ruleSet).length > 0 ? latest : undefined;
  }

  async #check(name: string, schema: SchemaToRegister, parsed: AnySchema, generated: AnySchema | undefined): Promise<void> {
    for (const rule of this.#ownRules) {
      const records = this.#format.recordsOf(parsed);
      const matches = await matcherOf([rule], schema);
      if (!fieldPairs(records, records).some(([field]) => matches(field)))
        throw new TypeError(
          `ruleSet: rule ${rule.name} encrypts nothing, because no field of ${name} has one of the tags ${JSON.stringify(rule.tags ?? [])}. ` +
            'Put the tag on the field, not on its type or its items, or name the field in metadata.tags',
        );
    }
    const latest = await this.#encryptingLatest();
    if (latest === undefined || payloadRules(schema.ruleSet).length > 0) return;
    const exposed = await this.#exposed(latest, schema, parsed, generated);
    if (exposed !== undefined)
      throw new TypeError(
        `${name} would write ${exposed} in clear text, but version ${latest.version} of subject ${this.#subject} encrypts it. ` +
          'Write with the tags and rules of that version, or set useLatestVersion. To end the encryption, register a version without it yourself',
      );
  }

  async #exposed(
    latest: SubjectVersion,
    schema: SchemaToRegister,
    parsed: AnySchema,
    generated: AnySchema | undefined,
  ): Promise<string | undefined> {
    if (payloadRules(latest.ruleSet).length > 0) return 'the value';
    // The fields of two formats cannot be compared.
    if (latest.schemaType !== parsed.schemaType) return fieldRules(schema.ruleSet).length === 0 ? 'the value' : undefined;
    const records = this.#format.recordsOf(await parseRegistered(this.#registry, latest));
    const [isSecret, isEncrypted] = [
      await matcherOf(fieldRules(latest.ruleSet), latest),
      await matcherOf(fieldRules(schema.ruleSet), schema),
    ];
    const secretsIn = (other: AnySchema) => fieldPairs(records, this.#format.recordsOf(other)).filter(([field]) => isSecret(field));
    const declared = secretsIn(parsed);
    const undeclared = (generated === undefined ? [] : secretsIn(generated)).filter(
      ([one]) => !declared.some(([other]) => other.fullName === one.fullName),
    );
    const [, field] = declared.find(([, written]) => !isEncrypted(written)) ?? undeclared[0] ?? [];
    return field && `field ${field.fullName}`;
  }
}

function fieldRules(ruleSet: RuleSet | undefined): Rule[] {
  return selectRules(ruleSet ?? undefined, 'domain', 'WRITE').filter(({ type }) => type === 'ENCRYPT');
}

function payloadRules(ruleSet: RuleSet | undefined): Rule[] {
  return selectRules(ruleSet ?? undefined, 'encoding', 'WRITE').filter(({ type }) => type === 'ENCRYPT_PAYLOAD');
}

async function matcherOf(rules: readonly Rule[], schema: SchemaToRegister): Promise<(field: SchemaField) => boolean> {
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
