import { loadBrokerConfig } from '@millrace/config';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { AuditFile } from '../../src/events/audit-file.js';
import { embeddedDefaults } from '../../src/start-broker.js';

const properties = { ...embeddedDefaults({}), 'millrace.audit.log.max.bytes': '1024', 'millrace.audit.log.max.files': '3' };
const { config } = loadBrokerConfig({ properties });

test('continues its file after a restart, and keeps the newest files', () => {
  const platform = { ...nodePlatform(), files: memoryFiles() };
  for (let index = 0; index < 7; index++) {
    const audit = new AuditFile(platform, config, '/audit/log');
    audit.logger.info('change', { index, text: 'x'.repeat(400) });
    audit.close();
  }
  const indexesIn = (name: string) =>
    Buffer.from(platform.files.readAll(`/audit/${name}`))
      .toString()
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).index);
  expect(Object.fromEntries(platform.files.list('/audit').map((name) => [name, indexesIn(name)]))).toEqual({
    log: [6],
    'log.1': [4, 5],
    'log.2': [2, 3],
  });
});

test('names the setting if the file cannot be opened', () => {
  const platform = { ...nodePlatform(), files: memoryFiles() };
  platform.files.makeDirectory('/audit');
  expect(() => new AuditFile(platform, config, '/audit')).toThrow(/^millrace\.audit\.log\.file: .*\/audit/);
});

test('continues in the file that another program has put in its place', () => {
  const files = memoryFiles();
  const audit = new AuditFile({ ...nodePlatform(), files }, config, '/audit/log');
  audit.logger.info('first');
  files.rename('/audit/log', '/audit/old');
  files.open('/audit/log', 'create').close();
  audit.logger.info('second');
  audit.close();
  const eventIn = (path: string) => JSON.parse(Buffer.from(files.readAll(path)).toString()).event;
  expect([eventIn('/audit/old'), eventIn('/audit/log')]).toEqual(['first', 'second']);
});

test('refuses a device, to which no line could be written', () => {
  expect(() => new AuditFile({ ...nodePlatform(), files: memoryFiles() }, config, '/dev/stdout')).toThrow('expected a regular file');
});
