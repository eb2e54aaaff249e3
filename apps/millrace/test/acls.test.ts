import type { Acl } from '@millrace/admin';
import { describe, expect, test } from 'vitest';
import { aclsOptions, runAcls } from '../src/tools/acls.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const acl: Acl = {
  resourceType: 'topic',
  resourceName: 't',
  patternType: 'literal',
  principal: 'User:alice',
  host: '*',
  operation: 'read',
  permission: 'allow',
};

const properties = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS' };

async function acls(args: string, { existing = [] as Acl[], input = [] as string[], file = '' } = {}) {
  const io = { ...fakeIo({ input }), readText: () => file };
  const options = aclsOptions(args.split(' '), io);
  const admin = await brokerWith({ properties, prepare: async (setup) => existing.length > 0 && setup.createAcls(existing) });
  await runAcls(options, admin, io);
  const changes = admin.calls.filter(([name]) => name !== 'describeAcls').map(([name, list]) => [name, ...(list as Acl[]).map(short)]);
  return { printed: io.printed(), complaints: io.complaints, changes };
}

const short = ({ resourceType, resourceName, principal, host, operation, permission }: Partial<Acl>): string =>
  [resourceType, resourceName, principal, host, operation, permission].filter((part) => part !== undefined).join(' ');

describe('kafka-acls', () => {
  test('adds ACLs that do not exist yet', async () => {
    const { printed, changes } = await acls('--add --topic t --allow-principal User:alice --operation Read --operation DescribeConfigs', {
      existing: [acl],
    });
    const entry = (operation: string) => `(principal=User:alice, host=*, operation=${operation}, permissionType=ALLOW)`;
    const pattern = 'ResourcePattern(resourceType=TOPIC, name=t, patternType=LITERAL)';
    expect(printed).toBe(
      `Acl (pattern=${pattern}, entry=${entry('READ')}) already exists.\n` +
        `Adding ACLs for resource \`${pattern}\`: \n \t${entry('DESCRIBE_CONFIGS')}\n\n`,
    );
    expect(changes).toEqual([['createAcls', 'topic t User:alice * describe-configs allow']]);
  });

  test('adds the ACLs that it has listed, the denials first', async () => {
    const existing: Acl[] = [acl, { ...acl, resourceType: 'group', permission: 'deny' }];
    const { printed: file } = await acls('--list --json', { existing });
    expect((await acls('--add --file acls.json', { file })).changes).toEqual([
      ['createAcls', 'group t User:alice * read deny'],
      ['createAcls', 'topic t User:alice * read allow'],
    ]);
  });

  test("reads Kafka's spellings from a file", async () => {
    const spelled = { resourceType: 'TOPIC', patternType: 'LITERAL', operation: 'DESCRIBE_CONFIGS', permission: 'Deny' };
    expect((await acls('--add --file a', { file: JSON.stringify([{ ...acl, ...spelled }]) })).changes).toEqual([
      ['createAcls', 'topic t User:alice * describe-configs deny'],
    ]);
  });

  test.each([
    ['--add --file a', 'Current ACLs', 'a, line 1: not valid JSON'],
    ['--add --file a', '{}', 'expected a list of ACLs'],
    ['--add --file a', JSON.stringify([acl, { ...acl, permission: 'Forbid' }]), '$[1].permission="Forbid": expected allow, deny'],
    ['--add --file a', JSON.stringify([acl, { ...acl, principal: 'bob' }]), '$[1].principal="bob": expected principalType:principalName'],
    ['--add --file a', JSON.stringify([acl, { ...acl, resourceName: '' }]), '$[1].resourceName="": expected a name'],
    ['--add --file a', JSON.stringify([acl, { ...acl, resourceType: 'cluster' }]), '$[1].resourceName="t": expected kafka-cluster'],
    ['--add --file a', JSON.stringify([acl, { ...acl, host: '' }]), '$[1].host="": expected'],
    ['--add --file a', JSON.stringify([acl, { ...acl, host: '10.0.0.0/33' }]), '$[1].host="10.0.0.0/33": expected'],
    ['--add --file a --topic t', '[]', 'the file names all resources'],
    ['--add --file a --allow-host 10.0.0.1', '[]', 'the file names all resources'],
    ['--add --file a --resource-pattern-type prefixed', '[]', 'the file names all resources'],
    ['--remove --file a', '[]', 'only available if --add'],
  ])('refuses %s with %s', (args, file, message) => expect(acls(args, { file })).rejects.toThrow(message));

  test('warns of a principal that matches nobody', async () => {
    expect((await acls('--add --topic t --allow-principal user:alice')).complaints.join()).toContain('Write User:alice');
  });

  test.each([
    ['::1', 'this address matches only if it is written as 0:0:0:0:0:0:0:1'],
    ['app.example', 'a host matches only as an IP address'],
  ])('refuses to add the host %s, which matches no client, but removes it', async (host, reason) => {
    const flags = `--topic t --deny-principal User:a --deny-host ::1/128 --deny-host ${host}`;
    await expect(acls(`--add ${flags}`)).rejects.toThrow(`Nothing was changed: ACLs for the host ${host} would have no effect: ${reason}`);
    expect((await acls(`--remove --force ${flags}`)).changes.join()).toContain(`User:a ${host} all deny`);
  });

  test('knows what producers and consumers need', async () => {
    const { changes } = await acls('--add --producer --consumer --topic t --group g --idempotent --allow-principal User:a');
    const allowed = (resource: string, ...names: string[]) => ['createAcls', ...names.map((name) => `${resource} User:a * ${name} allow`)];
    expect(changes).toEqual([
      allowed('topic t', 'write', 'describe', 'create', 'read'),
      allowed('cluster kafka-cluster', 'idempotent-write'),
      allowed('group g', 'read'),
    ]);
  });

  test('asks before it removes ACLs, except with --force', async () => {
    const two = '--remove --topic t --topic u';
    expect((await acls(two, { input: ['n\ny\n'] })).changes).toEqual([['deleteAcls', 'topic u']]);
    expect((await acls(two)).changes).toEqual([]);
    expect((await acls(`${two} --force`)).changes).toEqual([['deleteAcls', 'topic t'], ['deleteAcls', 'topic u']]); // prettier-ignore
    const denied = await acls('--remove --cluster --deny-principal User:b --deny-host 10.0.0.1', { input: ['y'] });
    expect(denied.changes).toEqual([['deleteAcls', 'cluster kafka-cluster User:b 10.0.0.1 all deny']]);
  });

  test('lists ACLs by resource, also of one principal', async () => {
    const existing: Acl[] = [acl, { ...acl, principal: 'User:bob' }];
    const { printed } = await acls('--list --principal User:bob', { existing });
    expect(printed).toBe(
      'ACLs for principal `User:bob`\nCurrent ACLs for resource `ResourcePattern(resourceType=TOPIC, name=t, patternType=LITERAL)`:\n' +
        '\t(principal=User:bob, host=*, operation=READ, permissionType=ALLOW)\n\n',
    );
    // The broker lists ACLs in the order of their random IDs.
    const listed = JSON.parse((await acls('--list --json', { existing })).printed);
    expect(listed.toSorted((a, b) => a.principal.localeCompare(b.principal))).toEqual(existing);
  });

  test.each([
    ['--topic t', 'Command must include exactly one action: --list, --add or --remove'],
    ['--add --topic t', 'You must specify one of: --allow-principal, --deny-principal'],
    ['--add --allow-principal User:a', 'You must provide at least one resource'],
    ['--add --topic t --allow-principal alice', 'principalType:principalName'],
    ['--add --group g --allow-principal User:a --operation Write', 'ResourceType GROUP only supports operations ALL, READ'],
    ['--add --topic t --allow-principal User:a --operation Fly', 'Unknown operation Fly'],
    ['--add --topic t --allow-principal User:a --resource-pattern-type match', 'not valid when adding'],
    ['--add --consumer --topic t --allow-principal User:a', 'With --consumer you must specify'],
    ['--list --producer --topic t', "Option --producer can't be used with option --list"],
  ])('refuses %j', async (args, message) => await expect(acls(args)).rejects.toThrow(message));
});
