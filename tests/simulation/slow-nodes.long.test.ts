/** Slow nodes with the default timeouts, and with those of `millrace cluster`. The mixed simulation has them with other settings. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { describe, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { BrokerHost } from './broker-host.js';
import { bootstrapServersOf, clusterProperties, clusterShapes, hostOf } from './cluster-shape.js';
import { notWhole } from './cluster.js';
import { oneOf } from './mixed/plan.js';
import { runSlowly, slownesses } from './slow-nodes.js';
import { warmUp } from './warm-up.js';

const defaults = { 'broker.heartbeat.interval.ms': '2000', 'broker.session.timeout.ms': '9000' };
const ofOneMachine = {
  'broker.heartbeat.interval.ms': '150',
  'broker.session.timeout.ms': '1000',
  'controller.quorum.election.timeout.ms': '150',
  'controller.quorum.election.backoff.max.ms': '100',
  'controller.quorum.fetch.timeout.ms': '600',
};
const oneVoter = {
  name: '3 brokers, 1 voter',
  nodes: [1, 2, 3].map((id) => ({ id, isBroker: true, isController: id === 1 })),
  firstVoters: null,
};

describe.each(slownesses)('while %s', (slowness) => {
  test.each(seeds({ ci: 2, short: 12, full: 300, failedOnce: [4, 7, 30, 65, 220] }))(
    'no record is lost and no leader changes needlessly: seed %i',
    async (seed) => {
      await warmUp();
      const simulation = new Simulation(seed);
      const random = seededRandom(simulation.random.uint32());
      const shape = oneOf(random, clusterShapes.three, clusterShapes.three, clusterShapes.separate, oneVoter);
      const timeouts = oneOf(random, defaults, defaults, ofOneMachine);
      // Each snapshot rolls the metadata log, and the next write then waits for several syncs.
      const rolls = seed % 5 === 0 ? { 'metadata.log.max.record.bytes.between.snapshots': '300' } : {};
      const hosts = shape.nodes.map(
        ({ id }) =>
          new BrokerHost(simulation, {
            name: hostOf(id),
            properties: { ...clusterProperties(shape, id, seed % 3), ...timeouts, ...rolls, 'replica.lag.time.max.ms': '30000' },
            observer: { onStarted: () => {} },
            planRestart: () => ({ delayMs: 0, crashAtCall: 0, powerLost: false }),
            wrap: (platform) => platform,
            initialVoters: 'none',
          }),
      );
      for (const host of hosts) host.start();
      await simulation.run({ until: () => notWhole(hosts) === null });
      const sessionMs = Number(timeouts['broker.session.timeout.ms']);
      const cluster = { simulation, random, hosts, sessionMs, bootstrapServers: bootstrapServersOf(shape) };
      try {
        await simulation.complete(runSlowly(cluster, slowness, oneOf(random, ...hosts)));
      } catch (error) {
        console.log(hosts.flatMap(({ node }) => node.logger.lines.map((line) => `${node.name} ${line}`)).join('\n'));
        throw new Error(`${(error as Error).message} (${shape.name}, a session of ${sessionMs} ms)`, { cause: error });
      }
    },
  );
});
