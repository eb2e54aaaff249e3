import type { Field, Message } from './definition.ts';
import { packagesWithDefinitions, readDefinitions } from './packages.ts';
import { common } from './versions.ts';

const storedData = /^(?:ConsumerProtocol|LeaderChangeMessage|Snapshot(?:Header|Footer)Record|KRaftVersionRecord|VotersRecord)/;

/** The layouts of the messages that logs contain, as a table. The tools print records with it, and need no codec of each type. */
export function emitLayouts(): string {
  const messages = packagesWithDefinitions()
    .flatMap((name) => readDefinitions(name).flatMap((definition) => definition.messages))
    .filter(({ kind, name }) => /^coordinator-|-record$/.test(kind) || (kind === 'data' && storedData.test(name)));
  return [
    '// Generated from packages/*/definitions/*.api; change those and run `npm run generate`.',
    "import type { MessageLayout } from '../tools/stored-records.js';",
    '',
    'export const layouts: readonly MessageLayout[] = [',
    ...messages.map((message) => `  ${JSON.stringify(layoutOf(message)).replaceAll(/"(\w+)":/g, '$1:')},`),
    '];',
    '',
  ].join('\n');
}

function layoutOf(message: Message): object {
  const { name, kind, key, versions, flexible, root } = message;
  return { name, kind, key, versions: [versions.from, versions.to], flexible, fields: fieldsOf(message, root.fields) };
}

function fieldsOf(message: Message, fields: readonly Field[]): object[] {
  return fields.flatMap((field) => {
    const versions = common(field.versions, message.versions);
    if (versions === null) return [];
    const isAlways = versions.from === message.versions.from && versions.to === message.versions.to;
    if (field.inflexible || (field.tagged?.from ?? 0) > versions.from)
      throw new Error(`${message.name}.${field.name}: a layout cannot describe a field whose encoding differs from that of its message`);
    return {
      name: field.name,
      type: field.struct === null ? field.type : fieldsOf(message, field.struct.fields),
      isArray: field.array || undefined,
      isNullable: (field.struct !== null && !field.array && field.nullable !== null) || undefined,
      versions: isAlways ? undefined : [versions.from, versions.to],
      tag: field.tag ?? undefined,
    };
  });
}
