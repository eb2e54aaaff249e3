/** The same seed repeats a run, network faults take effect, and planted bugs are found. */
import { expect, test } from 'vitest';
import { type Connection, loadOnDemand, type Platform } from '../src/index.js';
import { Simulation, SimulationError } from '../src/simulated/index.js';
import { doubleTask } from './tasks.js';
import { listenOn } from './network-contract.js';

/** A server that syncs each byte to a file before it responds. `syncs: false` plants a bug. */
async function serve(platform: Platform, syncs: boolean): Promise<void> {
  const file = platform.files.open('/log', 'create');
  platform.files.syncDirectory('/');
  let position = file.size();
  await platform.network.listen({ host: '', port: 9092 }, (connection) => {
    let queue = Promise.resolve();
    connection.start({
      onBytes: (view) => {
        const bytes = view.slice();
        queue = queue.then(async () => {
          file.writeSync(bytes, 0, bytes.length, position);
          position += bytes.length;
          if (syncs) await file.sync();
          connection.write(bytes);
        });
      },
      onDrain: () => {},
      onClose: () => {},
    });
  });
}

interface Outcome {
  hash: string;
  acknowledged: number;
  kept: number;
  crashes: number;
}

/** A client sends bytes while the server's power fails now and then. All acknowledged bytes must be on the disk. */
async function powerCuts(seed: number, syncs: boolean): Promise<Outcome> {
  const simulation = new Simulation(seed);
  const server = simulation.node('server');
  const client = simulation.node('client').platform;
  let acknowledged = 0;
  void serve(server.platform, syncs);
  const send = async (): Promise<void> => {
    for (;;) {
      let connection: Connection;
      try {
        connection = await client.network.connect({ host: 'server', port: 9092, timeoutMs: 2_000 });
      } catch {
        await new Promise<void>((resolve) => client.timers.schedule(50, resolve));
        continue;
      }
      await new Promise<void>((resolve) => {
        // Without a time-out the client would wait for ever if the server crashes after it has received the request.
        let limit = client.timers.schedule(0, () => {});
        const next = (): void => {
          limit.cancel();
          limit = client.timers.schedule(500, () => connection.destroy());
          connection.write(Uint8Array.of(acknowledged + 1));
        };
        connection.start({
          onBytes: (view) => {
            acknowledged = Math.max(acknowledged, view.at(-1)!);
            next();
          },
          onDrain: () => {},
          onClose: () => resolve(),
        });
        next();
      });
    }
  };
  server.onCrash = () =>
    simulation.after(300, () => {
      void serve(server.restart(), syncs);
      server.crashAtFileCall(20 + simulation.random.below(20));
    });
  server.crashAtFileCall(20 + simulation.random.below(20));
  void send();
  await simulation.run({ until: () => simulation.faults.crashes === 3, maxTimeMs: 60_000 });
  if (!server.crashed) server.crash();
  const { files } = server.restart();
  const content = files.exists('/log') ? files.readAll('/log') : new Uint8Array();
  return {
    hash: simulation.traceHash,
    acknowledged,
    kept: content.reduce((most, byte) => Math.max(most, byte), 0),
    crashes: simulation.faults.crashes,
  };
}

test('the same seed gives the same trace, and another seed a different one', async () => {
  const [first, again, other] = [await powerCuts(11, true), await powerCuts(11, true), await powerCuts(12, true)];
  expect(again).toEqual(first);
  expect(other.hash).not.toBe(first.hash);
  expect(first.crashes).toBe(3);
  expect(first.acknowledged).toBeGreaterThan(5);
});

test('finds the missing sync, and loses nothing in 40 seeds with it', async () => {
  let found = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const honest = await powerCuts(seed, true);
    expect(honest.acknowledged, `seed ${seed}`).toBeGreaterThan(5);
    expect(honest.kept, `seed ${seed}`).toBeGreaterThanOrEqual(honest.acknowledged);
    const planted = await powerCuts(seed, false);
    if (planted.kept < planted.acknowledged) found++;
  }
  expect(found).toBeGreaterThan(10);
});

/** Several clients send numbered bytes while the network has every kind of fault. Each server receives a prefix of what was sent. */
async function storm(seed: number): Promise<{ hash: string; events: number; received: number; faults: Simulation['faults'] }> {
  const simulation = new Simulation(seed);
  Object.assign(simulation.network.faults, { resetRate: 0.01, refuseRate: 0.1, pieceBytes: 300 });
  let received = 0;
  const accept = (connection: Connection): void => {
    let expected = 0;
    connection.start({
      onBytes: (view) => {
        for (const byte of view) if (byte !== expected++ % 251) throw new Error(`byte ${expected - 1} is ${byte}`);
        received += view.length;
      },
      onDrain: () => {},
      onClose: () => {},
    });
  };
  void simulation.node('server').platform.network.listen({ host: '', port: 1 }, accept);
  const content = new Uint8Array(20_000).map((_, index) => index % 251);
  const client = async ({ network, timers, random }: Platform): Promise<void> => {
    for (let round = 0; round < 10; round++) {
      try {
        const connection = await network.connect({ host: 'server', port: 1, timeoutMs: 3_000 });
        await new Promise<void>((resolve) => {
          connection.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => resolve() });
          for (let at = 0; at < content.length; at += 1_000) connection.write(content.subarray(at, at + 1_000));
          connection.end();
        });
      } catch {
        await new Promise<void>((resolve) => timers.schedule(random.below(100), resolve));
      }
    }
  };
  for (let round = 0; round < 5; round++) {
    simulation.after(100 * round + 1, () => {
      for (const index of [0, 1, 2]) if (index !== round % 3) simulation.network.partition(`client-${index}`, 'server');
    });
    simulation.after(100 * round + 50, () => simulation.network.heal());
  }
  await simulation.complete(Promise.all([0, 1, 2].map((index) => client(simulation.node(`client-${index}`).platform))));
  return { hash: simulation.traceHash, events: simulation.events, received, faults: simulation.faults };
}

test('network faults keep every stream in order and repeat with the seed', async () => {
  for (const seed of [51, 52, 53]) {
    const first = await storm(seed);
    expect(await storm(seed)).toEqual(first);
    expect(first.received).toBeGreaterThan(20_000);
    expect(first.faults.resets).toBeGreaterThan(0);
    expect(first.faults.refusals).toBeGreaterThan(0);
    expect(first.faults.retransmissions).toBeGreaterThan(0);
  }
});

/** Two connected nodes with both connections started. */
async function connected(simulation: Simulation): Promise<{ near: Connection; far: Connection }> {
  const accepted = new Promise<Connection>((resolve) => {
    void simulation.node('b').platform.network.listen({ host: '0.0.0.0', port: 1 }, resolve);
  });
  const near = await simulation.complete(simulation.node('a').platform.network.connect({ host: 'b', port: 1 }));
  return { near, far: await simulation.complete(accepted) };
}

test('a partition delays bytes, which arrive in order after heal', async () => {
  const simulation = new Simulation(21);
  const { near, far } = await connected(simulation);
  const farEar = listenOn(far);
  listenOn(near);
  simulation.network.faults.pieceBytes = 3;
  simulation.network.partition('a', 'b');
  near.write(Buffer.from('through the wall'));
  expect(await simulation.run({ maxTimeMs: 5_000 })).toMatchObject({ reason: 'time' });
  expect(farEar.received).toEqual([]);
  await expect(
    simulation.complete(simulation.node('a').platform.network.connect({ host: 'b', port: 1, timeoutMs: 900 })),
  ).rejects.toMatchObject({ code: 'ETIMEDOUT' });
  simulation.network.heal();
  await simulation.run({ maxTimeMs: 1_000 });
  expect(Buffer.concat(farEar.received).toString()).toBe('through the wall');
  expect(farEar.received.length).toBeGreaterThan(3);
  expect(simulation.faults).toMatchObject({ partitions: 1, resets: 0 });
  expect(simulation.faults.retransmissions).toBeGreaterThan(0);
});

test("a long partition ends the writer's connection", async () => {
  const simulation = new Simulation(22);
  const { near, far } = await connected(simulation);
  const nearEar = listenOn(near);
  listenOn(far);
  simulation.network.block('a', 'b');
  near.write(Buffer.from('lost'));
  expect(await simulation.complete(nearEar.closed)).toMatchObject({ code: 'ETIMEDOUT' });
});

test('resets and refused connections are reported to the nodes and counted', async () => {
  const simulation = new Simulation(23);
  const { near, far } = await connected(simulation);
  const ears = [listenOn(near), listenOn(far)];
  expect(simulation.network.reset('a', 'b')).toBe(1);
  for (const receiver of ears)
    expect(await simulation.complete(receiver.closed)).toMatchObject({ name: 'NetworkError', code: 'ECONNRESET' });
  simulation.network.refuse('b', true);
  const again = simulation.node('a').platform.network.connect({ host: 'b', port: 1 });
  await expect(simulation.complete(again)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  expect(simulation.faults).toMatchObject({ resets: 1, refusals: 1 });
  await expect(simulation.complete(simulation.node('a').platform.network.connect({ host: 'nowhere', port: 1 }))).rejects.toMatchObject({
    code: 'ENOTFOUND',
  });
});

test('after a power failure the peer notices the reset only when it writes to the restarted host', async () => {
  const simulation = new Simulation(24);
  const { near, far } = await connected(simulation);
  const nearEar = listenOn(near);
  listenOn(far);
  let closed = false;
  void nearEar.closed.then(() => (closed = true));
  simulation.node('b').crash();
  await simulation.run({ maxTimeMs: 10_000 });
  expect(closed).toBe(false);
  simulation.node('b').restart();
  await simulation.run({ maxTimeMs: 10_000 });
  expect(closed).toBe(false);
  near.write(Buffer.from('anybody?'));
  expect(await simulation.complete(nearEar.closed)).toMatchObject({ code: 'ECONNRESET' });
});

test('a killed process resets its connections immediately', async () => {
  const simulation = new Simulation(25);
  const { near, far } = await connected(simulation);
  const nearEar = listenOn(near);
  listenOn(far);
  simulation.node('b').crash({ powerLost: false });
  expect(await simulation.complete(nearEar.closed)).toMatchObject({ code: 'ECONNRESET' });
});

test('a view is overwritten after onBytes returns', async () => {
  const simulation = new Simulation(26);
  const { near, far } = await connected(simulation);
  listenOn(near);
  let kept: Uint8Array | undefined;
  far.start({ onBytes: (view) => (kept = view), onDrain: () => {}, onClose: () => {} });
  near.write(Uint8Array.of(1, 2, 3));
  await simulation.run();
  expect(kept).toBeDefined();
  expect(kept!.every((byte) => byte === 0xee)).toBe(true);
});

test('failed checks, errors in events and unhandled rejections end the run and name the seed', async () => {
  const checked = new Simulation(31);
  checked.after(5, () => {});
  checked.afterEvent(() => {
    throw new Error('two leaders');
  });
  await expect(checked.run()).rejects.toThrow(/seed 31, event 1 at 5\.000 ms, check: two leaders/);

  const thrown = new Simulation(32);
  thrown.node('a').platform.timers.schedule(1, () => {
    throw new Error('a bug');
  });
  await expect(thrown.run()).rejects.toThrow(SimulationError);

  const rejected = new Simulation(33);
  rejected.node('a').platform.timers.schedule(1, () => void Promise.reject(new Error('hidden')));
  await expect(rejected.run()).rejects.toThrow(/seed 33.*hidden/);

  const dead = new Simulation(34);
  const node = dead.node('a');
  node.platform.timers.schedule(1, () => {
    node.crash();
    void (async () => node.platform.files.list('/'))();
  });
  expect(await dead.run()).toMatchObject({ reason: 'idle' });

  const waiting = new Simulation(35);
  await expect(waiting.complete(new Promise(() => {}))).rejects.toThrow('the run ended before the story did: idle');
});

test('tasks run at a later virtual time', async () => {
  const simulation = new Simulation(41);
  const { compute } = simulation.node('a').platform;
  expect(await simulation.complete(compute.run(doubleTask, Uint8Array.of(21)))).toEqual(Uint8Array.of(42));
  expect(simulation.timeMs).toBeGreaterThan(0);
  await expect(simulation.complete(compute.run(doubleTask, new Uint8Array(0)))).rejects.toThrow('nothing to double');
});

test('each node has its own clock offset and randomness, and both repeat with the seed', () => {
  const look = (seed: number): unknown[] => {
    const simulation = new Simulation(seed);
    const a = simulation.node('a');
    const b = simulation.node('b', { clockOffsetMs: -500 });
    expect(b.platform.clock.now() - a.platform.clock.now()).toBe(-500);
    expect(a.platform.random.uuid()).not.toBe(b.platform.random.uuid());
    return [a.platform.random.uuid(), b.platform.random.float()];
  };
  expect(look(1)).toEqual(look(1));
  expect(look(1)).not.toEqual(look(2));
});

test('a paused process runs nothing until the pause is over, and then everything in order', async () => {
  const simulation = new Simulation(42);
  const node = simulation.node('a');
  const { timers, clock } = node.platform;
  const startedMs = clock.monotonic();
  const ran: [string, number][] = [];
  const note = (name: string) => () => ran.push([name, clock.monotonic() - startedMs]);
  timers.schedule(5, note('before'));
  timers.schedule(20, note('first'));
  timers.schedule(30, note('second'));
  timers.schedule(500, note('after'));
  simulation.after(10, () => node.pause(100));
  await simulation.run();
  expect(ran).toEqual([
    ['before', 5],
    ['first', 110],
    ['second', 110],
    ['after', 500],
  ]);
});

test.each([
  ['the uplink of the writer', (network) => network.setBandwidth('a', 100_000, Infinity), 2_000],
  ['the downlink of the reader', (network) => network.setBandwidth('b', Infinity, 50_000), 4_000],
  ['no link in the other direction', (network) => network.setBandwidth('a', Infinity, 1_000), 0],
])('two connections share %s', async (_link, narrow, expectedMs) => {
  const simulation = new Simulation(1);
  simulation.network.faults.delayMs = [0, 0];
  narrow(simulation.network);
  let received = 0;
  let lastMs = 0;
  const onBytes = (view) => {
    received += view.length;
    lastMs = simulation.timeMs;
  };
  const handler = { onBytes, onDrain() {}, onClose() {} };
  await simulation.complete(simulation.node('b').platform.network.listen({ host: 'b', port: 1 }, (far) => far.start(handler)));
  const connect = () => simulation.node('a').platform.network.connect({ host: 'b', port: 1 });
  for (const near of await simulation.complete(Promise.all([connect(), connect()]))) near.write(new Uint8Array(100_000));
  await simulation.run();
  expect([received, Math.round(lastMs)]).toEqual([200_000, expectedMs]);
});

test.each([0, 1, 20])(
  'a module that takes %i real turns to load arrives after the same steps, and before the next event',
  async (turns) => {
    const simulation = new Simulation(1);
    const { platform } = simulation.node('client');
    const steps: string[] = [];
    const load = async (name: string, count: number): Promise<void> => {
      const outcome = await loadOnDemand(platform, async () => {
        for (let turn = 0; turn < count; turn++) await new Promise((resolve) => setImmediate(resolve));
        if (name === 'missing') throw new Error('not found');
        return name;
      }).catch((error: Error) => error.message);
      steps.push(`${outcome} at ${simulation.timeMs}`);
    };
    void load('before the run', turns);
    simulation.after(5, () => {
      void load('first', turns).then(() => load('missing', 0));
      void load('second', 0);
    });
    simulation.after(5, () => void steps.push('next event'));
    await simulation.run();
    expect(steps).toEqual(['before the run at 0', 'first at 5', 'second at 5', 'not found at 5', 'next event']);
  },
);
