import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseResetPlan, resetPlanLine } from '../src/tools/consumer-groups/reset-plan.js';

test('reads what it exports, for any name of a group', () => {
  const names = fc.string({ unit: fc.constantFrom('a', '#', ',', ';', '"', '\n', '\r', '\t', ' ', '|', '\u001B', 'ü', '1', '\u00A0') });
  fc.assert(
    fc.property(fc.uniqueArray(names, { minLength: 2 }), (groups) => {
      const offset = { topic: 't', partition: 1, offset: 1200 };
      const text = groups.map((group) => `${resetPlanLine(group, offset)}\n`).join('');
      expect(parseResetPlan('p.csv', text, groups)).toEqual(new Map(groups.map((group) => [group, [offset]])));
    }),
    { seed: 1, numRuns: 300 },
  );
});

test.each([
  'orders,0,1200,\norders,1,7,\n,,,\n',
  'orders;0;1200\r\n\r\norders;1;7\r\n',
  'orders;0;1200,00\norders;1;7,00\n',
  'orders\t0\t1200\rorders\t1\t7\r',
  'sep=;\r\n"orders";"0";"1200,00"\r\n"orders";"1";"7"',
  'Topic, Partition, Offset\norders, 0, 1200.0\n orders , 1, 7',
  'NEW-OFFSET,note,GROUP,TOPIC,PARTITION\n1200,x,g,orders,0\n7,,g,orders,1\n',
  'Offsets of billing,,\nExported by ops, 1 March, noon\n\ntopic,partition,offset\norders,0,1200\norders,1,7\n',
  '# before the "big" replay\norders;0;1200\n#orders;2;5\norders;1;7\n# end\n',
  '# offset,partition,topic\n1200,0,orders\n7,1,orders\n',
  'g,orders,0,1200\norders,1,7\n',
])('reads %j as a spreadsheet or a person saved it', (text) => {
  const offsets = [
    { topic: 'orders', partition: 0, offset: 1200 },
    { topic: 'orders', partition: 1, offset: 7 },
  ];
  expect(parseResetPlan('p.csv', text, ['g'])).toEqual(new Map([['g', offsets]]));
});

test.each([
  ['orders,1,7\norders,0,1,200', 'p.csv:2: orders,0,1,200: expected topic,partition,offset, without separators in numbers'],
  ['topic,partition,offset\norders,0,1,200', 'p.csv:2: orders,0,1,200: expected 3 fields'],
  ['orders;0;1.200', "p.csv:1: orders,0,1.200: expected topic,partition,offset, but '1.200' is not a whole number"],
  ['orders,0,1.2E+11', "but '1.2E+11' is not a whole number"],
  ['orders,0,\n', 'p.csv:1: orders,0: expected topic,partition,offset'],
  ['orders,0,1\r\n"orders,1,2', 'p.csv, line 2: not valid CSV'],
])('refuses %j, and names the line', (text, message) => {
  expect(() => parseResetPlan('p.csv', text, ['g'])).toThrow(message);
});
