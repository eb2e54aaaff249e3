/** The queries of the dashboards in `docs/monitoring/grafana`. */
import { readdirSync, readFileSync } from 'node:fs';

const monitoring = new URL('../../docs/monitoring/', import.meta.url);

interface Dashboard {
  readonly title: string;
  readonly templating: { readonly list: readonly { readonly name: string; readonly query: string }[] };
  readonly panels: readonly { readonly title: string; readonly targets: readonly { readonly expr: string }[] }[];
}

export function monitoringFile(name: string): string {
  return readFileSync(new URL(name, monitoring), 'utf8');
}

export function dashboards(): Dashboard[] {
  return readdirSync(new URL('grafana/', monitoring)).map((file) => JSON.parse(monitoringFile(`grafana/${file}`)) as Dashboard);
}

/** By the place where each one stands. Variables have the value that means all. */
export function dashboardQueries(): Map<string, string> {
  const queries = new Map<string, string>();
  for (const { title, templating, panels } of dashboards()) {
    for (const { name, query } of templating.list) {
      const metric = /^label_values\((\w+)(?:\{.*\})?, \w+\)$/.exec(query)?.[1];
      if (metric !== undefined) queries.set(`${title}, variable ${name}`, metric);
    }
    for (const panel of panels)
      for (const [index, { expr }] of panel.targets.entries())
        queries.set(`${title}, ${panel.title}, query ${index + 1}`, expr.replaceAll(/"\$\w+"/g, '".*"'));
  }
  return queries;
}

/** The names of metrics in a text, without those that rules.yml records, and those that only Connect or a node with TLS or SASL has. */
export function metricNames(text: string): Set<string> {
  const recorded = new Set(Array.from(monitoringFile('rules.yml').matchAll(/record: (\w+)/g), ([, name]) => name!));
  const names = text.replaceAll(/^ *#.*/gm, '').match(/\b(?:kafka|nodejs|process)_\w+/g) ?? [];
  return new Set(names.filter((name) => !recorded.has(name) && !/^kafka_(?:server_nodesecurity|connect)_/.test(name)));
}
