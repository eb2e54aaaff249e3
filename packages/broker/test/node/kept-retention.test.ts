/** A broker that begins to inherit the dynamic settings of its machine must not lose records because of them. */
import { ConfigResourceType } from '@millrace/metadata';
import { Simulation } from '@millrace/platform/simulated';
import { AclOperation, AclResourceType } from '@millrace/protocol/internal';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { expect, test } from 'vitest';
import { describeConfigs, incrementalAlterConfigs } from '../apis.js';
import { ClusterStory } from '../cluster-story.js';
import { errorsIn } from '../outcomes.js';
import type { Properties } from '../story.js';
// It loads the handlers, which would take real time during the simulation.
import '../story.js';

const resourceType = ConfigResourceType.BROKER;
const brokerOnly = { 'process.roles': 'broker', listeners: 'PLAINTEXT://n2:9092' };
const names = ['log.retention.ms', 'log.retention.bytes', 'log.cleaner.delete.retention.ms', 'log.cleanup.policy'];

/** Node 1 is the only controller. */
function withTwoBrokers(properties: Properties, run: (story: ClusterStory) => Promise<void>): Promise<void> {
  const simulation = new Simulation(1);
  const story = new ClusterStory(simulation, 2, { 'controller.quorum.voters': '1@n1:9093', ...properties });
  story.member(2).properties = brokerOnly;
  return simulation.complete(story.startAll().then(() => run(story)));
}

async function setOnMachine(story: ClusterStory, settings: Properties): Promise<void> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const resources = [{ resourceType, resourceName: '1', configs }];
  expect(errorsIn(await story.ask(1, incrementalAlterConfigs, { resources, validateOnly: false }))).toEqual([]);
}

/** Restarts broker 2 as a process of machine 1, and returns the values that apply there. */
async function inherit(story: ClusterStory): Promise<Properties> {
  await story.stop(2);
  story.member(2).properties = { ...brokerOnly, 'millrace.machine.node.id': '1' };
  await story.restart(2);
  const { results } = await story.ask(2, describeConfigs, { resources: [{ resourceType, resourceName: '2', configurationKeys: names }] });
  return Object.fromEntries(results[0]!.configs.map(({ name, value }) => [name, value!]));
}

test('keeps the limits that its machine would lower, inherits the others, and inherits all at later starts', () =>
  withTwoBrokers({}, async (story) => {
    const ofMachine = {
      'log.retention.ms': '1000',
      'log.cleaner.delete.retention.ms': '999999999',
      'log.cleanup.policy': 'compact,delete',
    };
    const kept = { ...ofMachine, 'log.retention.ms': '604800000', 'log.cleanup.policy': 'delete' };
    await setOnMachine(story, ofMachine);
    expect(await inherit(story)).toEqual({ ...kept, 'log.retention.bytes': '-1' });
    await setOnMachine(story, { 'log.retention.bytes': '5000' });
    expect(await inherit(story)).toEqual({ ...kept, 'log.retention.bytes': '5000' });
  }));

test('treats -1 as the highest limit', () =>
  withTwoBrokers({}, async (story) => {
    await setOnMachine(story, { 'log.retention.ms': '-1', 'log.retention.bytes': '5000' });
    expect(await inherit(story)).toMatchObject({ 'log.retention.ms': '-1', 'log.retention.bytes': '-1' });
  }));

test('fails at startup if it has no permission to store its limits', () =>
  withTwoBrokers(
    { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true' },
    async (story) => {
      await setOnMachine(story, { 'log.retention.ms': '1000' });
      const [LITERAL, ALLOW] = [3, 3];
      const onCluster = { resourceType: AclResourceType.CLUSTER, resourceName: 'kafka-cluster', resourcePatternType: LITERAL };
      const creations = [
        { ...onCluster, principal: 'User:ANONYMOUS', host: '*', operation: AclOperation.CLUSTER_ACTION, permissionType: ALLOW },
      ];
      expect(errorsIn(await story.ask(1, createAclsApi, { creations }))).toEqual([]);
      await expect(inherit(story)).rejects.toThrow(
        'Broker 2 must keep log.retention.ms=604800000, because the dynamic settings of its machine would delete records. ' +
          "Storing that failed: the broker's user needs AlterConfigs on the cluster",
      );
    },
  ));
