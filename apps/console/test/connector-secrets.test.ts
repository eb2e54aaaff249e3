import { expect, test } from 'vitest';
import { ConnectorSecrets, placeholderError } from '../src/connector-secrets.js';

const stored = {
  'connector.class': 'Mongo',
  'connection.uri': 'hush-1',
  'redis.uri': 'redis://ann:hush-2@cache',
  'db.password': '${env:DB}',
  'key.password': '',
  topics: 'orders',
};
const worker = { call: async () => [{ name: 'connection.uri', type: 'PASSWORD' }] } as never;

test('hides what the plugin declares as a password, but not the variables of config providers', async () => {
  const secrets = await ConnectorSecrets.of(worker, stored);
  expect(secrets.shown).toEqual({ ...stored, 'connection.uri': '••••••', 'redis.uri': 'redis://••••••@cache' });
  expect(secrets.hide('hush-1 and hush-2 are wrong')).toBe('•••••• and •••••• are wrong');
});

test('restores only the values that are unchanged', async () => {
  const secrets = await ConnectorSecrets.of(worker, stored);
  expect(secrets.restore(secrets.shown)).toEqual(stored);
  const edited = { 'connection.uri': 'new', 'redis.uri': 'redis://••••••@other', topics: '••••••' };
  expect(secrets.restore(edited)).toEqual(edited);
});

test.each([
  ['••••••', true],
  ['•••••new', true],
  ['redis://•••@cache', true],
  ['a • b', false],
])('%s has a placeholder: %s', (value, has) => expect(placeholderError('name', value) !== null).toBe(has));

test.each([
  ['postgres://ann:hu/sh+3@db:5432/shop', 'postgres://••••••@db:5432/shop'],
  ['postgres://ann:hush@db/shop?user=a@b&key=hush', 'postgres://••••••@db/shop?••••••'],
  ['postgres://ann:hu@sh;4@db/shop', 'postgres://••••••@db/shop'],
  ['postgres://ann:7/hush@db/shop', 'postgres://••••••@db/shop'],
  ['postgres://ann:h@u/sh@db/shop', 'postgres://••••••@db/shop'],
  ['postgres://db:5432/shop', 'postgres://db:5432/shop'],
  ['https://social/@ann', 'https://social/@ann'],
])('%s is shown as %s', (url, shown) => {
  expect(new ConnectorSecrets({ url }, []).shown).toEqual({ url: shown });
});

test('keeps the hidden parameters of a URL when another one is edited, but only for the same address', () => {
  const secrets = new ConnectorSecrets({ url: 'https://ann:hush@api/items?key=hush&page=1&aHVzaA==' }, []);
  const { url: shown } = secrets.shown;
  expect(shown).toBe('https://••••••@api/items?key=••••••&page=••••••&••••••');
  const edited = shown!.replace('page=••••••', 'page=2');
  expect(secrets.restore({ url: edited })).toEqual({ url: 'https://ann:hush@api/items?key=hush&page=2&aHVzaA==' });
  expect(secrets.restore({ url: edited.replace('@api', '@elsewhere') })['url']).not.toContain('hush');
});
