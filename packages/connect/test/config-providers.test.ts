import { memoryFiles } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { ConfigProviders } from '../src/options/config-providers.js';
import { readWorkerSettings } from '../src/settings/worker-settings.js';

const CLASSES = 'org.apache.kafka.common.config.provider.';
const worker = {
  'config.providers': 'file, dir,env',
  'config.providers.file.class': `${CLASSES}FileConfigProvider`,
  'config.providers.dir.class': `${CLASSES}DirectoryConfigProvider`,
  'config.providers.env.class': `${CLASSES}EnvVarConfigProvider`,
};
const environment = { USER: 'connect', PASSWORD: 'a$&b' };

function providers(more: Record<string, string> = {}): ConfigProviders {
  const files = memoryFiles();
  for (const directory of ['/etc', '/run', '/run/secrets']) files.makeDirectory(directory);
  files.replace('/etc/db.properties', Buffer.from('password=se\\u0063ret\nmy\\:key=x\n'));
  files.replace('/run/secrets/token', Buffer.from('line one\nline two\n'));
  return new ConfigProviders({ ...worker, ...more }, files, environment);
}
const resolved = (value: string, more?: Record<string, string>) => providers(more).resolve({ value })['value'];

test.each([
  ['${file:/etc/db.properties:password}', 'secret'],
  ['${file:/etc/db.properties:my:key}', 'x'],
  ['${dir:/run/secrets:token}', 'line one\nline two\n'],
  ['${env:USER}:${env:PASSWORD}@db', 'connect:a$&b@db'],
  // As in Kafka, everything else stays: it may be meant for the connector.
  [
    '${env:MISSING} ${file:/etc/db.properties:missing} ${other:a} ${topic} $',
    '${env:MISSING} ${file:/etc/db.properties:missing} ${other:a} ${topic} $',
  ],
  ['${env:constructor} ${file:/etc/db.properties:constructor}', '${env:constructor} ${file:/etc/db.properties:constructor}'],
  ['${dir:/run/secrets:../../etc/db.properties}', '${dir:/run/secrets:../../etc/db.properties}'],
])('%s becomes %j', (value, expected) => {
  expect(resolved(value)).toBe(expected);
});

test('a missing file is named', () => {
  expect(() => resolved('${file:/etc/none:a}')).toThrow('config provider file: cannot read /etc/none: ');
  expect(() => resolved('${dir:/run/secrets:none}')).toThrow('config provider dir: cannot read /run/secrets/none: ');
});

test('only allowed values can be read', () => {
  const paths = { 'config.providers.file.param.allowed.paths': '/opt, /etc/' };
  expect(resolved('${file:/etc/db.properties:password}', paths)).toBe('secret');
  for (const path of ['/etcetera', '/etc/../run/secrets/token', '/etc/..\\run\\secrets\\token', '/run/secrets/token'])
    expect(() => resolved(`\${file:${path}:a}`, paths)).toThrow(`${path} is outside of allowed.paths`);
  const pattern = { 'config.providers.env.param.allowlist.pattern': 'US' };
  expect(resolved('${env:USER}', pattern)).toBe('${env:USER}');
  expect(resolved('${env:USER}', { 'config.providers.env.param.allowlist.pattern': 'US.*' })).toBe('connect');
});

test('a provider that does not exist is refused', () => {
  expect(() => providers({ 'config.providers': 'vault', 'config.providers.vault.class': 'com.example.Vault' })).toThrow(
    'config.providers.vault.class=com.example.Vault: expected FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider',
  );
});

test('the settings of the worker itself can come from a provider', () => {
  const text = Object.entries({ ...worker, 'bootstrap.servers': '${env:BROKERS}', 'group.id': '${env:USER}' })
    .map(([name, value]) => `${name}=${value}`)
    .join('\n');
  const { settings } = readWorkerSettings(
    text,
    'worker.properties',
    {},
    { files: memoryFiles(), environment: { ...environment, BROKERS: 'a:1,b:2' } },
  );
  expect(settings.list('bootstrap.servers')).toEqual(['a:1', 'b:2']);
  expect(settings.string('group.id')).toBe('connect');
});
