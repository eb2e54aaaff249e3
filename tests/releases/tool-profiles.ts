/** The profiles that the tools of a release create. */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** A profile must escape the backslash and the tab, and keep the other characters. */
export const PROFILE_PASSWORD = ' größe\\n=#:\t!';

export async function runWithProfiles(tool: string, directory: string, args: string[], variables: object = {}): Promise<string> {
  const env = { ...process.env, XDG_CONFIG_HOME: join(directory, 'config'), ...variables };
  return (await promisify(execFile)(process.execPath, [tool, ...args], { env })).stdout;
}

export const listProfiles = async (tool: string, directory: string) =>
  JSON.parse(await runWithProfiles(tool, directory, ['profile', 'list', '--json']));

/** The ports of a later test are not known yet, so `secure` takes its addresses from variables. Nothing connects with `tunnel`. */
export async function createProfiles(tool: string, directory: string): Promise<void> {
  const file = join(directory, 'client.properties');
  const settings = [
    'config.providers=env',
    'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'bootstrap.servers=${env:SERVERS}',
    'schema.registry.url=${env:REGISTRY}',
    `basic.auth.user.info=ann:${PROFILE_PASSWORD.replace('\\', '\\\\')}`,
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=PLAIN',
    'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="${env:PASSWORD}";',
  ];
  writeFileSync(file, settings.join('\n'));
  const variables = { SERVERS: '127.0.0.1:1', REGISTRY: 'http://127.0.0.1:2', PASSWORD: 'unused' };
  await runWithProfiles(tool, directory, ['profile', 'create', 'secure', '--command-config', file], variables);
  rmSync(file);
  const addresses = '--bootstrap-server 127.0.0.1:1,127.0.0.1:2 --schema-registry http://127.0.0.1:3 --map-address 127.0.0.1:1=127.0.0.1:4';
  await runWithProfiles(tool, directory, ['profile', 'create', 'tunnel', ...addresses.split(' ')]);
}
