import { expect, test } from 'vitest';
import { json, KeyOrder } from '@millrace/serialization';

function checkAll(keys, order = new KeyOrder()) {
  for (const key of keys) order.checked('t', key);
}

test.each([
  [
    'at the top',
    [
      { a: 1, b: 1 },
      { c: 1, a: 1 },
      { b: 2, a: 2 },
    ],
    '$ have',
  ],
  ['in a member', [{ at: { x: 1, y: 1 } }, { at: { y: 1, x: 1 } }], '$.at have'],
  ['in another item', [[{ x: 1, y: 1 }], [0, { y: 1, x: 1 }]], '$[1] have'],
  [
    'beside an undefined member',
    [
      { a: 1, b: 1 },
      { b: 1, c: undefined, a: 1 },
    ],
    '$ have',
  ],
  ['in the result of toJSON', [{ a: 1, b: 1 }, { toJSON: () => ({ b: 1, a: 1 }) }], '$ have'],
])('rejects a second order %s', (_name, keys, place) => {
  expect(() => checkAll(keys)).toThrow(`the members at ${place}`);
});

test('accepts another order in another place or topic', () => {
  const order = new KeyOrder();
  const key = { from: { x: 1, y: 1 }, to: { y: 1, x: 1 } };
  expect(order.checked('t', key)).toBe(key);
  expect(order.checked('other', { to: key.from, from: key.to })).toEqual({ to: key.from, from: key.to });
});

test('remembers 65,536 characters of names, and still checks those', () => {
  const order = new KeyOrder();
  checkAll(
    Array.from({ length: 2_000 }, (_, index) => ({ [`name${index}`]: 1, a: 1 })),
    order,
  );
  expect(() => checkAll([{ a: 1, name1999: 1 }], order)).not.toThrow();
  expect(() => checkAll([{ a: 1, name0: 1 }], order)).toThrow('an earlier key');
});

test('writes a declared order at each depth, and checks the other members', () => {
  const { serializer } = json({ keyOrder: ['shop', 'at', 'x', 'y'] });
  const textOf = (key) => new TextDecoder().decode(serializer.serialize('t', key) as Uint8Array);
  expect(textOf({ q: new Date(0), at: [{ y: 2, x: 1 }], p: 1, shop: 'a' })).toBe(
    '{"q":"1970-01-01T00:00:00.000Z","shop":"a","p":1,"at":[{"x":1,"y":2}]}',
  );
  expect(() => textOf({ p: 1, q: 1, shop: 'a', at: [] })).toThrow('an earlier key');
});

test('suggests a list with the optional members, and a list without them keeps their places', () => {
  const full = { shop: 'a', variant: 'red', id: 1 };
  expect(() => checkAll([full, { shop: 'a', id: 1 }, { id: 1, shop: 'a' }])).toThrow('keyOrder: ["shop","variant","id"]');
  expect(new KeyOrder(['shop', 'id']).checked('t', full)).toBe(full);
});

test('suggests a list that keeps the declared names', () => {
  const keys = [{ at: { x: 1, y: 1 } }, { at: { y: 1, x: 1 } }];
  expect(() => checkAll(keys, new KeyOrder(['shop', 'id']))).toThrow('keyOrder: ["shop","id","x","y"]');
});

test('suggests no list that would reorder another object of the keys', () => {
  const owner = { id: 1, type: 'a' };
  expect(() =>
    checkAll([
      { type: 'a', id: 1, owner },
      { id: 1, type: 'a', owner },
    ]),
  ).toThrow('Do not set keyOrder');
});

test('leaves the report of a key that contains itself to the serializer', () => {
  const key = {};
  Object.assign(key, { left: key, right: key });
  expect(() => json({ keyOrder: ['right'] }).serializer.serialize('t', key)).toThrow('contains itself');
});

test.each([['a'], [['a', 'a']], [[1]], [null]])('rejects the order %j', (keyOrder) => {
  expect(() => json({ keyOrder })).toThrow('keyOrder: expected a list of different names');
});

test('leaves no trace on a value that was read', () => {
  const value = json().deserializer.deserialize('t', Buffer.from('{"a":1}'));
  expect([Reflect.ownKeys(value), Object.getPrototypeOf(value)]).toEqual([['a'], Object.prototype]);
});
