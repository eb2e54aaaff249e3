import { expect, test } from 'vitest';
import { ConfigState, connectorRecord } from '../src/herder/config-state.js';
import { statusRecord, StatusState } from '../src/herder/status-state.js';
import { connectorRoutes } from '../src/http/connector-routes.js';
import { Plugins } from '../src/plugins.js';

function get(path, params, query) {
  const herder = { configs: new ConfigState(), statuses: new StatusState() };
  herder.configs.replay(connectorRecord('waiting', { name: 'waiting' }), 0);
  herder.configs.replay(connectorRecord('running', { name: 'running' }), 1);
  const status = { state: 'RUNNING', workerId: 'a:1', trace: null, generation: 1 } as const;
  herder.statuses.replay(statusRecord({ connector: 'running', task: null }, status));
  const route = connectorRoutes.find((one) => one.method === 'GET' && one.path === path);
  return route.handle({ params, query, body: null }, { herder, plugins: new Plugins([]) }).body;
}

test.each([
  ['status', ['running']],
  [['info', 'status'], ['running']],
  ['info', ['running', 'waiting']],
])('a connector without a status does not fail the list with expand=%j', (expand, names) => {
  expect(Object.keys(get('/connectors', {}, { expand })).toSorted()).toEqual(names);
});

test('a connector without a status is among the names, and its status is not found', () => {
  expect(get('/connectors', {}, {}).toSorted()).toEqual(['running', 'waiting']);
  expect(() => get('/connectors/:name/status', { name: 'waiting' }, {})).toThrow('No status found for connector waiting');
});
