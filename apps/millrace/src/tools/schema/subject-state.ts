/** What a subject has of a file, for `schema register`. It only reads the registry. */
import { isDeepStrictEqual } from 'node:util';
import { contextOf } from '@millrace/schema/internal';
import { httpOf } from '@millrace/serde/internal';
import type { SchemaToRegister } from '@millrace/serde/registry';
import { shellWord } from '@millrace/text';
import { ownCommand } from '../../cli/own-command.js';
import { unless } from './check-subject.js';
import { respellingWarning } from './export-advice.js';
import { qualifiedByUrl } from './registry-contents.js';
import type { SchemaCall } from './schema-call.js';

export interface OwnVersion {
  readonly version: number;
  readonly id: number;
  /** The later versions, if the latest one has another schema. */
  readonly later: readonly number[];
  readonly respelling: string | undefined;
}

export interface SubjectState {
  readonly versions: readonly number[];
  /** The version that has the schema of the file. */
  readonly own?: OwnVersion;
  /** With such a config, registering a schema that the subject has can add a version. Undefined if the config is not readable. */
  readonly addsContract?: boolean | undefined;
}

const contractSettings = ['defaultMetadata', 'overrideMetadata', 'defaultRuleSet', 'overrideRuleSet'];

/** @param schema undefined if it refers to a version that does not exist yet */
export async function subjectState(call: SchemaCall, subject: string, schema: SchemaToRegister | undefined): Promise<SubjectState> {
  const { client, flags } = call;
  const found = schema && (await client.lookup(subject, schema, { normalize: flags.normalize === true }).catch(unless(404)));
  const versions = (await client.versions(subject).catch(unless(404))) ?? [];
  // A lookup also searches the other contexts, and a registration does not.
  if (!found || contextOf(found.subject) !== contextOf(qualifiedByUrl(client, subject))) return { versions };
  const config = await client.config(subject, { defaultToGlobal: true }).catch(unless(401, 403, 404));
  const addsContract = config === null ? undefined : contractSettings.some((name) => (config[name] ?? null) !== null);
  return { versions, own: await ownVersion(call, subject, schema, found, versions), addsContract };
}

/** Never fails, because the schema is registered, and the result only adds warnings. */
export async function ownVersion(
  { client }: SchemaCall,
  subject: string,
  schema: SchemaToRegister,
  { version, id }: { readonly version: number; readonly id: number },
  versions: readonly number[],
): Promise<OwnVersion> {
  const later = versions.filter((other) => other > version);
  const contentOf = async (number: number): Promise<unknown> => {
    const { schema: text, references = [] } = await client.version(subject, number);
    return [text, references];
  };
  // A version that only adds metadata or rules, such as encryption, must not be offered for deletion.
  const isCurrent =
    later.length === 0 ||
    (await Promise.all([contentOf(version), contentOf(later.at(-1)!)]).then(
      ([own, latest]) => isDeepStrictEqual(own, latest),
      () => false,
    ));
  return { version, id, later: isCurrent ? [] : later, respelling: await respellingWarning(client, subject, version, schema) };
}

/** The client's URLs have no credentials. A profile has its own URL, and refuses `--url`. */
export function supersededWarning({ client, flags }: SchemaCall, file: string, subject: string, { version, later }: OwnVersion): string[] {
  const urls = httpOf(client).urls.join(',');
  const registry = flags.profile === undefined ? `--url ${shellWord(urls)}` : `--profile ${shellWord(flags.profile)}`;
  const mistake = later.length === 1 ? 'that version was a mistake, soft-delete it' : 'the later versions were mistakes, soft-delete them';
  return [
    `Warning: ${file} is version ${version} of subject ${subject}, but version ${later.at(-1)} stays the latest at ${urls}. If ${mistake}:`,
    ...later.toReversed().map((number) => `  ${ownCommand()} schema delete ${shellWord(subject)} --version ${number} ${registry}`),
  ];
}
