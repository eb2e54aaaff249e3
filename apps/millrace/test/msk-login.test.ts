import { adminTable } from '@millrace/config';
import { expect, test } from 'vitest';
import { clientSettings } from '../src/cli/client-settings.js';
import { mskLogin } from '../src/cli/msk-login.js';

const PROVISIONED = 'b-1.shop.abc123.c2.kafka.eu-west-1.amazonaws.com:9098';
/** Its token says how it was called. Nothing here connects. */
const signer = Object.fromEntries(
  ['', 'FromProfile', 'FromRole'].map((source) => [
    `generateAuthToken${source}`,
    (options) => Promise.resolve({ token: [source, options] }),
  ]),
);

async function tokenOf(options: string, servers = PROVISIONED, environment = {}, load = () => Promise.resolve(signer)) {
  const settings = clientSettings(adminTable, {
    'bootstrap.servers': servers,
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'AWS_MSK_IAM',
    'sasl.jaas.config': `software.amazon.msk.auth.iam.IAMLoginModule required ${options};`,
  });
  return (await mskLogin(settings, environment, load).oauthBearerProvider()).value;
}

test.each([
  ['', '', {}],
  ['awsProfileName="shop"', 'FromProfile', { awsProfileName: 'shop' }],
  ['awsRoleArn="arn:r" awsRoleSessionName="s" awsStsRegion="eu-west-1"', 'FromRole', { awsRoleArn: 'arn:r', awsRoleSessionName: 's' }],
])('chooses the credentials by the options %j', async (options, source, passed) => {
  expect(await tokenOf(options)).toEqual([source, { region: 'eu-west-1', ...passed }]);
});

test.each([
  ['boot-abc.c1.kafka-serverless.us-gov-east-1.amazonaws.com:9098', 'us-gov-east-1'],
  ['kafka.example:9098', 'ap-south-1'],
])('finds the region of %s', async (servers, region) => {
  expect(await tokenOf('', servers, { AWS_REGION: 'ap-south-1' })).toEqual(['', { region }]);
});

test('says what is wrong or missing', async () => {
  await expect(tokenOf('awsProfilName="shop"')).rejects.toThrow('sasl.jaas.config: awsProfilName is not supported');
  await expect(tokenOf('awsStsRegion="us-west-2"')).rejects.toThrow('awsStsRegion can only be "eu-west-1"');
  await expect(tokenOf('awsProfileName="a" awsRoleArn="b"')).rejects.toThrow('either awsProfileName or a role');
  await expect(tokenOf('', 'kafka.example:9098')).rejects.toThrow('Set the variable AWS_REGION');
  await expect(tokenOf('', PROVISIONED, {}, () => Promise.reject(new Error('not found')))).rejects.toThrow('npm install aws-msk-iam');
});
