/** What a user can do about the name of a class that this worker lacks. */
import { similarOption } from '@millrace/config/options';

const IN_APACHE = 'Java plugins cannot be loaded, but an Apache worker with another group.id can run them against the same brokers.';

/** The first row counts that matches the class, and whose replacement is installed. */
const replacements: readonly (readonly [foreign: RegExp, own: RegExp, remark?: string])[] = [
  [/debezium.connector.(?:mysql|mariadb)/i, /debezium.connector.mysql/],
  [/debezium.connector.postgres/i, /PostgresCdcSource/],
  [/debezium.connector.mongodb/i, /MongoSource/, "It has the options and records of MongoDB's own connector."],
  [/jdbc\w{0,20}sink/i, /JdbcSink/],
  [/jdbc\w{0,20}source/i, /JdbcSource/],
  ...['s3', 'http', 'redis', 'elastic', 'opensearch', 'postgres', 'mysql'].flatMap((system) =>
    ['sink', 'source'].map((kind) => new RegExp(`${system}\\w{0,20}${kind}`, 'i')).map((pattern) => [pattern, pattern] as const),
  ),
  [/replicator/i, /MirrorSource/],
  [/spooldir|filepulse/i, /FileStreamSource/, 'It reads the lines of one file.'],
  [/datagen|voluble/i, /Datagen/],
];

const CONTENT_FILTER =
  'There is no filter by content. Use Filter with a predicate. To filter by a field, route with ExtractTopic first, and match with TopicNameMatches.';

/** Returns sentences, or null if there is nothing to say. */
export function classAdvice(className: string, installed: readonly { readonly name: string }[]): string | null {
  if (/^io\.(?:confluent\.connect|debezium)\.transforms\.Filter\b/.test(className.trim())) return CONTENT_FILTER;
  const names = installed.map(({ name }) => name);
  const wanted = simpleName(className.trim());
  const namesakes = names.filter((name) => simpleName(name) === wanted || simpleName(name).startsWith(`${wanted}$`));
  if (namesakes.length > 0) return `Did you mean ${namesakes.join(' or ')}? Compare the options if yours is of another vendor.`;
  for (const [foreign, own, remark = 'Compare its options.'] of replacements) {
    const found = foreign.test(className) ? names.find((name) => own.test(name)) : undefined;
    if (found !== undefined) return `The closest one here is ${found}. ${remark} ${IN_APACHE}`;
  }
  if (/jdbc/i.test(className)) return 'Each SQL database has its own connectors here, which take the options of the JDBC connector.';
  const similar = similarOption(wanted, Object.fromEntries(names.map((name) => [simpleName(name), {}])));
  const sentences = [
    ...(similar === undefined ? [] : [`Did you mean ${similar}?`]),
    ...(/^\w+\.\w+\.\w+\./.test(className) ? [IN_APACHE] : []),
  ];
  return sentences.length === 0 ? null : sentences.join(' ');
}

function simpleName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1).replace(/Connector$/, '');
}
