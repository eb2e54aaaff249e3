/** Single message transformations and their predicates. Their names are those of Kafka's classes. */
import type { ConnectRecord } from '../connector.js';
import type { Config } from '../options/option.js';
import type { OptionRules } from '../options/option-rules.js';

/** Returns the new record, or null to drop it. @throws DataError */
export type Transform = (record: ConnectRecord) => ConnectRecord | null;
export type Predicate = (record: ConnectRecord) => boolean;

export interface TransformationPlugin extends OptionRules {
  readonly name: string;
  readonly version: string;
  /** @throws ConfigError */
  create(config: Config): Transform;
}

export interface PredicatePlugin extends OptionRules {
  readonly name: string;
  readonly version: string;
  create(config: Config): Predicate;
}
