import { MetadataLoader, metadataRecord, type MetadataRecord } from '@millrace/metadata';
import { describe, expect, test } from 'vitest';
import { MetadataShell } from '../src/tools/metadata-shell/shell-commands.js';
import { fakeIo } from './fake-io.js';

const TOPIC_ID = 'RB8pVpbaRVS_wVQdAcwTyA';

function shell(isJson = false, more: readonly MetadataRecord[] = []) {
  const loader = new MetadataLoader();
  const partition = {
    partitionId: 0,
    topicId: TOPIC_ID,
    replicas: [3, 1],
    isr: [3],
    removingReplicas: [],
    addingReplicas: [],
    leader: 3,
    leaderEpoch: 2,
    partitionEpoch: 5,
  };
  const records = [
    metadataRecord('FeatureLevelRecord', 0, { name: 'metadata.version', featureLevel: 33 }),
    metadataRecord('TopicRecord', 0, { name: 'orders', topicId: TOPIC_ID }),
    metadataRecord('PartitionRecord', 0, partition),
    metadataRecord('ConfigRecord', 0, { resourceType: 2, resourceName: 'orders', name: 'retention.ms', value: '5' }),
    metadataRecord('ConfigRecord', 0, { resourceType: 4, resourceName: '', name: 'num.io.threads', value: '2' }),
    ...more,
  ];
  records.forEach((record, offset) => loader.replay(record, offset, 1));
  loader.publish();
  const io = fakeIo();
  const opened = new MetadataShell({ image: loader.image, lastTimestamp: 100 }, io, isJson);
  return { io, run: (line: string) => opened.run(line.split(' ')) };
}

describe('kafka-metadata-shell', () => {
  test("cat prints a partition in Kafka's words", () => {
    const { io, run } = shell();
    expect(run('cat /image/topics/byName/orders/0 /image/provenance')).toBe(true);
    expect(io.printed()).toMatch(
      /^PartitionRegistration\(replicas=\[3, 1\], directories=\[.*\], isr=\[3\], .*, leader=3, leaderRecoveryState=RECOVERED, leaderEpoch=2, partitionEpoch=5\)\noffset 4, epoch 1, time 1970-01-01T00:00:00\.1Z\[UTC\]\n$/,
    );
  });

  test('ls names the directories if there are several, and leaves out empty ones', () => {
    const { io, run } = shell();
    run('ls /image/topics');
    run('ls /image/configs/* /image/scram');
    expect(io.printed()).toBe(
      'byId\nbyName\nBROKER:\nnum.io.threads\n\nTOPIC:orders:\nretention.ms\n\nscram:\nSCRAM-SHA-256\nSCRAM-SHA-512\n',
    );
  });

  test.each([false, true])('hides passwords and the keys of SCRAM (JSON: %s)', (isJson) => {
    const key = Buffer.from('cafe', 'hex');
    const { io, run } = shell(isJson, [
      metadataRecord('ConfigRecord', 0, { resourceType: 4, resourceName: '1', name: 'listener.name.ssl.ssl.key.password', value: 'cafe' }),
      metadataRecord('UserScramCredentialRecord', 0, {
        name: 'alice',
        mechanism: 1,
        salt: key,
        storedKey: key,
        serverKey: key,
        iterations: 4096,
      }),
    ]);
    run('tree /image');
    expect(io.printed()).toMatch(/ssl\.key\.password.*alice.*4096/s);
    expect(io.printed()).not.toContain('cafe');
  });

  test('cd changes where paths begin', () => {
    const { io, run } = shell();
    run('cd /image/topics/byName');
    run('cd orders/../orders');
    run('pwd');
    run('find');
    run('cat id');
    expect(io.printed()).toBe(
      ['/image/topics/byName/orders', ...['', '/0', '/id', '/name'].map((name) => `/image/topics/byName/orders${name}`), TOPIC_ID, ''].join(
        '\n',
      ),
    );
    expect(run('cd id')).toBe(false);
    expect(io.complaints).toEqual(['cd: id: not a directory.']);
  });

  test('tree prints names and contents, and JSON with --json', () => {
    const { io, run } = shell();
    run('tree /image/configs');
    expect(io.printed()).toBe('BROKER:\n  num.io.threads:\n    2\nTOPIC:orders:\n  retention.ms:\n    5\n');
    const json = shell(true);
    json.run('tree /image/configs');
    expect(JSON.parse(json.io.printed())).toEqual({
      '/image/configs': { BROKER: { 'num.io.threads': '2' }, 'TOPIC:orders': { 'retention.ms': '5' } },
    });
  });

  test.each([
    ['/image/{acls,topics}/by*', 'byId:\n\nbyId:\norders'],
    ['/image/topics/byName/or?ers/i*', 'id\n'],
    ['/image/topics/byName/ord\\ers/name', 'name\n'],
  ])('finds %s', (path, start) => {
    const { io, run } = shell();
    expect(run(`ls ${path}`)).toBe(true);
    expect(io.printed().replaceAll(TOPIC_ID, '')).toContain(start.split('\n')[0]);
  });

  test.each([
    ['cat nope', 'cat: nope: no such file or directory.'],
    ['cat /image', 'cat: /image: Is a directory'],
    ['bogus', 'Unknown command bogus. Expected one of cat, cd, exit, find, help, history, ls, man, pwd, tree'],
    ['man bogus', 'man: unknown command bogus.'],
  ])('fails for %j', (line, message) => {
    const { io, run } = shell();
    expect(run(line)).toBe(false);
    expect(io.complaints.join()).toContain(message);
  });
});
