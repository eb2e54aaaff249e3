/** The HTTP settings after `elastic.https.`, and the other names that Confluent's connector has for some of them. */
import { ConfigError, type Config } from '@millrace/connect';
import type { HttpOptions, Platform } from '@millrace/platform';

interface Context {
  readonly config: Config;
  readonly platform: Pick<Platform, 'clock' | 'files'>;
  readonly options: { readonly 'connection.url': readonly string[]; readonly 'read.timeout.ms': number };
}

const PREFIX = 'elastic.https.';
const aliases = {
  'proxy.host': `${PREFIX}proxy.host`,
  'proxy.port': `${PREFIX}proxy.port`,
  'read.timeout.ms': `${PREFIX}http.read.timeout.ms`,
};

/** The config with the common name of each alias. @throws ConfigError if the two names have different values */
export function withCommonNames(config: Config): Config {
  const common: Record<string, string> = { ...config };
  for (const [alias, name] of Object.entries(aliases)) {
    const value = config[alias]?.trim() ?? '';
    // `proxy.port` alone has no effect, because Confluent's connector gives it a default.
    const isIdle = alias === 'proxy.port' && !config['proxy.host']?.trim();
    if (value === '' || isIdle) continue;
    if ((config[name]?.trim() || value) !== value)
      throw new ConfigError(`${alias} is another name of ${name}, but their values differ. Remove one`);
    common[name] = value;
  }
  return common;
}

/** @throws ConfigError */
export async function httpOptionsOf({ config, options, platform }: Context): Promise<HttpOptions & { readonly readTimeoutMs: number }> {
  const { readPrefixedHttpSettings } = await import('@millrace/key-stores/http-settings');
  const common = withCommonNames(config);
  const isSecure = options['connection.url'].some((url) => url.startsWith('https:'));
  const setting = (name: string): string | undefined => {
    if (name.startsWith(`${PREFIX}ssl.`) && !isSecure) return undefined;
    // The table of options has read the alias, and has the default.
    if (name === aliases['read.timeout.ms']) return config[name];
    return common[name];
  };
  try {
    return { readTimeoutMs: options['read.timeout.ms'], ...readPrefixedHttpSettings(PREFIX, setting, platform) };
  } catch (error) {
    throw new ConfigError((error as Error).message, { cause: error });
  }
}
