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

/** Connectors with the same options share a page. */
const sharedPages = new Map([
  ['SqlSinkConnector', /^millrace\.(?:postgres\.Postgres|mysql\.MySql|sqlite\.Sqlite)SinkConnector$/],
  ['SqlSourceConnector', /^millrace\.(?:postgres\.Postgres|mysql\.MySql|sqlite\.Sqlite)SourceConnector$/],
  ['PostgresConnector', /\.Postgres(?:CdcSource)?Connector$/],
  ['MySqlConnector', /^io\.debezium\.connector\.(?:mysql|mariadb)\.|\.MySqlCdcSource/],
  ['ElasticsearchSinkConnector', /\.(?:Elasticsearch|Opensearch)SinkConnector$/],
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

/** The rows that differ between the connectors of a page follow under the name of each. */
function connectorPage(title: string): string {
  const connectors = plugins.connectors.all.filter((connector) => titleOf(connector) === title);
  const rowsOf = (connector: Plugin): string[] => tables(connector).flatMap((one) => one.split('\n').slice(2));
  const common = new Set(connectors.map(rowsOf).reduce((all, rows) => all.filter((row) => rows.includes(row))));
  const tablesWith = (connector: Plugin, isCommon: boolean): string[] =>
    tables(connector).flatMap((one) => {
      const [head, rule, ...rows] = one.split('\n');
      const kept = rows.filter((row) => common.has(row) === isCommon);
      return kept.length === 0 ? [] : [[head, rule, ...kept].join('\n')];
    });
  const classes = connectors.map(({ name }) => `\`connector.class=${name}\``).join(' or ');
  const own = connectors.flatMap((connector) => {
    const blocks = tablesWith(connector, false);
    return blocks.length === 0 ? [] : [`## Only ${simpleName(connector.name)}`, ...blocks];
  });
  const head = `${classes}. It also takes the [options of every ${connectors[0]!.kind}](README.md).`;
  return page(title, [head, ...tablesWith(connectors[0]!, true), ...own]);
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
function titleOf({ name }: Plugin): string {
  for (const [title, pattern] of sharedPages) if (pattern.test(name)) return title;
  const isShared = plugins.connectors.all.some((other) => other.name !== name && simpleName(other.name) === simpleName(name));
  return isShared ? `${name.split('.')[1]}-${simpleName(name)}` : simpleName(name);
}

/** The classes for keys and for values share a section. */
function sections(all: readonly Plugin[]): string[] {
  const outer = ({ name }: Plugin): string => name.replace(/\$(?:Key|Value|Header)$/, '');
  return [...new Map(all.map((plugin) => [outer(plugin), plugin]))].flatMap(([name, plugin]) => [
    `## ${simpleName(name)}`,
    codes(all.filter((other) => outer(other) === name).map((other) => other.name)),
    ...tables(plugin),
  ]);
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
