/** Single message transformations and their predicates. Their names are those of Kafka's classes. */
import type { Clock, Logger } from '@millrace/platform';
import type { ConnectRecord } from '../connector.js';
import type { Config } from '../options/option.js';
import type { OptionRules } from '../options/option-rules.js';

/** Returns the new record, or null to drop it. @throws DataError */
export type Transform = (record: ConnectRecord) => ConnectRecord | null;
export type Predicate = (record: ConnectRecord) => boolean;

/** What a task gives to its transformations. Validation gives nothing. */
export interface TransformServices {
  readonly logger?: Logger | undefined;
  readonly clock?: Clock | undefined;
  /** @internal Whether the connector is a sink that decides about truncate events itself. */
  readonly takesTruncates?: boolean;
}

export interface TransformationPlugin extends OptionRules {
  readonly name: string;
  readonly version: string;
  /** @throws ConfigError */
  create(config: Config, services?: TransformServices): Transform;
}

export interface PredicatePlugin extends OptionRules {
  readonly name: string;
  readonly version: string;
  create(config: Config): Predicate;
}
