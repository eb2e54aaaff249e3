import { expect, test } from 'vitest';
import { Calendar } from '../src/calendar.js';

test.each([
  ['Europe/Berlin', '2024-03-31T01:30Z', '2024-03-31T00:30Z'],
  ['Europe/Berlin', '2024-03-31T03:30Z', '2024-03-31T01:30Z'],
  ['Europe/Berlin', '2024-10-27T02:30Z', '2024-10-27T01:30Z'],
  ['Europe/London', '2024-01-01T00:00Z', '2024-01-01T00:00Z'],
  ['GMT-03:30', '2024-01-01T00:00Z', '2024-01-01T03:30Z'],
  ['UTC', '1582-10-04T00:00Z', '1582-10-14T00:00Z'],
  ['UTC', '1500-02-28T00:00Z', '1500-03-09T00:00Z'],
  ['UTC', '1500-03-01T00:00Z', '1500-03-11T00:00Z'],
])('in %s, the wall time %s is the instant %s', (zone, wall, instant) => {
  const calendar = new Calendar(zone, 'LEGACY');
  expect([calendar.instantOf(Date.parse(wall)), calendar.wallOf(Date.parse(instant))]).toEqual([Date.parse(instant), Date.parse(wall)]);
});
