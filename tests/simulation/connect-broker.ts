/** The broker of Connect's simulations. */
import { Simulation } from '@millrace/platform/simulated';
import { BROKER_HOST, BROKER_PORT, BrokerHost } from './broker-host.js';
import { brokerProperties } from './one-broker.js';
import { warmUp } from './warm-up.js';

export const bootstrapServers = `${BROKER_HOST}:${BROKER_PORT}`;

export async function simulatedBroker(seed: number): Promise<Simulation> {
  await warmUp();
  const simulation = new Simulation(seed);
  const broker = new BrokerHost(simulation, {
    name: BROKER_HOST,
    properties: { ...brokerProperties(true, 0), 'auto.create.topics.enable': 'true' },
    observer: { onStarted: () => {} },
    planRestart: () => ({ delayMs: 0, crashAtCall: 0, powerLost: false }),
    wrap: (platform) => platform,
    initialVoters: 'standalone',
  });
  broker.start();
  await simulation.run({ until: () => broker.isServing });
  return simulation;
}
