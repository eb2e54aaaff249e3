/** Generates the reference of all built-in plugins from their tables of options. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { OptionRow, OptionRules, OptionTable, UnsupportedOption } from '@millrace/connect';
import {
  connectorOptions,
  distributedTable,
  otherWorkerSettings,
  Plugins,
  sinkOptions,
  sourceOptions,
  standaloneTable,
} from '@millrace/connect/internal';
import { builtInConnectors, builtInConverters } from '../src/built-in.js';

type Plugin = OptionRules & { readonly name: string };

const directory = join(import.meta.dirname, '../../../docs/reference/connect');
const plugins = new Plugins(builtInConnectors, builtInConverters);

/** Connectors with mostly the same options share a page. */
const sharedPages = new Map([
  ['SqlSinkConnector', /\.(?:Postgres|MySql|Sqlite|connect\.jdbc\.Jdbc)SinkConnector$/],
  ['debezium-JdbcSinkConnector', /^io\.debezium\.connector\.jdbc\./],
  ['SqlSourceConnector', /\.(?:Postgres|MySql|Sqlite|Jdbc)SourceConnector$/],
  ['PostgresConnector', /\.Postgres(?:CdcSource)?Connector$/],
  ['MySqlConnector', /^io\.debezium\.connector\.(?:mysql|mariadb)\.|\.MySqlCdcSource/],
  ['MirrorMaker', /\.Mirror\w+Connector$/],
  ['ElasticsearchSinkConnector', /\.(?:Elasticsearch|Opensearch)SinkConnector$/],
]);

const sharedSections = new Map([
  ['Converters for the schema registry', /\.(?:Avro|JsonSchema|Protobuf)Converter$/],
  ['Converters of numbers', /\.(?:Short|Integer|Long|Float|Double)Converter$/],
  ['ExtractNewRecordState', /\.UnwrapFromEnvelope$/],
  ['ByLogicalTableRouter', /\.ToLogicalTopicRouter$/],
]);

export function generatedFiles(): Map<string, string | null> {
  const pages: (readonly [string, string | null])[] = [
    ...(existsSync(directory) ? readdirSync(directory) : []).map((file) => [file, null] as const),
    ['README.md', overview()],
    ['worker.md', page('Settings of a worker', workerTables())],
    ['transformations.md', page('Transformations and predicates', sections([...plugins.transformations.all, ...plugins.predicates.all]))],
    ['converters.md', page('Converters', sections(plugins.converters.all))],
    ...[...new Set(plugins.connectors.all.map(titleOf))].map((title) => [`${title}.md`, connectorPage(title)] as const),
  ];
  return new Map(pages.map(([file, text]) => [join(directory, file), text]));
}

function connectorPage(title: string): string {
  const connectors = plugins.connectors.all.filter((connector) => titleOf(connector) === title);
  const classes = connectors.map(({ name }) => `\`connector.class=${name}\``).join(' or ');
  return page(title, [
    `${classes}. It also takes the [options of every ${connectors[0]!.kind}](README.md).`,
    ...sharedTables(connectors, '##'),
  ]);
}

/** Each row stands once: first those of all plugins, and then the others under the names of the plugins that have them. */
function sharedTables(all: readonly Plugin[], level: string): string[] {
  const ownersOf = (row: string): Plugin[] => all.filter((plugin) => tables(plugin).some((one) => one.split('\n').includes(row)));
  const headingOf = (owners: Plugin[]): string => (owners.length === all.length ? '' : `${level} Only ${owners.map(shortName).join(', ')}`);
  const groups = new Map<string, Map<string, Set<string>>>([['', new Map()]]);
  for (const [head, rule, ...rows] of all.flatMap(tables).map((one) => one.split('\n'))) {
    for (const row of rows) {
      const heading = headingOf(ownersOf(row));
      const group = groups.get(heading) ?? new Map<string, Set<string>>();
      groups.set(heading, group.set(head!, (group.get(head!) ?? new Set([head!, rule!])).add(row)));
    }
  }
  return [...groups].flatMap(([heading, group]) => [
    ...(heading === '' ? [] : [heading]),
    ...Array.from(group.values(), (lines) => [...lines].join('\n')),
  ]);
}

function overview(): string {
  const own = (options: OptionTable): string[] =>
    tables({ options: Object.fromEntries(Object.entries(options).filter(([name]) => !(name in connectorOptions))) });
  return page('Options of Connect', [
    'Each option is supported, is rejected with an explanation, or is listed as having no effect. The worker logs a warning for any other name, except under the prefixes of converters, client overrides and topic creation. It rejects a likely misspelling of a secret or of an include or exclude list.',
    'See also the [worker](worker.md), [transformations](transformations.md) and [converters](converters.md).',
    ...table(
      ['connector', 'kind'],
      plugins.connectors.all.map((connector) => [`[${connector.name}](${titleOf(connector)}.md)`, connector.kind]),
    ),
    '## Every connector',
    ...tables({ options: connectorOptions }),
    '## Every source',
    ...own(sourceOptions),
    '## Every sink',
    ...own(sinkOptions),
  ]);
}

function workerTables(): string[] {
  const rows = (table: typeof distributedTable, isChosen: (name: string) => boolean): OptionTable =>
    Object.fromEntries(
      [...table.values()]
        .filter(({ name }) => isChosen(name))
        .map(({ name, required, default: fallback, ...row }) => [name, required === true ? row : { ...row, default: fallback }]),
    );
  return [
    ...tables({ ...otherWorkerSettings, options: rows(distributedTable, (name) => standaloneTable.has(name)) }),
    '## Distributed workers',
    ...tables({ options: rows(distributedTable, (name) => !standaloneTable.has(name)) }),
    '## Standalone workers',
    ...tables({ options: rows(standaloneTable, (name) => !distributedTable.has(name)) }),
  ];
}

function page(title: string, blocks: readonly string[]): string {
  return `${[`# ${title}`, ...blocks, '`npm run generate` writes this page.'].join('\n\n')}\n`;
}

function simpleName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** The vendor tells classes with the same simple name apart. */
function shortName({ name }: Plugin): string {
  const isShared = plugins.connectors.all.some((other) => other.name !== name && simpleName(other.name) === simpleName(name));
  return isShared ? `${simpleName(name)} (${name.split('.')[1]})` : simpleName(name);
}

function titleOf({ name }: Plugin): string {
  return [...sharedPages].find(([, pattern]) => pattern.test(name))?.[0] ?? simpleName(name);
}

/** The classes for keys and for values share a section, and so do the plugins of `sharedSections`. */
function sections(all: readonly Plugin[]): string[] {
  const sectionOf = ({ name }: Plugin): string =>
    [...sharedSections].find(([, pattern]) => pattern.test(name))?.[0] ?? simpleName(name.replace(/\$(?:Key|Value|Header)$/, ''));
  return [...new Set(all.map(sectionOf))].flatMap((title) => {
    const members = all.filter((plugin) => sectionOf(plugin) === title);
    return [`## ${title}`, codes(members.map(({ name }) => name)), ...sharedTables(members, '###')];
  });
}

function tables({ options, unsupported = [] }: OptionRules): string[] {
  const rows = (cellsOf: (rule: UnsupportedOption) => string[] | false): string[][] =>
    unsupported.flatMap((rule) => {
      const names = rule.names.filter((name) => !(name in options));
      const cells = cellsOf(rule);
      return cells === false || names.length === 0 ? [] : [[codes(names), ...cells]];
    });
  return [
    ...table(
      ['option', 'values', 'default', 'meaning'],
      [...Object.entries(options).map(([name, row]) => optionCells(name, row)), ...rows((rule) => 'works' in rule && ['', '', rule.works])],
    ),
    ...table(
      ['refused', 'unless it is', 'advice'],
      rows((rule) => 'refused' in rule && [codes(rule.accepted ?? []), rule.refused]),
    ),
    ...table(
      ['without effect', 'reason'],
      rows((rule) => 'noEffect' in rule && [rule.noEffect]),
    ),
  ];
}

function optionCells(name: string, row: OptionRow): string[] {
  const fallback = row.default === undefined ? 'required' : row.default === null ? '' : codes([String(row.default)]);
  const values = row.type.toLowerCase() + (row.check === undefined ? '' : ` ${codes([row.check])}`);
  if (row.hasAuto === true) return [codes([name]), `${values}, or \`auto\``, '`auto`', row.doc];
  return [codes([name]), values, fallback, row.doc];
}

function codes(texts: readonly string[]): string {
  return texts.map((text) => (text === '' ? 'empty' : `\`${text}\``)).join(', ');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  // Outside code, Markdown would take `<name>` for HTML.
  const cell = (text: string): string =>
    text
      .replaceAll(/`[^`]*`|</g, (found) => (found === '<' ? '&lt;' : found))
      .replaceAll('|', '\\|')
      .replaceAll('\n', '\\n');
  return rows.length === 0 ? [] : [[head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(cell).join(' | ')} |`).join('\n')];
}
