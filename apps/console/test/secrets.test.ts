import { nodeClock, serveHttp } from '@millrace/platform';
import { expect, test } from 'vitest';
import { MetricsWatch } from '../src/metrics-watch.js';
import { traceWithoutSecrets } from '../src/secrets.js';

test.each([
  [{ 'http.headers.additional': 'x-key:first,hunter2' }, 'cannot parse hunter2', 'cannot parse ••••••'],
  [{ 'http.headers.additional': '${env:H}' }, 'http.headers.additional=hunter2: wrong', 'http.headers.additional=••••••'],
  [{ port: '${env:P}' }, 'Invalid value hunter2 for configuration port: no', 'Invalid value •••••• for configuration port: no'],
  [{ topics: 'orders' }, 'topics=orders is wrong', 'topics=orders is wrong'],
])('with the settings %j, a viewer sees "%s" as "%s"', (config, trace, shown) => expect(traceWithoutSecrets(trace, config)).toBe(shown));

test('sends the login and the parameters of a metrics URL, and shows neither', async () => {
  const requests: unknown[] = [];
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, ({ url, headers }, response) => {
    requests.push([url, headers.authorization]);
    response.writeHead(500).end();
  });
  const { problems } = await new MetricsWatch([`http://ada:hunter%402@127.0.0.1:${server.port}/metrics?key=hunter3`], nodeClock()).read();
  await server.close();
  expect(requests).toEqual([['/metrics?key=hunter3', `Basic ${btoa('ada:hunter@2')}`]]);
  expect(problems).toEqual([`http://127.0.0.1:${server.port}/metrics: HTTP status 500`]);
});
