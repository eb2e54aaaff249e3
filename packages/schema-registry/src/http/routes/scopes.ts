/** For `millrace schema export`. Confluent's API lists no subject without versions, and does not show whether a level is inherited. */
import { GLOBAL_SCOPE } from '../../core/mode.js';
import { contextPrefix, GLOBAL_CONTEXT } from '../../core/qualified-subject.js';
import { configOf } from '../../core/registry.js';
import type { Route } from '../route.js';

const allContexts = contextPrefix(GLOBAL_CONTEXT);

export const scopeRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/millrace/scopes',
    summary: 'List the configs and modes of all subjects and contexts, and the highest ID of each context (only in Millrace)',
    access: 'read',
    handle: (call) => {
      const { state } = call.registry;
      const maxIds = new Map([...state.contextIndexes].map(({ name, maxId }) => [contextPrefix(name), maxId]));
      const scopes = new Set([allContexts, ...maxIds.keys(), ...state.configs.keys(), ...state.modes.keys()]);
      return [...scopes]
        .filter((scope) => scope === GLOBAL_SCOPE || call.mayRead(scope))
        .map((scope) => ({
          scope,
          // The widest scope also has the level of the server's settings.
          config: scope === allContexts ? configOf(call.registry, scope) : state.configs.get(scope),
          mode: state.modes.get(scope),
          maxId: call.mayRead(scope) ? maxIds.get(scope) : undefined,
        }));
    },
  },
];
