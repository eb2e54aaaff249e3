/** The page of Millrace's additions to Kafka's protocol. */
import { featureExtensions, tagExtensions } from '../src/extensions/extension-table.ts';

export function extensionsPage(): string {
  const tags = Object.values(tagExtensions).map(({ tag, place, bytes, meaning }) => `| ${tag} | ${place} | ${bytes} | ${meaning} |\n`);
  const features = Object.values(featureExtensions).map(
    ({ name, meaning }) => `| \`${name}${name.endsWith('.') ? '<node.id>' : ''}\` | ${meaning} |\n`,
  );
  return `# Extensions of the protocol

Millrace adds no request or record type to [Kafka's protocol](../protocol.md). Apache Kafka and other clients ignore the additions below.

\`npm run generate\` writes this page.

## Tagged fields

Integers are big-endian. JSON and lines are UTF-8, and \`\\n\` separates lines. A topic ID in text is in URL-safe Base64. Longer strings than stated are cut.

| tag | place | bytes | meaning |
|---|---|---|---|
${tags.join('')}
## Features

Nodes register these at level 0.

| name | meaning |
|---|---|
${features.join('')}
## Entries of DescribeConfigs

A broker has read-only entries that report its damaged logs, stray directories, a slow disk or a lack of CPU, machines, the state of its authentication,
and any reasons why it is unsafe to stop. [A table](../../packages/broker/src/apis/shared/reports.ts) lists them with their permissions.

With the additional key \`millrace.timeout.ms.<number>\`, a request says how long it waits for a check. Each node keeps a tenth of that time for its response,
and passes the rest on to the nodes that it asks.
`;
}
