/** Divides the rules for reading: fields are decrypted by the schema that they were written with, before any conversion. */
import type { Rule } from '@millrace/schema';
import type { RegisteredSchema } from './registry/registry-api.js';
import { selectRules } from './rules/select-rules.js';

export interface ReadingRules {
  /** The writer's rules up to its last ENCRYPT rule. Another version may tag other fields, add some, or use another key. */
  readonly decryptionRules: readonly Rule[];
  /** The other rules of the schema that the value is returned in. */
  readonly domainRules: readonly Rule[];
}

export function readingRules(writer: RegisteredSchema, target: RegisteredSchema): ReadingRules {
  const ofWriter = selectRules(writer.ruleSet, 'domain', 'READ');
  const ofTarget = selectRules(target.ruleSet, 'domain', 'READ');
  const end = ofWriter.findLastIndex(isEncryption) + 1;
  if (writer.id === target.id) return { decryptionRules: ofWriter.slice(0, end), domainRules: ofWriter.slice(end) };
  // A schema that only encrypts leaves the decryption to another version.
  if (end === 0 && selectRules(writer.ruleSet, 'domain', 'WRITE').some(isEncryption)) return { decryptionRules: [], domainRules: ofTarget };
  const decryptionRules = ofWriter.slice(0, end).filter(({ kind }) => kind !== 'CONDITION');
  const isLeft = (rule: Rule) => !isEncryption(rule) && !decryptionRules.some(({ name }) => name === rule.name);
  return { decryptionRules, domainRules: ofTarget.filter(isLeft) };
}

function isEncryption(rule: Rule): boolean {
  return rule.type === 'ENCRYPT';
}
