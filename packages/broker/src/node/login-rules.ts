/** Who can log in on a listener. Dynamic settings apply to the next login, and sessions that have begun go on. */
import { isDeepStrictEqual } from 'node:util';
import { type BrokerConfig, interNodeLogin, listenerSasl, type ListenerSasl, type TokenRules } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import type { LoginRules } from '../network/sasl-gate.js';
import type { TokenValidator } from '@millrace/network-client/token-validator';
import { StartError } from '../start-error.js';

/**
 * Returns a function that returns the current rules. It keeps the earlier ones if dynamic settings cannot be used.
 * @param fixed the settings with which the listener is opened
 * @throws StartError if the keys for tokens cannot be read
 */
export async function loginRules(
  platform: Platform,
  listenerName: string,
  fixed: BrokerConfig,
  current: () => BrokerConfig,
): Promise<() => LoginRules> {
  const first = listenerSasl(fixed, listenerName)!;
  let rules: LoginRules = {
    ...first,
    validateToken: first.tokens === null ? null : await validatorOf(platform, listenerName, first.tokens),
  };
  let known = fixed;
  const validatorFor = (tokens: TokenRules | null): TokenValidator | null => {
    if (tokens === null) return null;
    if (isDeepStrictEqual(tokens, rules.tokens)) return rules.validateToken;
    let validator: Promise<TokenValidator> | undefined;
    return async (token) => (await (validator ??= validatorOf(platform, listenerName, tokens)))(token);
  };
  return () => {
    if (current() === known) return rules;
    known = current();
    try {
      const next = listenerSasl(known, listenerName)!;
      checkOwnLogin(fixed, listenerName, first, next);
      rules = { ...next, validateToken: validatorFor(next.tokens) };
    } catch (error) {
      platform.logger.warn(`keeping the earlier SASL settings: ${(error as Error).message}`, { listener: listenerName });
    }
    return rules;
  };
}

/** Nodes that cannot log in to each other could not even receive the correction of the setting. */
function checkOwnLogin(fixed: BrokerConfig, listenerName: string, first: ListenerSasl, next: ListenerSasl): void {
  const isBetweenNodes =
    listenerName === fixed.controllerListenerNames[0] || (fixed.isBroker && listenerName === fixed.interBrokerListenerName);
  const login = isBetweenNodes ? interNodeLogin(fixed, listenerName) : null;
  if (login === null) return;
  if (!next.mechanisms.includes(login.mechanism)) throw new Error(`nodes authenticate with ${login.mechanism}, which would not be enabled`);
  if (login.mechanism === 'PLAIN' && next.passwords.get(login.username) !== first.passwords.get(login.username))
    throw new Error(`nodes authenticate as ${login.username}, whose password would change. Change it in server.properties`);
}

async function validatorOf(platform: Platform, listenerName: string, rules: TokenRules): Promise<TokenValidator> {
  if (rules.kind === 'unsecured') {
    const advice = 'Set sasl.oauthbearer.jwks.endpoint.url, except for tests';
    platform.logger.warn(`listener ${listenerName} accepts tokens without a signature, so clients can authenticate as any user. ${advice}`);
  }
  // Loaded only if it is needed.
  const { tokenValidator } = await import('@millrace/network-client/token-validator');
  try {
    return tokenValidator(platform, rules);
  } catch (error) {
    throw new StartError(`sasl.oauthbearer.jwks.endpoint.url for listener ${listenerName}: ${(error as Error).message}`, { cause: error });
  }
}
