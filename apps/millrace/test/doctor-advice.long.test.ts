/** Breaks a simulated cluster, and repairs it with nothing but what `millrace doctor` prints. */
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { clusterShapes } from '@millrace/tests/simulation/cluster-shape.js';
import { beforeAll, expect, onTestFailed, test, vi } from 'vitest';
import { chooseFaults, type Fault } from './doctor-advice/faults.js';
import { prepareTools } from './doctor-advice/prepare-tools.js';
import { SimulatedCluster, voters } from './doctor-advice/simulated-cluster.js';

const terminal = vi.hoisted(() => ({ cluster: null }));

vi.mock('@millrace/platform', async (importOriginal) => ({
  ...(await importOriginal()),
  nodePlatform: () => terminal.cluster.platform,
  nodeTimers: () => terminal.cluster.platform.timers,
}));

const MAX_DOCTOR_MS = 10_000;
const MAX_ROUNDS = 8;
const SETTLE_MS = 20_000;
const consequences = ['offline-partitions', 'min-insync-replicas', 'under-replicated', 'incomplete'];

beforeAll(prepareTools);

async function startedCluster(): Promise<SimulatedCluster> {
  const cluster = new SimulatedCluster(1);
  terminal.cluster = cluster;
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(8_000);
  await cluster.createWithRecords('orders', 3);
  return cluster;
}

function checkFindings(findings, faults: readonly Fault[]): void {
  const hasController = faults.filter(({ deadId }) => voters.includes(deadId)).length < 2;
  const causes = findings.filter(({ check }) => !consequences.includes(check));
  expect(findings[0], 'a cause comes first').toBe(causes[0]);
  if (findings.some(({ severity }) => severity === 'error'))
    expect(findings.map(({ title }) => title)).not.toContain('Not checked: transactions');
  if (!hasController) {
    // A denied voter is a cause of the missing controller, so it comes even earlier.
    const isDenied = causes[0].title.startsWith('The ACLs deny');
    // It still grants votes, so a leader is elected again and again, and resigns for lack of fetches. doctor can meet such a leader.
    const hasBriefLeader = isDenied && causes[1].detail.includes('The quorum has 1 of 3 voters, and needs 2');
    if (!hasBriefLeader) expect(causes.splice(Number(isDenied), 1)).toMatchObject([{ title: 'No active controller' }]);
  }
  for (const { name, isNamedBy, needsController } of faults)
    expect(causes.filter(isNamedBy), `findings that name the ${name}`).toHaveLength(needsController && !hasController ? 0 : 1);
  expect(
    causes.filter((finding) => !faults.some(({ isNamedBy }) => isNamedBy(finding))),
    'findings without a cause',
  ).toEqual([]);
  for (const { advice, commands } of findings)
    for (const command of [...commands, ...(advice.match(/millrace [a-z-]+ (?:[a-z-]+ )?--(?!can-stop)[^`]*/g) ?? [])])
      expect(command, 'a command runs as pasted').toMatch(/^[^…]* --bootstrap-server \S+ --command-config admin.properties$/);
  for (const { title, detail } of findings) expect(`${title} ${detail}`).not.toMatch(/ECONN|ETIMEDOUT|Describe[A-Z]/);
}

test.each(seeds({ ci: 1, short: 24, full: 600, failedOnce: [21] }))(
  'doctor names each cause first and once, and its advice repairs the cluster: seed %i',
  async (seed) => {
    const cluster = new SimulatedCluster(seed);
    terminal.cluster = cluster;
    allowLoggedErrors(...ofFailedDisks, 'deny the requests of this node');
    let faults = chooseFaults(cluster, seed);
    const story = [`${cluster.ids.length} nodes: ${faults.map(({ name }) => name).join('; ')}`];
    onTestFailed(() =>
      console.log(
        [
          ...story,
          ...cluster
            .logLines()
            .filter((line) => / WARN | ERROR /.test(line))
            .slice(-6),
        ].join('\n'),
      ),
    );
    const doctor = async () => {
      const { out, code, tookMs } = await cluster.run(`millrace doctor --json ${cluster.flags}`);
      const { findings, error } = JSON.parse(out);
      story.push(
        `doctor took ${Math.round(tookMs)} ms`,
        ...findings.map((one) => `  ${one.title}: ${one.detail} (${one.error}) ${one.advice}`),
      );
      expect(error).toBeUndefined();
      expect(tookMs).toBeLessThan(MAX_DOCTOR_MS);
      expect(code).toBe(Number(findings.some(({ severity }) => severity === 'error')));
      // A drained broker has strays when it returns. The operator deletes them as advised, which must lose no record.
      const strays = findings.find(({ detail }) => detail.startsWith('stray directories'));
      if (strays === undefined) return findings;
      const { files } = cluster.machine(strays.nodeIds[0]).platform;
      for (const path of strays.detail.match(/\S+-stray/g)) {
        expect(files.exists(path), path).toBe(true);
        await cluster.simulation.complete(files.removeDirectory(path));
      }
      return doctor();
    };

    for (const id of cluster.ids) await cluster.start(id);
    await cluster.wait(8_000);
    await cluster.createWithRecords('orders', 3);
    expect(await doctor()).toEqual([]);
    for (const fault of faults) await fault.inject();
    await cluster.wait(Math.max(SETTLE_MS, ...faults.map(({ noticeMs = 0 }) => noticeMs)));

    const pasted = new Set<string>();
    for (let round = 0; faults.length > 0; round++) {
      expect(round, 'rounds of advice').toBeLessThan(MAX_ROUNDS);
      const findings = await doctor();
      checkFindings(findings, faults);
      // The operator pastes every command, and turns to manual work only when there is no new one.
      const commands = findings
        .flatMap((finding) => finding.commands)
        .filter((command) => !pasted.has(command) && !faults.some(({ declined }) => declined?.test(command)));
      for (const command of commands) {
        story.push(`$ ${command}`);
        const removedId = /cluster (?:drain|unregister) --id (\d+)/.exec(command)?.[1];
        if (removedId !== undefined)
          expect(
            faults.map(({ deadId }) => deadId),
            'only a dead node is removed',
          ).toContain(Number(removedId));
        const { code, err } = await cluster.run(command);
        expect(code, err).toBe(0);
        pasted.add(command);
        faults = faults.filter(({ cure }) => cure?.test(command) !== true);
      }
      if (commands.length === 0) {
        const finding = findings.find((one) => faults.some(({ byHand, isNamedBy }) => byHand !== undefined && isNamedBy(one)));
        expect(finding, 'advice for a person').toBeDefined();
        const fault = faults.find(({ isNamedBy }) => isNamedBy(finding));
        story.push(`by hand: ${fault.name}`);
        expect(finding.advice).toMatch(fault.byHand.advice);
        await fault.byHand.repair(finding);
        faults = faults.filter((other) => other !== fault);
      }
      await cluster.wait(SETTLE_MS);
    }

    expect(await doctor()).toEqual([]);
    const { read, acknowledged } = await cluster.records();
    expect(read).toEqual(acknowledged);
  },
);

test.each([1, 2, 3])('doctor does not take node %i for running just after its crash', async (id) => {
  const cluster = await startedCluster();
  cluster.machine(id).crash({ powerLost: false });
  const { findings } = JSON.parse((await cluster.run(`millrace doctor --json ${cluster.flags}`)).out);
  expect(findings.find(({ check }) => check === 'nodes')).toMatchObject({ nodeIds: [id], advice: expect.stringMatching(/^Start it/) });
});

test.each(seeds({ short: 6, full: 120 }))('doctor names exactly the dedicated controllers that are dead: seed %i', async (seed) => {
  const controllerIds = [11, 12, 13];
  const cluster = new SimulatedCluster(seed, { ...clusterShapes.separate, firstVoters: seed % 4 < 2 ? null : controllerIds });
  terminal.cluster = cluster;
  const { random } = cluster;
  cluster.hasAcls = random.below(2) === 0;
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(8_000);
  await cluster.createWithRecords('orders', 3);
  const doctor = async () => {
    const { out, tookMs } = await cluster.run(`millrace doctor --json ${cluster.flags}`);
    expect(tookMs).toBeLessThan(MAX_DOCTOR_MS);
    return JSON.parse(out).findings;
  };
  const drawnId = controllerIds[random.below(3)];
  const deadIds = seed % 2 === 0 ? [drawnId] : controllerIds.filter((id) => id !== drawnId);
  const failure = ['crash', 'power failure', 'freeze'][seed % 3];
  for (const id of deadIds) {
    if (failure === 'freeze') cluster.machine(id).pause(3_600_000);
    else cluster.machine(id).crash({ powerLost: failure === 'power failure' });
  }
  for (const delayMs of [random.below(5_000), SETTLE_MS]) {
    await cluster.wait(delayMs);
    const findings = await doctor();
    const story = `${delayMs} ms after the ${failure} of ${deadIds.join()}: ${JSON.stringify(findings)}`;
    const namedIds = findings.flatMap(({ nodeIds = [] }) => nodeIds).toSorted((left, right) => left - right);
    expect(namedIds, story).toEqual(deadIds);
    expect(findings[0], story).toMatchObject({ check: 'quorum', advice: expect.stringMatching(/start/i) });
    for (const { detail, nodeIds = [] } of findings) for (const id of nodeIds) expect(detail, story).toContain(String(id));
  }
  for (const id of deadIds) await cluster.restart(id);
  await cluster.wait(SETTLE_MS);
  expect(await doctor()).toEqual([]);
});

test('a node that super.users lacks at its first start is the one finding, and stays a risk with an ACL', async () => {
  allowLoggedErrors('deny the requests of this node');
  const cluster = new SimulatedCluster(1, clusterShapes.three);
  terminal.cluster = cluster;
  cluster.hasAcls = true;
  cluster.strangers.add(3);
  for (const id of cluster.ids) await cluster.start(id);
  await cluster.wait(20_000);
  const doctor = async () => JSON.parse((await cluster.run(`millrace doctor --json ${cluster.flags}`)).out).findings;
  const findings = await doctor();
  expect(findings).toMatchObject([{ title: 'The ACLs deny node 3', severity: 'error' }]);
  const command = findings[0].commands[0];
  // Each run tries the addresses in another order, and node 3 accepts connections without responding.
  for (let run = 0; run < 6; run++) expect(await cluster.run(`millrace topics --list ${cluster.flags}`)).toMatchObject({ code: 0 });
  expect(await cluster.run(command)).toMatchObject({ code: 0 });
  await cluster.wait(20_000);
  expect(await doctor()).toMatchObject([{ title: 'super.users lacks controller 3', severity: 'warning' }]);
});

test.each(['no', 'a cordoned', 'a drained'])(
  'the advice for a topic that needs all three brokers works with %s fourth one',
  async (fourth) => {
    const nodes = [1, 2, 3, 4].slice(0, fourth === 'no' ? 3 : 4).map((id) => ({ id, isBroker: true, isController: id < 4 }));
    const cluster = new SimulatedCluster(1, { name: '', nodes, firstVoters: null });
    terminal.cluster = cluster;
    const run = async (command: string) => {
      const result = await cluster.run(command);
      expect(result.code, result.err).toBe(0);
      await cluster.wait(5_000);
      return result.out;
    };
    const doctor = async () => JSON.parse(await run(`millrace doctor --json ${cluster.flags}`)).findings;
    for (const id of cluster.ids) await cluster.start(id);
    await cluster.wait(8_000);
    if (fourth === 'a cordoned') await run(`millrace configs --alter --broker 4 --add-config cordoned.log.dirs=* ${cluster.flags}`);
    if (fourth === 'a drained') await run(`millrace cluster drain --id 4 ${cluster.flags}`);
    await cluster.createWithRecords('orders', 3);
    await run(`millrace configs --alter --topic orders --add-config min.insync.replicas=3 ${cluster.flags}`);
    const [finding] = await doctor();
    if (fourth === 'no') await run(/`(.*)`/.exec(finding.advice)[1]);
    else {
      expect(finding.advice).toContain('For orders, that needs broker 4, which is cordoned.');
      await run(finding.commands[0]);
      await run((await doctor())[0].commands[0]);
    }
    expect(await doctor()).toEqual([]);
  },
);

test('topics --create warns of a topic that cannot lose a broker, on standard error only', async () => {
  const cluster = await startedCluster();
  const create = (factor: number) =>
    cluster.run(`millrace topics --create --topic rf${factor} --replication-factor ${factor} ${cluster.flags}`);
  expect(await create(1)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^Created topic rf1\.\s*$/),
    err: 'Warning: topic rf1 cannot lose a broker: with one replica, a partition goes offline if its broker fails.',
  });
  expect((await create(2)).err).toContain('writes with acks=all stop');
  expect(await create(3)).toMatchObject({ code: 0, err: '' });
});

test.each([1, 2, 3])(
  'with two frozen bootstrap servers beside voter %i, doctor leaves time for the start of its process',
  async (liveId) => {
    const cluster = await startedCluster();
    for (const id of voters) if (id !== liveId) cluster.machine(id).pause(3_600_000);
    // At the moment of the freeze, the live voter may still be the active controller.
    const atOnce = await cluster.run(`millrace doctor --json ${cluster.flags}`);
    expect(atOnce.tookMs).toBeLessThan(MAX_DOCTOR_MS - 1_500);
    expect(JSON.parse(atOnce.out).findings[0]).toMatchObject({ severity: 'error' });
    // Each run tries the addresses in another order.
    for (let run = 0; run < 40; run++) {
      const { out, tookMs } = await cluster.run(`millrace doctor --json ${cluster.flags}`);
      expect(tookMs).toBeLessThan(MAX_DOCTOR_MS - 1_500);
      expect(JSON.parse(out).findings[0]).toMatchObject({ title: 'No active controller' });
    }
  },
);

test('doctor names a slow disk, until it is fast again', async () => {
  const cluster = await startedCluster();
  const findings = async () => JSON.parse((await cluster.run(`millrace doctor --json ${cluster.flags}`)).out).findings;
  const changeMetadata = async (topic: string) => {
    await cluster.run(`millrace topics --create --topic ${topic} ${cluster.flags}`);
    await cluster.wait(15_000);
  };
  cluster.machine(1).disk.faults.syncMs = [1_100, 1_100];
  await changeMetadata('slow');
  expect(await findings()).toMatchObject([{ severity: 'warning', title: 'Broker 1', detail: expect.stringContaining('its disk is slow') }]);
  cluster.machine(1).disk.faults.syncMs = [1, 1];
  await changeMetadata('fast');
  expect(await findings()).toEqual([]);
});

test('doctor suggests a balance only if some disk has room', async () => {
  const cluster = await startedCluster();
  await cluster.run(`millrace topics --create --topic skewed --replica-assignment 1:2,1:2,1:2,1:2,1:2,1:2 ${cluster.flags}`);
  const commands = async (): Promise<string> => {
    const { findings } = JSON.parse((await cluster.run(`millrace doctor --json ${cluster.flags}`)).out);
    return findings.flatMap((finding) => (finding.check === 'disks' ? finding.commands : [])).join();
  };
  cluster.fullDisks.add(1);
  await cluster.wait(15_000);
  expect(await commands()).toContain('cluster balance');
  for (const id of cluster.ids) cluster.fullDisks.add(id);
  await cluster.wait(15_000);
  expect(await commands()).toMatch(/^(?!.*cluster balance)millrace log-dirs/);
});
