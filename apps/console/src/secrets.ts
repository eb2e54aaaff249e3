/**
 * Hides the secrets of Connect and of the schema registry. Their topics can have any name, and mirrors and restored
 * backups have copies of them, so records are recognized by their keys.
 */
import { HIDDEN } from './api.js';
import type { ShownRecord } from './record-content.js';

/** Shorter texts occur in a trace by accident. */
const MIN_SECRET_CHARS = 4;
const secretName =
  /pass(?:word|phrase|wd|$)|pwd|secret|token|credential|private|jaas|(?:api|account|license)[._-]?key|keystore\.key|access\.key$|authorization$|user\.info|headers\.additional/i;
/**
 * The login of a URL, and its parameters, which often have a password or the key of an API. Generated passwords are often pasted with
 * their slashes, and `user:123/` cannot be told from `host:123/`, so both count as a login if an @ follows.
 */
const urlSecrets = /(?<=:\/\/)(?:[^/:?;]*:[^/?;]*\/[^\s?;]*|[^/]*)(?=@)|(?<=[?;])[^]+/g;
/** In connection strings that are not URLs: `host=db password=…`, and `jdbc:oracle:thin:user/password@db`. */
const innerSecrets =
  /(?<=(?:pass(?:word|phrase|wd)|pwd|secret|token|(?:api|account|access|private)[._-]?key)"? ?[=:])[^]+|(?<=jdbc:oracle:\w{3,4}:)[^@]+(?=@)/gi;

/** The patterns for the value keep records of applications visible that happen to have such a key. */
const secretRecords: readonly { readonly key: RegExp; readonly value: RegExp }[] = [
  // The settings of connectors and tasks, and the key that signs requests between workers.
  { key: /^(?:connector|task)-/, value: /^\s*\{\s*"properties"\s*:/ },
  { key: /^session-key$/, value: /"algorithm"\s*:/ },
  // The trace of a failure and the note of a connector can quote the settings.
  { key: /^status-(?:connector|task)-/, value: /"trace"\s*:\s*"/ },
  { key: /^\["millrace\.notes\//, value: /"reason"\s*:/ },
  // Exporters with their logins, and encryption keys.
  { key: /^millrace:\{"keytype":/, value: /^/ },
  // Sensitive metadata, and the parameters of rules.
  { key: /^\{.*"keytype":"(?:SCHEMA|CONFIG)"/, value: /"sensitive":\[\s*"|"params":\{\s*"/ },
];
/** Topics of Confluent's products. All their records are secret. */
const secretTopics = /(?:_dek_registry_keys|_schema_encoders|_exporter_configs|_confluent-secrets|_confluent-command)$/;

const utf8 = new TextDecoder();
const replacement = new TextEncoder().encode(`${HIDDEN} This value can contain secrets. It needs the role editor.`);

/** The value of a setting of a connector. @param passwords the settings that its plugin declares as passwords */
export function settingWithoutSecrets(name: string, value: string | null, passwords: readonly string[]): string | null {
  // A variable of a config provider only says where the secret is.
  if (value === null || /^(?:\$\{\w+:[^}]*\})?$/.test(value)) return value;
  return secretName.test(name) || passwords.includes(name) ? HIDDEN : urlWithoutSecrets(value);
}

/** Splits an HTTP URL before its query, and between its parameters. Null for other values, and if a login could contain the `?`. */
export function urlParts(value: string): { readonly base: string; readonly parameters: string[] } | null {
  const [, base, query] = /^(https?:\/\/[^\s?;]+)\?([^\s@;]+)$/.exec(value) ?? [];
  return base === undefined ? null : { base, parameters: query!.split('&') };
}

/** Any parameter can be a secret. Their names stay, so that one of them can be changed alone. */
export function parameterWithoutValue(parameter: string): string {
  // The padding of base64 is not the end of a name.
  return `${/^[\w.[\]-]+=(?=[^=])/.exec(parameter)?.[0] ?? ''}${HIDDEN}`;
}

function urlWithoutSecrets(value: string): string {
  const url = urlParts(value);
  return url === null
    ? textWithoutSecrets(value)
    : `${textWithoutSecrets(url.base)}?${url.parameters.map(parameterWithoutValue).join('&')}`;
}

/** Drivers quote their URL in errors, and connectors their settings. The worker may be Apache's, which hides neither. */
export function traceWithoutSecrets(
  trace: string,
  config: Readonly<Record<string, string | null>>,
  passwords: readonly string[] = [],
): string {
  let shown = trace;
  for (const [name, value] of Object.entries(config)) {
    if (value === null) continue;
    const isSecret = secretName.test(name) || passwords.includes(name);
    // Of a value from a config provider, only the place in the usual errors is known.
    if (isSecret || value.includes('${')) {
      const setting = name.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
      shown = shown.replaceAll(new RegExp(`(?<=${setting} ?=).+|(?<=Invalid value ).+(?= for configuration ${setting})`, 'g'), HIDDEN);
    }
    const ofUrl = /:\/\/[^/:]*:([^/]*)@/.exec(value)?.slice(1) ?? [];
    for (const part of [...(isSecret ? [value, ...value.split(/[,:\s]+/)] : []), ...ofUrl])
      if (part.length >= MIN_SECRET_CHARS) shown = shown.replaceAll(part, HIDDEN);
  }
  return shown.split('\n').map(textWithoutSecrets).join('\n');
}

function textWithoutSecrets(text: string): string {
  return (text.includes('://') ? text.replaceAll(urlSecrets, HIDDEN) : text).replaceAll(innerSecrets, HIDDEN);
}

/** Call it before a filter sees the record. Otherwise searches reveal a secret letter by letter. */
export function recordWithoutSecrets(record: ShownRecord): ShownRecord {
  if (record.value === null || !hasSecrets(record)) return record;
  const { topic, partition, offset, timestamp, key, headers } = record;
  return { topic, partition, offset, timestamp, key, headers, value: replacement };
}

function hasSecrets(record: ShownRecord): boolean {
  if (secretTopics.test(record.topic)) return true;
  const keyText = utf8.decode(record.key ?? undefined);
  return secretRecords.some(({ key, value }) => key.test(keyText) && value.test(utf8.decode(record.value ?? undefined)));
}
