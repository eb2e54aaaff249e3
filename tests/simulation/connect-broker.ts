/** A single broker for the simulations of Connect and Streams. */
import { Simulation } from '@millrace/platform/simulated';
import { BROKER_HOST, BROKER_PORT, BrokerHost, type BrokerHostOptions } from './broker-host.js';
import { brokerProperties } from './one-broker.js';
import { warmUp } from './warm-up.js';

export const bootstrapServers = `${BROKER_HOST}:${BROKER_PORT}`;

export async function simulatedBroker(seed: number, { features, properties }: Partial<BrokerHostOptions> = {}): Promise<Simulation> {
  await warmUp();
  const simulation = new Simulation(seed);
  const broker = new BrokerHost(simulation, {
    name: BROKER_HOST,
    properties: {
      ...brokerProperties(true, 0),
      'auto.create.topics.enable': 'true',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'transaction.state.log.num.partitions': '2',
      ...properties,
    },
    observer: { onStarted: () => {} },
    planRestart: () => ({ delayMs: 0, crashAtCall: 0, powerLost: false }),
    wrap: (platform) => platform,
    initialVoters: 'standalone',
    features,
  });
  broker.start();
  await simulation.run({ until: () => broker.isServing });
  return simulation;
}
