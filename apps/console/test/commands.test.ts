import { expect, test } from 'vitest';
import { alterTopic, deleteGroup, electLeaders, resetOffsets, saveConnector } from '../src/commands.js';

const cluster = { bootstrapServers: 'a:9092,b:9092', isSecured: false };
const ELECTION = '--bootstrap-server a:9092 --election-type preferred --path-to-json-file partitions.json';

const plan = [0, 2].map((partition) => ({ topic: 'jobs', partition, from: 9, to: 4 }));
const RESET = '--bootstrap-server a:9092 --reset-offsets --group g';

test.each([
  [
    'the shift of a share group',
    resetOffsets('g', 'share', { topic: 'jobs', to: 'shift', value: -5 }, plan),
    `printf '%s\\n' jobs,0,4 jobs,2,4 > offsets.csv\nkafka-share-groups.sh ${RESET} --from-file offsets.csv --execute`,
    `Set-Content offsets.csv "jobs,0,4","jobs,2,4"\nkafka-share-groups.bat ${RESET} --from-file offsets.csv --execute`,
  ],
  [
    'a name',
    deleteGroup("Zoé's group", 'consumer'),
    `kafka-consumer-groups.sh --bootstrap-server a:9092 --delete --group 'Zoé'\\''s group'`,
    `kafka-consumer-groups.bat --bootstrap-server a:9092 --delete --group "Zoé's group"`,
  ],
  [
    'a file',
    electLeaders([]),
    `echo '{"partitions":[]}' > partitions.json\nkafka-leader-election.sh ${ELECTION}`,
    `Set-Content partitions.json '{"partitions":[]}'\nkafka-leader-election.bat ${ELECTION}`,
  ],
  [
    'a request',
    saveConnector('http://c', 'n', { a: "it's" }, false),
    `curl -X PUT -H 'Content-Type: application/json' http://c/connectors/n/config -d '{"a":"it'\\''s"}'`,
    `Invoke-RestMethod -Method Put -ContentType "application/json; charset=utf-8" http://c/connectors/n/config -Body '{"a":"it''s"}'`,
  ],
])("a command with %s suits the shell of the user's machine", (_name, command, inSh, inPowerShell) => {
  expect([command(cluster), command({ ...cluster, isOnWindows: true })]).toEqual([inSh, inPowerShell]);
});

test.each([
  ['orders', 'compact,delete', 'orders --bootstrap-server a:9092 --config cleanup.policy=compact,delete'],
  ['orders', null, 'orders --bootstrap-server a:9092 --delete-config cleanup.policy'],
  ['-orders', null, '--bootstrap-server a:9092 --delete-config cleanup.policy -- -orders'],
])('shows the short command for the topic %s and the value %s', (topic, value, rest) => {
  expect(alterTopic(topic, { name: 'cleanup.policy', value })(cluster)).toBe(`millrace topics alter ${rest}`);
});
