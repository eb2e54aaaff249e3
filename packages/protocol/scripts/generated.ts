/** The codecs of all definitions, the layouts of stored records, the WebAssembly modules, and the pages of error codes and extensions. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { errors } from '../src/error-table.ts';
import { crc32cBytesFile } from './crc32c-wasm.ts';
import { extensionsPage } from './extensions-page.ts';
import { emitLayouts } from './generator/layouts.ts';
import { generatedDirectory, generatePackage, packagesWithDefinitions } from './generator/packages.ts';
import { kernelsBytesFile } from './kernels-wasm.ts';

export function generatedFiles(): Map<string, string | null> {
  const files = new Map<string, string | null>();
  for (const name of packagesWithDefinitions()) {
    const directory = generatedDirectory(name);
    // Delete files whose definition no longer exists.
    for (const file of existsSync(directory) ? readdirSync(directory) : []) files.set(join(directory, file), null);
    for (const [path, text] of generatePackage(name)) files.set(path, text);
  }
  files.set(fileURLToPath(new URL('../src/crc/crc32c-wasm-bytes.ts', import.meta.url)), crc32cBytesFile());
  files.set(fileURLToPath(new URL('../src/compression/kernels-wasm-bytes.ts', import.meta.url)), kernelsBytesFile());
  files.set(fileURLToPath(new URL('../../../docs/reference/errors.md', import.meta.url)), errorsPage());
  files.set(fileURLToPath(new URL('../../../docs/reference/protocol-extensions.md', import.meta.url)), extensionsPage());
  files.set(fileURLToPath(new URL('../../../apps/millrace/src/generated/record-layouts.ts', import.meta.url)), emitLayouts());
  return files;
}

/** The exceptions of Kafka's Java client whose names do not follow from the name of the error. */
const irregularExceptions: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: 'UnknownServerException',
  CORRUPT_MESSAGE: 'CorruptRecordException',
  REQUEST_TIMED_OUT: 'TimeoutException',
  MESSAGE_TOO_LARGE: 'RecordTooLargeException',
  STALE_CONTROLLER_EPOCH: 'ControllerMovedException',
  OFFSET_METADATA_TOO_LARGE: 'OffsetMetadataTooLarge',
  RECORD_LIST_TOO_LARGE: 'RecordBatchTooLargeException',
  TOPIC_AUTHORIZATION_FAILED: 'TopicAuthorizationException',
  GROUP_AUTHORIZATION_FAILED: 'GroupAuthorizationException',
  CLUSTER_AUTHORIZATION_FAILED: 'ClusterAuthorizationException',
  TOPIC_ALREADY_EXISTS: 'TopicExistsException',
  INVALID_CONFIG: 'InvalidConfigurationException',
  OUT_OF_ORDER_SEQUENCE_NUMBER: 'OutOfOrderSequenceException',
  DUPLICATE_SEQUENCE_NUMBER: 'DuplicateSequenceException',
  INVALID_PRODUCER_ID_MAPPING: 'InvalidPidMappingException',
  INVALID_TRANSACTION_TIMEOUT: 'InvalidTxnTimeoutException',
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 'TransactionalIdAuthorizationException',
  KAFKA_STORAGE_ERROR: 'KafkaStorageException',
  SASL_AUTHENTICATION_FAILED: 'SaslAuthenticationException',
  DELEGATION_TOKEN_AUTH_DISABLED: 'DelegationTokenDisabledException',
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: 'UnsupportedByAuthenticationException',
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: 'DelegationTokenAuthorizationException',
  NON_EMPTY_GROUP: 'GroupNotEmptyException',
  PRINCIPAL_DESERIALIZATION_FAILURE: 'PrincipalDeserializationException',
  FETCH_SESSION_TOPIC_ID_ERROR: 'FetchSessionTopicIdException',
  INVALID_REGULAR_EXPRESSION: 'InvalidRegularExpression',
};

function javaException(name: string): string {
  const words = name.replace(/_EXCEPTION$/, '').split('_');
  return irregularExceptions[name] ?? `${words.map((word) => word.charAt(0) + word.slice(1).toLowerCase()).join('')}Exception`;
}

function errorsPage(): string {
  const rows = errors.map(({ code, name, retriable, message }) => {
    const exception = code === 0 ? '' : ` \`${javaException(name)}\``;
    return `| ${code} | \`${name}\`${exception} | ${retriable ? 'yes' : ''} | ${message} |\n`;
  });
  return `# Error codes

Look up an error by its code, its name, or the exception that Kafka's Java client throws for it. For what to do about common errors, see
[troubleshooting](../troubleshooting.md).

A \`KafkaError\` has the properties \`code\`, \`name\` and \`retriable\`. Match on \`code\` or \`name\`, because the message often has details instead of the text below.

An error is retriable if it is a \`RetriableException\` in Java. The clients retry most of these until the call times out. Some calls fail at once:
for example, the admin client does not retry \`UNKNOWN_TOPIC_OR_PARTITION\` when it deletes a topic.

\`npm run generate\` writes this page.

| code | name and Java exception | retriable | meaning |
|---|---|---|---|
${rows.join('')}`;
}
