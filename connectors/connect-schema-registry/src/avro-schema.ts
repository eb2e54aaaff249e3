/** What the writer and the reader of Avro agree on. Values have the form of `unions: 'named'`: in a union they are `{ branch: value }`. */

export type AvroJson = string | readonly AvroJson[] | AvroObject;

export interface AvroObject {
  readonly type: AvroJson;
  readonly [property: string]: unknown;
}

export const OWN_NAMESPACE = 'io.confluent.connect.avro';
export const DEFAULT_NAME = 'ConnectDefault';
export const MAP_ENTRY = 'io.confluent.connect.avro.MapEntry';
/** The parameter with the name of an enum, and the start of those with its symbols. */
export const ENUM = 'io.confluent.connect.avro.Enum';
/** The property with the name of a field that Avro does not allow. */
export const FIELD_NAME = 'connect.field.name';
export const PRECISION = 'connect.decimal.precision';
export const logicalTypes: Readonly<Record<string, string>> = {
  decimal: 'org.apache.kafka.connect.data.Decimal',
  date: 'org.apache.kafka.connect.data.Date',
  'time-millis': 'org.apache.kafka.connect.data.Time',
  'timestamp-millis': 'org.apache.kafka.connect.data.Timestamp',
};
