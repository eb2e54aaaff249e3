/**
 * The login to Amazon MSK with IAM, from the properties that AWS documents for Java. MSK takes IAM by OAUTHBEARER on the same port, so
 * both forms of them become that. AWS's signer makes the tokens. Users install it themselves, because it brings much of AWS's SDK.
 */
import { parseJaasConfig } from '@millrace/config';
import type { ClientSettings } from '@millrace/config';
import type { ClientOptions } from '@millrace/network-client';
import { ToolError } from './tool.js';

const SIGNER_PACKAGE = 'aws-msk-iam-sasl-signer-js';
const HANDLER = 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler';
const JAAS = 'sasl.jaas.config';
const regionInHost = /\.kafka(?:-serverless)?\.([a-z\d-]+)\.(?:amazonaws\.com|api\.aws)/;

type Signer = Record<
  'generateAuthToken' | 'generateAuthTokenFromProfile' | 'generateAuthTokenFromRole',
  (options: object) => Promise<{ readonly token: string }>
>;

/** Returns undefined if the settings name another login, or none. @throws ToolError */
export function mskLogin(
  settings: ClientSettings,
  environment: Readonly<Record<string, string | undefined>>,
  load: (name: string) => Promise<Signer> = (name) => import(name),
): ClientOptions['sasl'] {
  const mechanism = settings.string('sasl.mechanism');
  const hasHandler = ['login', 'client'].some((kind) => settings.text(`sasl.${kind}.callback.handler.class`)?.trim() === HANDLER);
  if (mechanism !== 'AWS_MSK_IAM' && !(mechanism === 'OAUTHBEARER' && hasHandler)) return undefined;
  if (!settings.string('security.protocol').toUpperCase().startsWith('SASL_')) return undefined;
  const servers = settings.list('bootstrap.servers').join(',');
  const region = regionInHost.exec(servers)?.[1] ?? (environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION']);
  if (!region) throw new ToolError(`IAM authentication needs a region, and ${servers} names none. Set the variable AWS_REGION.`);
  const identity = identityOf(settings, region);
  const source = 'awsRoleArn' in identity ? 'FromRole' : 'awsProfileName' in identity ? 'FromProfile' : '';
  return {
    mechanism: 'OAUTHBEARER',
    async oauthBearerProvider() {
      const signer = await load(SIGNER_PACKAGE).catch((error: Error) => {
        throw new ToolError(
          `IAM authentication needs a package of AWS. Run \`npm install ${SIGNER_PACKAGE}\` where millrace is installed. (${error.message})`,
        );
      });
      const { token } = await signer[`generateAuthToken${source}`]({ region, ...identity }).catch((error: Error) => {
        throw new ToolError(`IAM authentication got no credentials of AWS: ${error.message}`);
      });
      return { value: token };
    },
  };
}

/** The options of the login module. Ignoring one could log in as somebody else, so those that the signer lacks are refused. */
function identityOf(settings: ClientSettings, region: string): Record<string, string> {
  const identity: Record<string, string> = {};
  const alwaysSo = new Map([
    ['awsStsRegion', region],
    ['awsAddDefaultProviders', 'false'],
    ['awsDebugCreds', 'false'],
  ]);
  for (const [name, value] of moduleOptions(settings)) {
    if (['awsProfileName', 'awsRoleArn', 'awsRoleSessionName'].includes(name)) identity[name] = value;
    else if (alwaysSo.get(name) !== value) {
      const problem = alwaysSo.has(name) ? `can only be "${alwaysSo.get(name)}"` : 'is not supported';
      throw new ToolError(
        `${JAAS}: ${name} ${problem}. Remove it, or put the credentials into an AWS profile and name that with awsProfileName.`,
      );
    }
  }
  if ('awsProfileName' in identity && Object.keys(identity).length > 1)
    throw new ToolError(`${JAAS}: expected either awsProfileName or a role. A profile can have role_arn and role_session_name.`);
  return identity;
}

function moduleOptions(settings: ClientSettings): ReadonlyMap<string, string> {
  const text = settings.stringOrNull(JAAS);
  try {
    return text === null ? new Map() : parseJaasConfig(text).options;
  } catch (error) {
    throw new ToolError(`${JAAS}: ${(error as Error).message}`);
  }
}
