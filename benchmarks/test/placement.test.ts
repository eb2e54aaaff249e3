import { expect, test } from 'vitest';
import { placeClients } from '../src/applications/placement.js';

test('two processes separate the producers from the consumers', () => {
  expect(placeClients({ producers: 2, consumers: 2 }, 2)).toEqual([
    { producers: 2, consumers: 0 },
    { producers: 0, consumers: 2 },
  ]);
});

test('one process runs all clients', () => {
  expect(placeClients({ producers: 2, consumers: 3 }, 1)).toEqual([{ producers: 2, consumers: 3 }]);
});

test('each client has one process, and each process has clients of one kind', () => {
  for (let producers = 1; producers <= 9; producers++) {
    for (let consumers = 1; consumers <= 9; consumers++) {
      for (let processes = 2; processes <= producers + consumers; processes++) {
        const placed = placeClients({ producers, consumers }, processes);
        const total = (kind) => placed.reduce((sum, clients) => sum + clients[kind], 0);
        expect([placed.length, total('producers'), total('consumers')]).toEqual([processes, producers, consumers]);
        expect(placed.filter((clients) => clients.producers > 0 === clients.consumers > 0)).toEqual([]);
      }
    }
  }
});
