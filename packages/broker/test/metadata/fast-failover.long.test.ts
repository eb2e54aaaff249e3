/** A broker whose process has ended is fenced within a second, and one that runs no earlier than after its session. Time is virtual. */
import { Simulation, seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test, vi } from 'vitest';
import { deleteTopics } from '../apis.js';
import { ClusterStory } from '../cluster-story.js';
import { batch, type Properties, valuesIn } from '../story.js';

const OFF = { 'millrace.fast.failover.enable': 'false' };
const JAAS = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";';
const withSasl = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.controller.plain.sasl.jaas.config': JAAS,
};
/** A session of nine seconds begins with the last heartbeat, which is up to two seconds old. */
const SESSION_LEFT_MS = 6_900;

type Roles = 'combined' | 'dedicated';

/** Three brokers, with the IDs 1 to 3. They are the controllers too, or nodes 4 to 6 are. */
class Scene {
  readonly story: ClusterStory;
  readonly brokers = [1, 2, 3];
  readonly controllers: number[];

  constructor(seed: number, roles: Roles, propertiesOf: (id: number) => Properties) {
    this.controllers = roles === 'combined' ? [1, 2, 3] : [4, 5, 6];
    this.story = new ClusterStory(new Simulation(seed), roles === 'combined' ? 3 : 6, {
      'controller.quorum.voters': this.controllers.map((id) => `${id}@n${id}:9093`).join(),
      'controller.quorum.bootstrap.servers': '',
    });
    for (const member of this.story.members) {
      const { id } = member;
      const ofBroker = { 'process.roles': 'broker', listeners: `PLAINTEXT://n${id}:9092` };
      const ofController = { 'process.roles': 'controller', listeners: `CONTROLLER://n${id}:9093` };
      member.properties = { ...(roles === 'dedicated' && (id <= 3 ? ofBroker : ofController)), ...propertiesOf(id) };
    }
  }

  get network() {
    return this.story.simulation.network;
  }

  get active(): number {
    return this.controllers.findLast((id) => this.story.member(id).running?.activeController?.isActive)!;
  }

  /** A broker that is not the active controller. */
  get other(): number {
    return this.brokers.find((id) => id !== this.active)!;
  }

  get pairs(): [string, string][] {
    const names = this.story.members.map(({ host }) => host.name);
    return names.flatMap((one) => names.filter((other) => other !== one).map((other) => [one, other] as [string, string]));
  }

  get fences(): string[] {
    return this.story.members.flatMap(({ host }) => host.logger.lines.filter((line) => line.includes('fencing a broker')));
  }

  get nowMs(): number {
    return this.story.simulation.network.queue.nowMs;
  }

  partition(topic = 'orders') {
    const { running } = this.story.members.findLast((member) => member.running !== null)!;
    return running!.node.image.topicByName(topic)!.partitions[0]!;
  }

  async msUntil(isTrue: () => boolean): Promise<number> {
    const startMs = this.nowMs;
    await this.story.until(isTrue);
    return this.nowMs - startMs;
  }

  msUntilFenced(id: number): Promise<number> {
    return this.msUntil(() => this.story.members.some(({ running }) => running?.node.image.brokers.get(id)!.fenced === true));
  }

  resetAll(): void {
    for (const [one, other] of this.pairs) this.network.reset(one, other);
  }

  rejectControllersAtBrokers(): void {
    for (const from of this.controllers) for (const to of this.brokers) this.network.reject(`n${from}`, `n${to}`, true);
  }

  async expectNoFence(): Promise<void> {
    await this.story.wait(12_000);
    expect(this.fences).toEqual([]);
  }
}

describe.each(seeds({ ci: 1, short: 3, full: 40, failedOnce: [10] }))('with seed %i', (seed) => {
  const tell = async (roles: Roles, run: (scene: Scene) => Promise<void>, propertiesOf: (id: number) => Properties = () => ({})) => {
    const scene = new Scene(seed, roles, propertiesOf);
    const { story } = scene;
    await story.simulation.complete(story.startAll());
    await story.simulation.complete(story.createTopic('orders'));
    await story.simulation.complete(story.wait(2_000 + seededRandom(seed).below(2_000)));
    await story.simulation.complete(run(scene));
    for (const { id, running } of story.members) if (running !== null) story.crash(id);
  };

  describe('a broker whose process has ended', () => {
    test.each([
      ['combined', 'other'],
      ['combined', 'active'],
      ['dedicated', 'other'],
    ] as const)('is fenced within a second: %s nodes, the %s one', (roles, which) =>
      tell(roles, async (scene) => {
        const id = scene[which];
        scene.story.crash(id, { powerLost: false });
        expect(await scene.msUntilFenced(id)).toBeLessThan(1000);
        expect(scene.fences).toEqual([expect.stringContaining('its process has ended')]);
        await scene.story.wait(2_500);
        expect(scene.partition().lastKnownElr).toEqual([]);
      }),
    );

    test('is fenced within a second if the dedicated controller ends with it', () =>
      tell('dedicated', async (scene) => {
        for (const id of [scene.active, 1]) scene.story.crash(id, { powerLost: false });
        expect(await scene.msUntilFenced(1)).toBeLessThan(1000);
      }));

    test.each(['combined', 'dedicated'] as const)('serves again within two seconds, each time that it restarts: %s nodes', (roles) =>
      tell(roles, async (scene) => {
        const { story } = scene;
        for (const downMs of [100, 400, 1_000, 100, 250]) {
          story.crash(1, { powerLost: false });
          const startMs = scene.nowMs;
          await story.wait(downMs);
          await story.restart(1);
          expect(scene.nowMs - startMs, `after ${downMs} ms`).toBeLessThan(2000);
          await story.wait(200);
        }
        await story.until(() => scene.partition().isr.length === 3);
      }),
    );

    test.each([
      ['all nodes', () => true],
      ['the brokers', (id: number) => id <= 3],
      ['the controllers', (id: number) => id > 3],
    ])('keeps its whole session if %s lack fast failover', (_what, lacks) =>
      tell(
        'dedicated',
        async (scene) => {
          scene.story.crash(1, { powerLost: false });
          expect(await scene.msUntilFenced(1)).toBeGreaterThan(SESSION_LEFT_MS);
        },
        (id) => (lacks(id) ? OFF : {}),
      ),
    );

    test.each([1, 2])(
      'loses no record if all brokers crash, and only the first one fenced keeps its log: min.insync.replicas=%i',
      (minIsr) =>
        tell(
          'dedicated',
          async (scene) => {
            const { story } = scene;
            const { leader } = scene.partition();
            for (let count = 0; count < 3; count++)
              expect(await story.produceTo(leader, 'orders', batch(['value']))).toMatchObject({ errorCode: ErrorCode.NONE });
            for (const id of scene.brokers) story.crash(id, { powerLost: false });
            await story.until(() => scene.fences.length === 3);
            const first = Number(/brokerId\D+(\d)/.exec(scene.fences[0]!)![1]);
            const others = scene.brokers.filter((id) => id !== first);
            for (const id of others) {
              const { host } = story.member(id);
              host.restart();
              const file = host.platform.files.open('/data/orders-0/00000000000000000000.log', 'readWrite');
              file.truncate(0);
              file.close();
            }
            await Promise.all(others.map((id) => story.restart(id)));
            await story.wait(15_000);
            expect(scene.partition().leader).toBe(-1);
            await story.restart(first);
            await story.until(() => scene.partition().isr.length === 3);
            await story.wait(1_000);
            expect(valuesIn((await story.fetchFrom(scene.partition().leader, 'orders')).records)).toHaveLength(3);
          },
          () => ({ 'min.insync.replicas': String(minIsr) }),
        ),
    );
  });

  test('closes the idle connections to a fenced broker, which may return at another address', async () => {
    const scene = new Scene(seed, 'combined', () => ({}));
    const { story } = scene;
    const spies = story.members.map(({ host }) => vi.spyOn(host.platform.network, 'connect'));
    const openTo = (id: number, port: number) =>
      spies
        .filter((_spy, index) => index + 1 !== id)
        .flatMap((spy) => spy.mock.settledResults.flatMap(({ type, value }) => (type === 'fulfilled' ? [value] : [])))
        .filter(({ remoteHost, remotePort, isClosed }) => remoteHost === `n${id}` && remotePort === port && isClosed === false).length;
    const run = async (): Promise<void> => {
      await story.startAll();
      // The fetchers and the channel of transaction markers connect, and then have nothing to do.
      await story.createTopic('orders', 3);
      const id = scene.active;
      await story.node(scene.other).node.peers.send(id, apiVersionsApi, { clientSoftwareName: 'test', clientSoftwareVersion: '1' });
      await story.wait(1_000);
      await story.ask(id, deleteTopics, { topics: [{ name: 'orders' }], timeoutMs: 10_000 });
      await story.wait(1_000);
      expect(openTo(id, 9092)).toBeGreaterThanOrEqual(3);
      story.crash(id, { powerLost: true });
      await scene.msUntilFenced(id);
      await story.wait(500);
      expect(openTo(id, 9092)).toBe(0);
      // Each broker's connection for its announcements has a timeout of its own.
      expect(openTo(id, 9093)).toBeLessThanOrEqual(2);
    };
    await story.simulation.complete(run());
    for (const { id, running } of story.members) if (running !== null) story.crash(id);
  });

  describe('the quorum', () => {
    test.each([
      ['within half a second', {}, [0, 500]],
      ['after the fetch timeout without fast failover', OFF, [1400, 5000]],
    ])('replaces a leader whose process has ended %s', (_what, properties, [leastMs, mostMs]) =>
      tell(
        'dedicated',
        async (scene) => {
          scene.story.crash(scene.active, { powerLost: false });
          const tookMs = await scene.msUntil(() => scene.active !== undefined);
          expect(tookMs >= leastMs && tookMs <= mostMs, `${tookMs} ms`).toBe(true);
        },
        () => properties,
      ),
    );

    test('keeps a leader that refuses only one follower', () =>
      tell('combined', async (scene) => {
        const { active, other } = scene;
        const { epoch } = scene.story.node(active).node.quorum;
        scene.network.reject(`n${other}`, `n${active}`, true);
        scene.network.reset(`n${other}`, `n${active}`);
        await scene.story.wait(SESSION_LEFT_MS);
        expect([scene.active, scene.story.node(active).node.quorum.epoch, scene.fences]).toEqual([active, epoch, []]);
      }));
  });

  describe('a broker that may be running', () => {
    test.each([
      ['is paused', (scene: Scene) => scene.story.member(1).host.pause(20_000)],
      ['has lost its host', (scene: Scene) => scene.story.crash(1, { powerLost: true })],
    ])('keeps its whole session if it %s, also behind a firewall', (_what, fault) =>
      tell('dedicated', async (scene) => {
        scene.rejectControllersAtBrokers();
        fault(scene);
        expect(await scene.msUntilFenced(1)).toBeGreaterThan(SESSION_LEFT_MS);
      }),
    );

    test('keeps its whole session if it is paused while its connections are reset', () =>
      tell('combined', async (scene) => {
        const id = scene.other;
        scene.story.member(id).host.pause(20_000);
        scene.resetAll();
        expect(await scene.msUntilFenced(id)).toBeGreaterThan(SESSION_LEFT_MS);
      }));

    test.each([
      ['combined', 0],
      ['combined', 15],
      ['dedicated', 15],
    ] as const)('is not fenced if a proxy resets all connections: %s nodes with SASL, %i ms apart', (roles, delayMs) =>
      tell(
        roles,
        async (scene) => {
          for (const [one, other] of scene.pairs) scene.network.setDistance(one, other, delayMs);
          if (roles === 'dedicated') scene.rejectControllersAtBrokers();
          for (const waitMs of [1_000, 300, 2_000]) {
            scene.resetAll();
            await scene.story.wait(waitMs);
          }
          await scene.expectNoFence();
        },
        () => withSasl,
      ),
    );

    test.each([100, 300])('is not fenced if that proxy also refuses connections for %i ms', (downMs) =>
      tell(
        'combined',
        async (scene) => {
          for (const [one, other] of scene.pairs) scene.network.setDistance(one, other, 15);
          for (const [one, other] of scene.pairs) scene.network.reject(one, other, true);
          scene.resetAll();
          await scene.story.wait(downMs);
          for (const [one, other] of scene.pairs) scene.network.reject(one, other, false);
          await scene.expectNoFence();
        },
        () => withSasl,
      ),
    );

    test.each(['combined', 'dedicated'] as const)(
      'is not fenced if it reconnects slowly after a proxy was down for 100 ms: %s nodes',
      (roles) =>
        tell(roles, async (scene) => {
          for (const [one, other] of scene.pairs) scene.network.reject(one, other, true);
          scene.story.member(scene.other).host.pause(1_500);
          scene.resetAll();
          await scene.story.wait(100);
          for (const [one, other] of scene.pairs) scene.network.reject(one, other, false);
          await scene.expectNoFence();
        }),
    );

    test('is not fenced if it was the active controller, and refuses all other nodes', () =>
      tell('combined', async (scene) => {
        const { active } = scene;
        for (const id of scene.brokers.filter((one) => one !== active)) scene.network.reject(`n${id}`, `n${active}`, true);
        scene.resetAll();
        await scene.expectNoFence();
        expect(scene.active).not.toBe(active);
      }));

    test.each([
      ['nothing else happens', () => {}],
      ['the controller pauses for a moment', (scene: Scene) => scene.story.member(scene.active).host.pause(1_500)],
      ['the controller pauses until it is replaced', (scene: Scene) => scene.story.member(scene.active).host.pause(5_000)],
      ['the controller crashes', (scene: Scene) => scene.story.crash(scene.active, { powerLost: false })],
      ['the controller loses its host', (scene: Scene) => scene.story.crash(scene.active, { powerLost: true })],
      ['the controller stops', (scene: Scene) => scene.story.stop(scene.active)],
      [
        'the controller pauses just after a reset',
        async (scene: Scene) => {
          for (const [one, other] of scene.pairs) scene.network.setDistance(one, other, 15);
          scene.resetAll();
          await scene.story.wait(20);
          scene.story.member(scene.active).host.pause(1_200);
        },
      ],
      [
        'the broker pauses while the controller changes',
        (scene: Scene) => {
          scene.story.member(1).host.pause(4_000);
          scene.story.crash(scene.active, { powerLost: false });
        },
      ],
      [
        'a heartbeat times out',
        async (scene: Scene) => {
          scene.network.block(`n${scene.active}`, 'n1');
          await scene.story.wait(4_200);
          scene.network.heal();
          expect(scene.story.member(1).host.logger.lines.join()).toContain('the controller does not respond to heartbeats');
        },
      ],
    ])('is not fenced behind a firewall that rejects the controllers if %s', (_what, fault) =>
      tell('dedicated', async (scene) => {
        scene.rejectControllersAtBrokers();
        await Promise.resolve(fault(scene));
        await scene.expectNoFence();
      }),
    );

    test('is fenced, and returns, if connections are refused in both directions for longer than the grace period', () =>
      tell('dedicated', async (scene) => {
        const pairs = scene.pairs.filter((pair) => pair.includes('n1'));
        for (const [one, other] of pairs) scene.network.reject(one, other, true);
        scene.resetAll();
        expect(await scene.msUntilFenced(1)).toBeLessThan(1000);
        await scene.story.wait(1_000);
        for (const [one, other] of pairs) scene.network.reject(one, other, false);
        await scene.story.until(() => scene.partition().isr.length === 3);
        expect(scene.fences).toHaveLength(1);
      }));
  });
});
