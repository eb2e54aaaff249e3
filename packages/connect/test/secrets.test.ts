import { memoryFiles } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { ConfigProviders } from '../src/options/config-providers.js';
import { checkOption, readOptions } from '../src/options/option.js';

test.each([
  ['jdbc:postgres://ada:hunter2@db/shop', 'jdbc:postgres://[hidden]@db/shop'],
  ['redis://:hun/te?r@2@db', 'redis://[hidden]@db'],
  ['jdbc:mysql://db/shop?password=hunter2', 'jdbc:mysql://db/shop?[hidden]'],
  ['jdbc:sqlserver://db;password=hunter2', 'jdbc:sqlserver://db;[hidden]'],
  ['ada:hunter2@db:5432', 'ada:[hidden]@db:5432'],
  ['jdbc:oracle:thin:ada/hunter2@db', 'jdbc:[hidden]@db'],
  ['host=db password=hunter2', 'host=db password=[hidden]'],
  ['http://db:80/shop', 'http://db:80/shop'],
])('the error about %s quotes %s', (value, quoted) => {
  const { errors } = checkOption('connection.url', { type: 'STRING', doc: '', validate: () => 'wrong' }, value);
  expect(errors).toEqual([`Invalid value ${quoted} for configuration connection.url: wrong`]);
});

const providers = new ConfigProviders(
  { 'config.providers': 'env', 'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider' },
  memoryFiles(),
  { LIST: 'first-item,hunter2', URL: 'redis://:hunter2@db' },
);

test.each([
  [{ headers: '${env:LIST}' }, 'cannot use hunter2', 'cannot use [hidden]'],
  [{ url: '${env:URL}' }, "wrong password 'hunter2'", "wrong password '[hidden]'"],
  [{ 'database.password': 'hunter2' }, 'login ada/hunter2 failed', 'login ada/[hidden] failed'],
  [{ url: 'mysql://db/shop?password=hunter2' }, 'hunter2 is wrong', '[hidden] is wrong'],
  [{ 'client.secret': 'secret', topic: 'orders' }, 'client.secret for orders', 'client.secret for orders'],
])('with %j, the failure "%s" becomes "%s"', (config, message, expected) => {
  const error = providers.hideIn(config, new Error(message));
  expect([error.message, error.stack?.split('\n')[0]]).toEqual([expected, `Error: ${expected}`]);
});

test('a wrong value from a provider is not quoted', () => {
  expect(() => providers.with({ port: '${env:LIST}' }, (config) => readOptions({ port: { type: 'INT', doc: '' } }, config))).toThrow(
    'Invalid value [hidden] for configuration port',
  );
});
