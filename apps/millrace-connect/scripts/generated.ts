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
  ['HttpConnectors', /\.Http(?:Sink|Source)Connector$/],
  ['MongoConnectors', /\.Mongo(?:Sink|Source)Connector$/],
  ['RedisConnectors', /\.Redis\w+Connector$/],
]);

/** These pages are long enough on their own, so the rows that all their connectors have stand on another page. */
const capturePages = ['PostgresConnector', 'MySqlConnector'];
const captureConnectors = plugins.connectors.all.filter((connector) => capturePages.includes(titleOf(connector)));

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
    ['change-data-capture.md', capturePage()],
    ...[...new Set(plugins.connectors.all.map(titleOf))].map((title) => [`${title}.md`, connectorPage(title)] as const),
  ];
  return new Map(pages.map(([file, text]) => [join(directory, file), text]));
}

function connectorPage(title: string): string {
  const connectors = plugins.connectors.all.filter((connector) => titleOf(connector) === title);
  const classes = connectors.map(({ name }) => `\`connector.class=${name}\``).join(' or ');
  const kinds = [...new Set(connectors.map(({ kind }) => kind))].join(' or ');
  const intro = `${classes}. It also takes the [options of every ${kinds}](README.md)`;
  if (!capturePages.includes(title)) return page(title, [`${intro}.`, ...sharedTables(connectors, '##')]);
  return page(title, [
    `${intro}, and the [shared options of change data capture](change-data-capture.md), such as those for signals, masks and heartbeats.`,
    ...sharedTables(connectors, '##', (row) => !isOfAllCaptureConnectors(row)),
  ]);
}

function capturePage(): string {
  return page('Shared options of change data capture', [
    `These apply in addition to the options of ${capturePages.map((title) => `[${title}](${title}.md)`).join(' and ')}.`,
    ...sharedTables(captureConnectors, '##', isOfAllCaptureConnectors),
  ]);
}

function isOfAllCaptureConnectors(row: string): boolean {
  return captureConnectors.every((connector) => hasRow(connector, row));
}

function hasRow(plugin: Plugin, row: string): boolean {
  return tables(plugin).some((one) => one.split('\n').includes(row));
}

/** Each row stands once: first those of all plugins, and then the others under the names of the plugins that have them. */
function sharedTables(all: readonly Plugin[], level: string, isShown = (_row: string): boolean => true): string[] {
  const ownersOf = (row: string): Plugin[] => all.filter((plugin) => hasRow(plugin, row));
  const headingOf = (owners: Plugin[]): string => (owners.length === all.length ? '' : `${level} Only ${owners.map(shortName).join(', ')}`);
  const groups = new Map<string, Map<string, Set<string>>>([['', new Map()]]);
  for (const [head, rule, ...rows] of all.flatMap(tables).map((one) => one.split('\n'))) {
    for (const row of rows.filter(isShown)) {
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
  return `${[`# ${title}`, ...withoutRepeatedTexts(blocks), '`npm run generate` writes this page.'].join('\n\n')}\n`;
}

/** Shorter texts are quicker to read again than to look up. */
function isLong(text: string): boolean {
  return text.split(' ').length > 11;
}

/** A row refers to the row above if that has the same text, or else to the section in which its option first has that text. */
function withoutRepeatedTexts(blocks: readonly string[]): string[] {
  const firstSections = new Map<string, string>();
  let section = '';
  return blocks.map((block) => {
    section = /^#+ (.+)/.exec(block)?.[1] ?? section;
    let above = '';
    return block.replaceAll(/^(\| `.*? \| (?:.* \| )?)(.+) \|$/gm, (row, start: string, text: string) => {
      const isAsAbove = text === above;
      above = text;
      if (!isLong(text)) return row;
      const key = `${start.split(' | ')[0]} ${text}`;
      const first = firstSections.get(key) ?? section;
      firstSections.set(key, first);
      if (first !== section && first !== '') return `${start}[Same meaning as above](#${anchorOf(first)}). |`;
      return isAsAbove ? `${start}As above. |` : row;
    });
  });
}

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w ]/g, '')
    .replaceAll(' ', '-');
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
  // Debezium's classes list their choices in the text. In the same column as for other classes, their rows are equal and stand once.
  const [doc = '', choices] = row.check === undefined ? row.doc.split(/ One of: (.+)\.$/) : [row.doc];
  const check = choices === undefined ? row.check : `[${choices}]`;
  const values = row.type.toLowerCase() + (check === undefined ? '' : ` ${codes([check])}`);
  if (row.hasAuto === true) return [codes([name]), `${values}, or \`auto\``, '`auto`', doc];
  return [codes([name]), values, fallback, doc];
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
