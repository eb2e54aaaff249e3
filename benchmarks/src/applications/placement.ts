/** Decides which process runs which clients. */

export interface Clients {
  readonly producers: number;
  readonly consumers: number;
}

/**
 * Producers and consumers share a process only if there is just one. A producer at peak throughput makes the turns of its event loop
 * long, and Apache Kafka's small send buffer gives a consumer only about 250 KB in each turn, so the consumer would fall behind.
 */
export function placeClients({ producers, consumers }: Clients, processes: number): Clients[] {
  if (processes === 1) return [{ producers, consumers }];
  const proportional = Math.round((processes * consumers) / (producers + consumers));
  const forConsumers = Math.min(processes - 1, Math.max(1, proportional));
  return [
    ...divide(producers, processes - forConsumers).map((count) => ({ producers: count, consumers: 0 })),
    ...divide(consumers, forConsumers).map((count) => ({ producers: 0, consumers: count })),
  ];
}

function divide(clients: number, processes: number): number[] {
  return Array.from({ length: processes }, (_, index) => Math.floor((clients + processes - 1 - index) / processes));
}
