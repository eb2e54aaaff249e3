/**
 * Runs the samples of the guides for cloud providers against servers on loopback, each with the profile of its service. AWS's signer gets made-up credentials directly or from a
 * profile, so that its default chain, which can ask a metadata service, never runs.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { bundleProgram, type Program } from '../processes/program.js';
import { Certificates, hasOpenssl } from './certificates.js';
import { isSignedForMsk, startCloudFront, type CloudFront } from './cloud-front.js';
import { blockWith, edited } from './samples/page-samples.js';
import { profiles as services } from './service-profiles.js';

const CONNECTION_STRING = 'Endpoint=sb://shop.example/;SharedAccessKeyName=send;SharedAccessKey=made+up/=';
const SIGNER = `import { generateAuthTokenFromCredentialsProvider as sign } from 'aws-msk-iam-sasl-signer-js';
  const awsCredentialsProvider = async () => ({ accessKeyId: 'made', secretAccessKey: 'made-up', sessionToken: 'a+b/c=' });
  const generateAuthToken = (options) => sign({ ...options, awsCredentialsProvider });`;

const tokenFor = (scope: string): string => Buffer.from(scope).toString('base64url');
const is = (expected: string) => (message: string) => message === expected;
const bearer = (scope: string, ...extensions: string[]) =>
  is(['n,,', `auth=Bearer ${tokenFor(scope)}`, ...extensions, '', ''].join('\u0001'));
const iam = (message: string): boolean => isSignedForMsk(message, 'eu-west-1', 'made-up');
const sample = (guide: string, has: string): string => blockWith(`docs/guides/${guide}.md`, has).code;

describe.skipIf(!hasOpenssl)('guides for cloud providers', () => {
  let certificates: Certificates;
  let authority: string;
  let front: CloudFront;
  let millrace: Program;
  let files = 0;
  const issuer = createServer((request, response) => {
    const isKnown = request.headers.authorization === `Basic ${btoa('shop:made-up')}`;
    void text(request).then((body) =>
      response.end(JSON.stringify(isKnown ? { access_token: tokenFor(new URLSearchParams(body).get('scope')) } : {})),
    );
  });

  function file(extension: string, content: string): string {
    const path = join(dirname(millrace.path), `sample-${files++}.${extension}`);
    writeFileSync(path, content);
    return path;
  }

  beforeAll(async () => {
    millrace = bundleProgram('millrace');
    certificates = new Certificates();
    const root = certificates.make('authority');
    authority = root.certificate;
    front = await startCloudFront(certificates.make('front', { issuer: root, names: ['DNS:localhost'] }));
    await once(issuer.listen(0, '127.0.0.1'), 'listening');
    const profiles = ['made-up', 'wrong'].map((name) => `[${name}]\naws_access_key_id=made\naws_secret_access_key=${name}\n`);
    const variables = {
      BROKERS: front.address,
      TOKEN_URL: `http://127.0.0.1:${issuer.address().port}/token`,
      CLIENT_ID: 'shop',
      CLIENT_SECRET: 'made-up',
      API_KEY: 'KEY',
      API_SECRET: 'made+up/',
      CONNECTION_STRING,
      AWS_REGION: 'eu-west-1',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_SHARED_CREDENTIALS_FILE: file('ini', profiles.join('')),
      NODE_EXTRA_CA_CERTS: authority,
    };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  });
  beforeEach(() => front.imitate({}));
  afterAll(async () => {
    vi.unstubAllEnvs();
    issuer.close();
    await front.stop();
    certificates.remove();
    millrace.remove();
  });

  function load(code: string) {
    const trusting = code.replace("'SASL_SSL',", `$& ssl: { truststoreLocation: ${JSON.stringify(authority)} },`);
    return import(/* @vite-ignore */ file('ts', trusting.replace(/^import .* from 'aws-msk.*/m, SIGNER)));
  }

  function tool(properties: string, ...args: string[]) {
    const path = file(
      'properties',
      properties.replaceAll(/<(\w+)>/g, (_, name) => process.env[name]),
    );
    return promisify(execFile)(process.execPath, [millrace.path, ...args, '--command-config', path]);
  }

  const mskProperties = (profile = 'made-up'): string =>
    `bootstrap.servers=<BROKERS>\n${edited(sample('amazon-msk', 'AWS_MSK_IAM'), { 'required;': `required awsProfileName="${profile}";` })}`;

  test.each([
    ['amazon-msk', 'OAUTHBEARER', iam],
    ['confluent-cloud', 'PLAIN', is('\0KEY\0made+up/')],
    ['confluent-cloud', 'OAUTHBEARER', bearer('kafka', 'logicalCluster=lkc-123', 'identityPoolId=pool-abc')],
    ['azure-event-hubs', 'PLAIN', is(`\0$ConnectionString\0${CONNECTION_STRING}`)],
    ['azure-event-hubs', 'OAUTHBEARER', bearer('https://shop.servicebus.windows.net/.default')],
  ])('%s with %s: the program writes a record, and a tool reads it', async (guide, mechanism, accepts) => {
    front.accepts = accepts;
    front.imitate(services[guide]);
    const topic = `${guide}-${mechanism}`;
    await load(edited(sample(guide, `mechanism: '${mechanism}'`), { orders: topic }));
    const properties = accepts === iam ? mskProperties() : sample(guide, `mechanism=${mechanism}`);
    front.imitate(services[guide]);
    const { stdout } = await tool(properties, 'console-consumer', '--topic', topic, '--from-beginning', '--max-messages', '1');
    expect(stdout).toBe('one lamp\n');
  });

  test('the console logs in with the properties for IAM by OAUTHBEARER', async () => {
    front.accepts = iam;
    const properties = edited(mskProperties(), {
      AWS_MSK_IAM: 'OAUTHBEARER',
      'software.amazon.msk.auth.iam.IAMLoginModule': 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
      'sasl.client.': 'sasl.login.',
      IAMClientCallbackHandler: 'IAMOAuthBearerLoginCallbackHandler',
    });
    await tool(properties, 'topics', '--create', '--topic', 'shown');
    const running = tool(properties, 'console', '--port', '0');
    onTestFinished(async () => void (running.child.kill('SIGINT'), await running));
    const [url] = /http:\/\/[\w.]+:\d+/.exec(String(await once(running.child.stdout, 'data')));
    expect(await (await fetch(`${url}/api/topics`)).text()).toContain('"shown"');
  });

  test.each([
    ['wrong', 'Access denied'],
    ['absent', 'got no credentials of AWS'],
  ])('a tool ends with the reason if the profile is %s', async (profile, reason) => {
    front.accepts = iam;
    await expect(tool(mskProperties(profile), 'topics', '--list')).rejects.toThrow(reason);
  });

  test("a client names the mistake of a provider that returns the signer's result as it is", async () => {
    const sasl = { mechanism: 'OAUTHBEARER', oauthBearerProvider: () => Promise.resolve({ token: 'secret' }) };
    const ssl = { truststoreLocation: authority };
    await using producer = new Kafka({
      bootstrapServers: front.address,
      securityProtocol: 'SASL_SSL',
      ssl,
      sasl,
      logLevel: 'silent',
    }).producer();
    await expect(producer.send({ topic: 'orders', value: '' })).rejects.toThrow('sasl.oauthBearerProvider: expected { value: token }');
  });

  test('the function for Lambda writes each record once, also after its connections were silently dropped', async () => {
    front.accepts = iam;
    const { handler, producer } = await load(`${sample('aws-lambda', 'new Kafka')}export { producer };`);
    onTestFinished(() => producer.close());
    const context = { getRemainingTimeInMillis: () => 120_000 };
    expect(await handler({}, context)).toEqual({ partition: 0, offset: 0 });
    front.forgetConnections();
    expect(await handler({}, context)).toEqual({ partition: 0, offset: 1 });
  });

  test('the function for Lambda decodes an event', async () => {
    const log = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => log.mockRestore());
    const { handler } = await load(sample('aws-lambda', 'event.records'));
    await handler({ records: { 'orders-0': [{ offset: 7, value: btoa('lamp') }], 'orders-1': [{ offset: 2 }] } });
    expect(log.mock.calls.flat()).toEqual([7, 'lamp', 2, null]);
  });
});
