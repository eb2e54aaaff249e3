/** Settings whose getters take only the names of one table. `npm run generate` writes those names from the tables. */
import type {
  AdminNames,
  BrokerNames,
  ClientNames,
  ConsumerNames,
  GroupNames,
  ProducerNames,
  SchemaRegistryNames,
  TopicNames,
} from './generated/setting-names.js';
import type { Settings } from './settings.js';

/** The names of a table, by the type of their parsed values. */
type Names = Record<'boolean' | 'number' | 'string' | 'list', string>;

/** `Name` if it can be a known name, and otherwise the known names, which the error then suggests. A plain `string` can be any name. */
type Possible<Name, Known> = Name extends unknown ? ([Name & Known] extends [never] ? Known : Name) : never;

/** Takes a caller's type parameter for a `string`, because the compiler cannot resolve `Possible` for it. No literal fits. */
type Unresolved<Name> = Name & { open: unknown; literal: never }[Name extends unknown ? (string extends Name ? 'open' : 'literal') : never];

interface Getter<Known extends string, Value> {
  <Name extends string>(name: Unresolved<Name> | Known): Value;
  <Name extends string>(name: Possible<Name, Known>): Value;
}

export interface TypedSettings<Of extends Names> extends Settings {
  isGiven: Getter<Of[keyof Names], boolean>;
  boolean: Getter<Of['boolean'], boolean>;
  int: Getter<Of['number'], number>;
  intOrNull: Getter<Of['number'], number | null>;
  long: Getter<Of['number'], number>;
  longOrNull: Getter<Of['number'], number | null>;
  double: Getter<Of['number'], number>;
  string: Getter<Of['string'], string>;
  stringOrNull: Getter<Of['string'], string | null>;
  list: Getter<Of['list'], readonly string[]>;
  listOrNull: Getter<Of['list'], readonly string[] | null>;
  text: Getter<Of[keyof Names], string | null>;
}

export type BrokerSettingName = BrokerNames[keyof Names];

export type BrokerSettings = TypedSettings<BrokerNames>;
export type TopicSettings = TypedSettings<TopicNames>;
export type GroupSettings = TypedSettings<GroupNames>;
/** The settings that producers, consumers and admin clients all have. */
export type ClientSettings = TypedSettings<ClientNames>;
export type ProducerSettings = TypedSettings<ProducerNames>;
export type ConsumerSettings = TypedSettings<ConsumerNames>;
export type AdminSettings = TypedSettings<AdminNames>;
export type SchemaRegistrySettings = TypedSettings<SchemaRegistryNames>;
