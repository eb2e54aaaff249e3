/** Every broker, topic and group setting of Apache Kafka is read by the code of a node, or docs/configuration.md says why not. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { groupTable, topicTable } from '@millrace/config';
import { describe, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const kafka = JSON.parse(read('packages/config/test/kafka-4.4-settings.json')) as Record<'broker' | 'topic' | 'group', { name: string }[]>;
const page = read('docs/configuration.md');

/** They name settings to declare, check, describe or set them. */
const notReaders =
  /tables\/|generated\/|broker-checks|describe\.ts|configuration-page|cluster-layout|start-broker|start-cluster|auto-create-topics/;

const sources = ['broker', 'config', 'controller', 'coordinator', 'key-stores']
  .flatMap((name) =>
    readdirSync(join(root, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' }).map(
      (file) => `packages/${name}/src/${file.replaceAll('\\', '/')}`,
    ),
  )
  // Brokers and clients share the names of these settings.
  .concat('packages/protocol/src/dead-letter-names.ts')
  .filter((path) => path.endsWith('.ts') && !notReaders.test(path))
  .map((path) => {
    const code = read(path).replaceAll(/\/\*[^]*?\*\/|^\s*\/\/.*/gm, '');
    const templates = [...code.matchAll(/`((?:[a-z.]|\$\{\w+\})+)`/g)]
      .map(([, text]) => text!)
      .filter((text) => /\.[a-z]|[a-z]\./.test(text));
    return {
      literals: new Set([...code.matchAll(/'([a-z\d.]*)'/g)].map(([, text]) => text!)),
      templates: templates.map((text) => new RegExp(`^${text.replaceAll('.', '\\.').replaceAll(/\$\{\w+\}/g, '(.*)')}$`)),
    };
  });

/** Whether one file has the name as a string, or puts it together from its strings. */
function isNamed(name: string): boolean {
  return sources.some(({ literals, templates }) => {
    const has = (text: string): boolean =>
      literals.has(text) || templates.some((template) => template.exec(text)?.slice(1).every(has) === true);
    return has(name);
  });
}

/** A broker setting is also read as the default of a topic or group setting, or as its limit (`checkGroupOverrides`). */
function isRead(name: string): boolean {
  const heirs = [...topicTable.values(), ...groupTable.values()].filter(({ serverSynonyms }) =>
    serverSynonyms?.some((one) => one.name === name),
  );
  const limited = kafka.group.filter((one) => one.name.replace('.num.', '.') === name.replace(/^group\.(\w+)\.(min|max)\./, '$1.'));
  return isNamed(name) || [...heirs, ...limited].some((one) => isNamed(one.name));
}

describe.each([
  ['broker', 'Broker and controller'],
  ['topic', 'Topics'],
  ['group', 'Groups'],
] as const)('the %s settings', (kind, title) => {
  const rows = page.split(`\n## ${title}\n`)[1]!.split('\n## ')[0]!.split('\n');
  const effectOf = (name: string): string =>
    rows
      .find((row) => row.startsWith(`| \`${name}\` |`))
      ?.split(' | ')
      .at(-2) ?? 'no row';
  const names = kafka[kind].map(({ name }) => name);
  const withoutEffect = names.filter((name) => !effectOf(name).startsWith('yes'));

  test('are read if the docs say that they work', () => {
    expect(names.filter((name) => !withoutEffect.includes(name) && !isRead(name))).toEqual([]);
  });

  test('have a reason in the docs otherwise', () => {
    const isReason = (text: string): boolean =>
      /^\*\*(none|fails at startup)\.\*\* \S+( \S+){4,}\.$/.test(text) && !/not (yet|implemented|supported)/i.test(text);
    expect(withoutEffect.filter((name) => !isReason(effectOf(name)))).toEqual([]);
  });

  test('lose their reason when code begins to read them', () => {
    // oauth-settings.ts names ssl.protocol as an option of a login module.
    expect(withoutEffect.filter((name) => name !== 'ssl.protocol' && isRead(name))).toEqual([]);
  });
});
