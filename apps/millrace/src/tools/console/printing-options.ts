/** The flags that say how a console consumer prints records, and which settings its consumer has. */
import { Option, type Command } from 'commander';
import {
  clientProperties,
  looseKeyValues,
  newerOf,
  olderName,
  olderRepeated,
  propertiesFile,
  repeated,
  wholeNumber,
  type CommonOptions,
} from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { chosenRegistry } from '../../cli/profiles.js';
import { ToolError } from '../../cli/tool.js';
import type { PrintOptions } from './print-records.js';

const formats = ['avro', 'json', 'protobuf', 'string', 'bytes', 'short', 'integer', 'long', 'float', 'double', 'boolean', 'uuid'];

export interface PrintingFlags extends CommonOptions {
  maxMessages?: number;
  timeoutMs?: number;
  group?: string;
  formatter: string;
  /** Only `consume` has this flag. */
  format?: string;
  formatterProperty?: string[];
  property?: string[];
  formatterConfig?: string;
  keyDeserializer?: string;
  valueDeserializer?: string;
  schemaRegistry?: string;
  keyFormat?: string;
  valueFormat?: string;
  logicalTypes?: 'avro' | 'text';
  enableSystestEvents?: true;
  commandProperty?: string[];
  consumerProperty?: string[];
}

/** @param olderConfigFlag the name that --command-config had before Kafka 4.2 */
export function withPrinting(command: Command, olderConfigFlag: string): Command {
  return command
    .option('--max-messages <count>', 'exit after this many records', wholeNumber)
    .option('--timeout-ms <ms>', 'exit if no record arrives for this long', wholeNumber)
    .option('--formatter <class>', 'the class that prints records', 'org.apache.kafka.tools.consumer.DefaultMessageFormatter')
    .addOption(
      repeated(
        '--formatter-property <key=value>',
        'print.timestamp, print.key, print.offset, print.delivery, print.partition, print.epoch, print.headers, print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer, headers.deserializer',
      ),
    )
    .addOption(olderRepeated('--property <key=value>', '--formatter-property'))
    .option('--schema-registry <url,…>', 'decode keys and values that were written with a schema')
    .addOption(new Option('--key-format <format>', 'the format of the keys').choices(formats))
    .addOption(new Option('--value-format <format>', 'the format of the values').choices(formats))
    .addOption(
      new Option(
        '--logical-types <form>',
        "print Avro's decimals, dates and times in its JSON encoding (the default), or as readable text",
      ).choices(['avro', 'text']),
    )
    .option('--json', 'print each record as one line of JSON')
    .option('--formatter-config <file>', 'a properties file with formatter properties')
    .option('--key-deserializer <class>', 'the deserializer class of the keys')
    .option('--value-deserializer <class>', 'the deserializer class of the values')
    .option('--enable-systest-events', 'print shutdown_complete at the end')
    .addOption(repeated('--command-property <key=value>', 'a setting of the consumer'))
    .addOption(olderRepeated('--consumer-property <key=value>', '--command-property'))
    .addOption(olderName(`${olderConfigFlag} <file>`, '--command-config'));
}

export async function printOptions(flags: PrintingFlags, io: ToolIo): Promise<PrintOptions> {
  const formatterFlags = newerOf(
    io,
    { flag: '--property', value: flags.property },
    { flag: '--formatter-property', value: flags.formatterProperty },
  );
  const ofFormatter = { ...propertiesFile(io, flags.formatterConfig), ...looseKeyValues(formatterFlags) };
  const properties = {
    ...ofFormatter,
    ...(flags.keyDeserializer !== undefined && { 'key.deserializer': flags.keyDeserializer }),
    ...(flags.valueDeserializer !== undefined && { 'value.deserializer': flags.valueDeserializer }),
  };
  const { messageFormatter } = await import('./message-formatter.js');
  const limit = (value: number | undefined): number => (value === undefined || value < 0 ? Infinity : value);
  return {
    maxMessages: limit(flags.maxMessages),
    timeoutMs: limit(flags.timeoutMs),
    printsShutdown: flags.enableSystestEvents === true,
    formatter: await messageFormatter({
      className: flags.formatter,
      properties,
      keyFormat: flags.keyFormat,
      valueFormat: flags.valueFormat,
      schemaRegistry: chosenRegistry(flags, flags.schemaRegistry ?? ofFormatter['schema.registry.url']),
      profile: flags.profile,
      io,
      logicalTypes: flags.logicalTypes,
      json: flags.json === true,
      template: flags.format,
    }),
  };
}

/** The settings from flags and files, and the group that they name. @throws ToolError if they name different groups */
export function givenSettings(
  flags: PrintingFlags,
  olderConfig: { flag: string; file: string | undefined },
  io: ToolIo,
): { given: Record<string, string>; group: string | undefined } {
  const given = clientProperties(
    flags,
    { configFlag: olderConfig.flag, config: olderConfig.file, propertyFlag: '--consumer-property', property: flags.consumerProperty },
    io,
  );
  const groups = new Set([given['group.id'], flags.group].filter((group) => group !== undefined));
  if (groups.size > 1)
    throw new ToolError(
      `The group ids provided in different places (directly using '--group', via '--command-property', or via '--command-config') do not match. Detected group ids: ${[...groups].map((group) => `'${group}'`).join(', ')}`,
    );
  return { given, group: [...groups][0] };
}
