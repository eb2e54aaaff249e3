import { startBroker } from '@millrace/broker';
import { expect, onTestFinished, test } from 'vitest';
import { propertiesFile } from '../src/cli/command.js';
import { configsTool } from '../src/tools/configs/configs.js';
import { fakeIo } from './fake-io.js';

test('a file for --command-config takes secrets from its config providers', () => {
  const provider = 'config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n';
  const files = { client: `${provider}ssl.key.password=\${env:KEY}` };
  expect(propertiesFile(fakeIo({ files, environment: { KEY: 'tuna' } }), 'client')).toMatchObject({ 'ssl.key.password': 'tuna' });
  expect(() => propertiesFile(fakeIo({ files }), 'client')).toThrow('client: ${env:KEY} has no value');
});

test('an error of kafka-configs repeats the arguments without passwords', async () => {
  const broker = await startBroker({ logLevel: 'silent' });
  onTestFinished(() => broker.stop());
  const args = `--bootstrap-server ${broker.bootstrapServers} --alter --user alice --add-config SCRAM-SHA-256=[iterations=20000,password=tuna]`;
  await expect(configsTool.run(args.split(' '), fakeIo())).rejects.toThrow("--user alice --add-config [hidden]': ");
});
