/** Today's tools list the profiles of an earlier release, and authenticate with them. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { startBroker } from '@millrace/broker';
import { expect, onTestFinished, test } from 'vitest';
import { testDirectory } from '../connect/worker-process.js';
import { archiveNames, readArchive, writeFiles } from './archive.js';
import { currentProgram } from './opened-archive.js';
import { listProfiles, PROFILE_PASSWORD, runWithProfiles } from './tool-profiles.js';

const withPasswords = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret" user_ann="secret";',
};

test.each(archiveNames(/-profiles-/))('%s has the same addresses and credentials', async (archive) => {
  const stored = readArchive(archive);
  const directory = testDirectory();
  writeFiles(directory, stored.files);
  const tool = currentProgram('millrace').path;
  expect(stored.profiles.map(({ name }) => name)).toEqual(['secure', 'tunnel']);
  expect(await listProfiles(tool, directory)).toMatchObject(stored.profiles);

  await using broker = await startBroker({ logLevel: 'silent', properties: withPasswords });
  // The one subject of this registry is the credentials that it was sent.
  const registry = createServer(({ headers }, response) =>
    response.end(JSON.stringify([Buffer.from(headers.authorization.slice('Basic '.length), 'base64').toString()])),
  );
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void registry.close());
  const variables = { SERVERS: broker.bootstrapServers, REGISTRY: `http://127.0.0.1:${registry.address().port}`, PASSWORD: 'secret' };
  const run = (line: string) => runWithProfiles(tool, directory, `${line} --profile secure`.split(' '), variables);
  await run('topics --create --topic orders');
  expect(await run('topics --list')).toBe('orders\n');
  expect(JSON.parse(await run('schema list --json'))).toEqual([`ann:${PROFILE_PASSWORD}`]);
});
