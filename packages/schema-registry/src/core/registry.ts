/** What decisions and reads work on: the state, the parsed schemas and the rules from the settings. */
import type { CompatibilityLevel } from '@millrace/schema';
import { modeInForce, type Mode } from './mode.js';
import type { ParsedSchemas } from './parsed-schemas.js';
import type { RegistryState } from './registry-state.js';
import { configInForce, type SubjectConfig } from './subject-config.js';

export interface RegistryRules {
  /** `schema.compatibility.level`: applies if nothing is configured. */
  readonly compatibilityLevel: CompatibilityLevel;
  readonly validateFields: boolean;
  readonly validateNewSchemas: boolean;
  readonly rejectsEmptySubject: boolean;
  /** The settings ask for the encryption of sensitive metadata, which this registry lacks. */
  readonly rejectsSensitiveMetadata?: boolean;
  /** `mode.mutability`. */
  readonly allowsModeChanges: boolean;
  /** The error code for incompatible schemas: 409 before 8.2, 40901 since. */
  readonly incompatibleCode: 409 | 40901;
}

export interface Registry {
  readonly state: RegistryState;
  readonly parsed: ParsedSchemas;
  readonly rules: RegistryRules;
}

export function configOf({ state, rules }: Registry, subject: string): SubjectConfig {
  return configInForce(state.configs, subject, { compatibilityLevel: rules.compatibilityLevel });
}

export function modeOf({ state }: Registry, subject: string): Mode {
  return modeInForce(state.modes, subject);
}

export function validatesFields({ rules }: Registry, config: SubjectConfig): boolean {
  return config.validateFields ?? rules.validateFields;
}

export function validatesNewSchemas({ rules }: Registry, config: SubjectConfig): boolean {
  return config.validateNewSchemas ?? rules.validateNewSchemas;
}
