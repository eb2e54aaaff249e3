import { startBroker } from '@millrace/broker';
import { expect, test } from 'vitest';
import { type AuditEvent, startConsole } from '../src/index.js';

test('reports logins, changes and reads of records with their user, and no secret', async () => {
  const events: AuditEvent[] = [];
  await using broker = await startBroker();
  const users = 'ada: secret, admin\nvera: secret, viewer';
  await using console = await startConsole({
    bootstrapServers: broker.bootstrapServers,
    port: 0,
    users,
    onAudit: (event) => events.push(event),
  });
  const call = async (user: string, method: string, path: string, body?: object) => {
    const headers = { authorization: `Basic ${btoa(`${user}:secret`)}`, ...(body && { 'content-type': 'application/json' }) };
    await (await fetch(`${console.url}/api/${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })).text();
  };
  await call('ada', 'POST', 'login', { name: 'ada', password: 'secret' });
  await call('nobody', 'GET', 'topics');
  await call('ada', 'POST', 'topics', { name: 't', partitions: 1 });
  await call('ada', 'POST', 'topics/t/records', { value: 'secret' });
  await call('ada', 'PUT', 'users/shop/SCRAM-SHA-256', { password: 'secret' });
  await call('vera', 'GET', 'topics');
  await call('vera', 'GET', 'topics/t/export?text=secret');
  await call('vera', 'DELETE', 'topics/t');
  expect(events.map(({ user, method, path, status }) => `${user} ${method} ${path} ${status}`)).toEqual([
    'ada POST /api/login 200',
    'null GET /api/topics 401',
    'ada POST /api/topics 200',
    'ada POST /api/topics/t/records 200',
    'ada PUT /api/users/shop/SCRAM-SHA-256 200',
    'vera GET /api/topics/t/export null',
    'vera DELETE /api/topics/t 403',
  ]);
  expect(events[2]).toMatchObject({ role: 'admin', address: '127.0.0.1', details: '{"name":"t"}' });
  expect(JSON.stringify(events)).not.toContain('secret');
});
