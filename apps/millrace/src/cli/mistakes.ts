/** Names the right form for a mistyped word, and for the commands, flags and settings of rpk, kcat and librdkafka. */
import { editDistance } from '@millrace/text/edit-distance';
import type { Command } from 'commander';

/** The name with the fewest edits, unless more than half of the letters differ. */
export function nearest(word: string, names: readonly string[]): string | undefined {
  const close = names
    .map((name) => ({ name, edits: editDistance(word.toLowerCase(), name.toLowerCase()) }))
    .filter(({ name, edits }) => edits <= Math.max(word.length, name.length) / 2);
  return close.toSorted((left, right) => left.edits - right.edits)[0]?.name;
}

/** Words of other programs, by our action. */
const otherWords: Readonly<Record<string, readonly string[]>> = {
  list: ['ls'],
  create: ['add', 'new'],
  describe: ['get', 'info', 'show', 'lag'],
  show: ['get', 'info', 'describe', 'print'],
  alter: ['edit', 'set', 'update', 'alter-config', 'add-partitions'],
  update: ['edit', 'set', 'alter'],
  reset: ['seek', 'reset-offsets'],
  delete: ['rm', 'del', 'remove'],
};

/** Words whose job is no action of the same tool. */
const otherCommands: ReadonlyMap<string, string> = new Map([
  ['topics produce', 'millrace produce TOPIC'],
  ['topics consume', 'millrace consume TOPIC'],
  ['topics fork', 'millrace topics --fork --topic NAME --to NAME'],
  ['topics trim-prefix', 'millrace delete-records'],
  ['groups offset-delete', 'millrace consumer-groups --delete-offsets'],
  ['profile use', 'export MILLRACE_PROFILE=NAME'],
]);

/** The command that a user probably meant with an unknown action. */
export function meantCommand(command: string, word: string, actions: readonly string[]): string | undefined {
  const action = actions.find((name) => otherWords[name]?.includes(word) === true) ?? nearest(word, actions);
  return otherCommands.get(`${command.split(' ').at(-1)} ${word}`) ?? (action && `${command} ${action}`);
}

/** Flags of other programs, and what to use instead. A row applies to a command that has the first flag of its advice. */
const otherFlags: readonly (readonly [flags: string, advice: string])[] = [
  ['-b --brokers', '--bootstrap-server'],
  ['--password --pass --sasl-password', '--sasl-user. The password comes from MILLRACE_SASL_PASSWORD or a prompt'],
  ['--user --username --sasl-username', '--sasl-user'],
  ['--tls-enabled --ssl', '--tls'],
  ['-X', '--tls, --sasl-mechanism and --sasl-user, or a file in --command-config'],
  ['-F -X --tls --tls-truststore --tls-cert --tls-key --sasl-mechanism --sasl-user', '--command-config with a file of client settings'],
  ['-t --topics', '--topic'],
  ['-p --partitions', '--partition'],
  ['-p --num', '--partitions'],
  ['-r --replicas', '--replication-factor'],
  ['-c -n --num', '--max-messages'],
  ['-c --topic-config --set', '--config NAME=VALUE'],
  ['-k', '--key'],
  ['-H', '--header NAME=VALUE'],
  ['-K -f --format', '--key-separator TEXT for a key in each line, or --json'],
  ['-Z', '--tombstone with --key'],
  ['-z --compression', '--compression-codec'],
  ['--acks', '--request-required-acks'],
  ['-K -O -D', "--format, as in -f '%o %k %s\\n'"],
  ['-o', '--from-beginning, --last COUNT, --from-time TIME, or --offset with --partition'],
  ['--tail', '--last'],
  ['-e --exit', '--exit-at-end'],
  ['-g -G', '--group'],
  ['--read-committed', '--isolation-level read_committed'],
  ['-J', '--json'],
  ['--to --to-group', '--to-earliest, --to-latest, --to-offset or --to-datetime'],
  ['--to-file', '--from-file'],
  ['--all-topics', '--topic for single topics. Without it, the command covers all'],
];

/** What to do instead of giving a flag that the command lacks. */
export function flagAdvice(command: Command, flag: string): string | undefined {
  const name = command.registeredArguments[0]?.name();
  if ((name === 'topic' && ['-t', '--topic'].includes(flag)) || (name === 'group' && ['-g', '-G', '--group'].includes(flag)))
    return `give the name without a flag, as in \`${command.name()} NAME\``;
  const applies = (advice: string): boolean => command.options.some(({ long }) => long === /^[\w-]+/.exec(advice)![0]);
  const row = otherFlags.find(([flags, advice]) => flags.split(' ').includes(flag) && applies(advice));
  return row && `use ${row[1]}`;
}

/** Settings of librdkafka, with Kafka's setting for the same purpose. */
const librdkafkaSettings: ReadonlyMap<string, string> = new Map([
  ['metadata.broker.list', 'bootstrap.servers'],
  ['sasl.mechanisms', 'sasl.mechanism'],
  ['sasl.username', 'sasl.jaas.config'],
  ['sasl.password', 'sasl.jaas.config'],
  ['sasl.oauthbearer.client.id', 'sasl.oauthbearer.client.credentials.client.id'],
  ['sasl.oauthbearer.client.secret', 'sasl.oauthbearer.client.credentials.client.secret'],
  ['ssl.ca.location', 'ssl.truststore.location'],
  ['ssl.ca.pem', 'ssl.truststore.certificates'],
  ['ssl.certificate.location', 'ssl.keystore.location'],
  ['ssl.key.location', 'ssl.keystore.location'],
  ['ssl.certificate.pem', 'ssl.keystore.certificate.chain'],
  ['ssl.key.pem', 'ssl.keystore.key'],
]);

/** A file that has both names serves both kinds of clients, and gets no warning. No warning has a value. */
export function librdkafkaWarnings(properties: Readonly<Record<string, string>>, file: string): string[] {
  return [...librdkafkaSettings]
    .filter(([theirs, ours]) => theirs in properties && !(ours in properties))
    .map(([theirs, ours]) => `Warning: ${file}: ${theirs} is a setting of librdkafka, and has no effect here. Use ${ours}.`);
}

/** Without these settings, a client connects in another way, and its error would not lead to the file. */
const connectionSettings = [
  'bootstrap.servers',
  'security.protocol',
  'sasl.mechanism',
  'sasl.jaas.config',
  'ssl.key.password',
  ...['keystore', 'truststore'].flatMap((store) => ['location', 'password', 'type'].map((part) => `ssl.${store}.${part}`)),
];

/** Other unknown names get no warning, because a file for Java can have the settings of any plugin. */
export function misspeltSettingWarnings(properties: Readonly<Record<string, string>>, file: string): string[] {
  return Object.keys(properties).flatMap((name) => {
    const normal = name.toLowerCase().replaceAll(/[_-]/g, '.');
    const isClose = (known: string): boolean => Math.abs(known.length - normal.length) <= 2 && editDistance(normal, known) <= 2;
    const meant = connectionSettings.find(isClose) ?? (/^[A-Z][A-Za-z]*(?:\.[A-Za-z]+)+$/.test(name) ? normal : name);
    if (meant in properties || librdkafkaSettings.has(name)) return [];
    return `Warning: ${file}: ${name} is not a setting, and has no effect. Did you mean ${meant}?`;
  });
}
