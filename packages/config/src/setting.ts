/** A setting is one row of a table. The tables contain only data; parsing, docs and DescribeConfigs use them. */

/** Kafka's types of settings. INT is 32 bits, SHORT 16, LONG 64. */
export type SettingType = 'BOOLEAN' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'STRING' | 'LIST' | 'CLASS' | 'PASSWORD';

export type Importance = 'HIGH' | 'MEDIUM' | 'LOW';

/** Whether a broker setting can change at run time: never, for one broker, or for one and for all brokers. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';

/**
 * yes: the setting works. ignored: it has no effect here, and the start warns of it.
 * not-needed: it tunes a part of Apache Kafka that Millrace does not have, such as a pool of threads.
 * protects: it enables protection that is not supported yet, so any value but the default stops the start.
 * none-yet: no effect; only the deprecated `topicSettingEffect` returns it.
 */
export type Effect = 'yes' | 'ignored' | 'not-needed' | 'protects' | 'none-yet';

/** The broker setting that provides the default of a topic or group setting, multiplied by `times`. */
export interface ServerSynonym {
  name: string;
  times?: number;
}

export interface Setting {
  name: string;
  type: SettingType;
  /** As in a properties file; null if there is none. */
  default: string | null;
  /** Whether a value is required. */
  required?: true;
  /** The allowed values, in Kafka's notation; see check.ts. */
  check?: string;
  importance: Importance;
  /** Broker settings only. */
  update?: UpdateMode;
  /** Whether Kafka hides it from docs and clients. */
  internal?: true;
  /** Names with the same meaning; the first one that is set wins. Broker settings only. */
  synonyms?: readonly string[];
  /** For topic and group settings: the broker settings to try, in this order. */
  serverSynonyms?: readonly ServerSynonym[];
  /** What it does, in one or two sentences. */
  doc: string;
}

export type SettingsTable = ReadonlyMap<string, Setting>;

/** A parsed value. Null if there is neither a value nor a default. */
export type SettingValue = boolean | number | string | readonly string[] | null;

export function settingsTable(...groups: readonly (readonly Setting[])[]): SettingsTable {
  return new Map(groups.flat().map((setting) => [setting.name, setting]));
}
