/** Writes the list of metrics into the file of its argument. It lets a broker and its clients work, and reads what they report. */
import { writeFileSync } from 'node:fs';
import { observeWork } from '../../tests/monitoring/observed-work.js';

const text = await observeWork(async ({ metricsPort }) => (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text());

const labels = new Map<string, Set<string>>();
for (const [, name = '', pairs = ''] of text.matchAll(/^(\w+)(?:\{(.*)\})? /gm))
  labels.set(name, new Set([...(labels.get(name) ?? []), ...[...pairs.matchAll(/(\w+)="(?:\\.|[^"\\])*"/g)].map(([, key = '']) => key)]));

const groups = new Map<string, string[]>();
for (const name of [...labels.keys()].toSorted()) {
  const prefix = /^(kafka_)?[^_]+/.exec(name)![0];
  const keys = [...labels.get(name)!];
  groups.set(prefix, [...(groups.get(prefix) ?? []), keys.length === 0 ? name : `${name}{${keys.join(', ')}}`]);
}

writeFileSync(
  process.argv[2]!,
  `# Metrics

These are the ${labels.size} metrics, with their labels, that a single node and its clients have reported on \`metrics.port\` after some work. The page is
generated from that run. Replication, TLS, Streams and Connect add more.

Names, units and meanings are those of Apache Kafka's MBeans. See [monitoring](../monitoring.md) for alerts, dashboards and the differences.

${[...groups].map(([prefix, lines]) => `## ${prefix}\n\n\`\`\`\n${lines.join('\n')}\n\`\`\`\n`).join('\n')}`,
);
