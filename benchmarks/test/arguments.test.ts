import { describe, expect, test } from 'vitest';
import { ArgumentError, clusterParts, parseArguments, allParts } from '../src/arguments.js';

function refusal(...argv: string[]): string {
  try {
    parseArguments(argv);
  } catch (error) {
    expect(error).toBeInstanceOf(ArgumentError);
    return (error as Error).message;
  }
  return 'accepted';
}

describe('the command line', () => {
  test('measures everything by default', () => {
    expect(parseArguments([])).toMatchObject({ quick: false, only: allParts, json: null, compare: null, broker: null, source: false });
  });

  test('accepts values after a space or an equals sign', () => {
    const spaced = parseArguments(['--quick', '--json', 'out.json', '--compare', 'kafka.example:9092', '--compare-pid', '42']);
    const equal = parseArguments(['--quick', '--json=out.json', '--compare=kafka.example:9092', '--compare-pid=42']);
    expect(spaced).toEqual(equal);
    expect(spaced).toMatchObject({ quick: true, json: 'out.json', compare: { host: 'kafka.example', port: 9092 }, comparePid: 42 });
  });

  test('sorts the parts and removes duplicates', () => {
    expect(parseArguments(['--only', 'latency,produce,latency']).only).toEqual(['produce', 'latency']);
  });

  test('measures clusters on request, also only in part', () => {
    expect(parseArguments([]).cluster).toBeNull();
    expect(parseArguments(['--cluster']).cluster).toEqual(clusterParts);
    expect(parseArguments(['--only', 'controller,catch-up', '--cluster']).cluster).toEqual(['catch-up', 'controller']);
  });

  test('--quick runs only the overview, unless a flag is for the tables', () => {
    expect(parseArguments(['--quick', '--directory=/data', '--rounds=2']).only).toEqual(['overview']);
    for (const flag of ['--only=all', '--json=a', '--loads=go', '--compare=a:1', '--broker=a:1', '--warm-pages'])
      expect(parseArguments(['--quick', flag]).only).toEqual(allParts);
  });

  test("accepts the user's cluster", () => {
    const options = parseArguments(['--bootstrap-server=a:1,b:2', '--rate=max', '--workload=keys', '--client-processes=8']);
    expect(options).toMatchObject({ bootstrapServer: 'a:1,b:2', rate: 0, workloads: ['keys'], clientProcesses: 8 });
  });

  test('takes a target for the sizing, alone or in the overview', () => {
    const flags = '--record-size=200 --partitions=12 --replication-factor=2 --readers=3 --producers=40 --linger-ms=0 --machines=5';
    const target = { megabytes: 2.5, recordBytes: 200, partitions: 12, replicas: 2, readers: 3, producers: 40, lingerMs: 0, machines: 5 };
    expect(parseArguments(['--throughput=2.5', ...flags.split(' ')])).toMatchObject({ isOnlySizing: true, target });
    expect(parseArguments(['sizing', '--rounds=2', '--seconds=5'])).toMatchObject({ isOnlySizing: true, target: { megabytes: 50 } });
    expect(parseArguments(['--quick', '--throughput=9'])).toMatchObject({ isOnlySizing: false, target: { megabytes: 9 } });
  });

  test("the limits of a target do not apply to the user's cluster", () => {
    expect(refusal('--bootstrap-server=a:1', '--replication-factor=5', '--partitions=20000')).toBe('accepted');
  });

  test('accepts an IPv6 address in brackets', () => {
    expect(parseArguments(['--broker', '[::1]:9092']).broker).toEqual({ host: '::1', port: 9092 });
  });

  test.each([
    [['--fast'], "Unknown option '--fast'; --help lists the options"],
    [['produce'], "Unexpected argument 'produce'; --help lists the options"],
    [['--cluster', '--warm-pages'], '--warm-pages cannot be used with --cluster'],
    [['--json'], "Option '--json <value>' argument missing; --help lists the options"],
    [['--json='], '--json needs a value; --help lists the options'],
    [['--quick=yes'], "Option '--quick' does not take an argument; --help lists the options"],
    [
      ['--only', 'produce,consume'],
      '--only: "consume" is not one of limits, applications, micro, produce, fetch, tls, latency, start, memory, librdkafka, counts, overview',
    ],
    [
      ['--only', 'produce,'],
      '--only: "" is not one of limits, applications, micro, produce, fetch, tls, latency, start, memory, librdkafka, counts, overview',
    ],
    [['--compare', 'kafka'], '--compare: "kafka" is not an address (host:port)'],
    [['--compare', 'kafka:0'], '--compare: "kafka:0" is not an address (host:port)'],
    [['--compare', 'kafka:70000'], '--compare: "kafka:70000" is not an address (host:port)'],
    [['--compare', '::1:9092'], '--compare: "::1:9092" is not an address (host:port)'],
    [['--compare', 'a:1', '--compare-pid', 'x'], '--compare-pid: "x" is not a process ID'],
    [['--compare-pid', '1'], '--compare-pid needs --compare'],
    [['--broker-pid', '1'], '--broker-pid needs --broker'],
    [['--cluster', '--only', 'produce'], '--only: "produce" is not one of replication, catch-up, reassignment, controller, failover'],
    [['--cluster', '--rounds', '0'], '--rounds: "0" is not a whole number from 1'],
    [['--seconds', '0'], '--seconds: "0" is not a number from 0.1 to 3600'],
    [['--cluster', '--seconds=2'], '--seconds cannot be used with --cluster'],
    [['--only', 'micro', '--loads', 'go'], '--loads needs the part applications, without --cluster, --compare and --broker'],
    [['--cluster', '--compare', 'a:1'], '--cluster starts its own brokers: leave out --broker and --compare'],
    [['--broker', 'a:1', '--source'], '--source cannot be used with --broker'],
    [['--rate=5'], '--rate needs --bootstrap-server'],
    [['--rate=0'], '--rate: "0" is not a number of records per second, or max'],
    [['--bootstrap-server=a:1,b'], '--bootstrap-server: "b" is not an address (host:port)'],
    [['--bootstrap-server=a:1', '--only=fetch'], '--only cannot be used with --bootstrap-server'],
    [['--bootstrap-server=a:1', '--json=a'], '--json is for the tables: this run writes report.json to --report DIR'],
    [['--only=fetch', '--report=a'], '--report needs the part overview or --bootstrap-server'],
    [['--quick', '--record-size=7'], '--record-size: "7" is not a number of bytes from 8 to 1000000'],
    [['--quick', '--record-size=1k'], '--record-size: "1k" is not a number of bytes from 8 to 1000000'],
    [['--quick', '--compression=zip'], '--compression: "zip" is not one of none, gzip, snappy, lz4, zstd'],
    [['--partitions=3'], '--partitions needs sizing, --quick, --only overview or --bootstrap-server'],
    [['--quick', '--max-gigabytes=1'], '--max-gigabytes needs --bootstrap-server'],
    [['--bootstrap-server=a:1', '--max-gigabytes=0'], '--max-gigabytes: "0" is not a number above 0'],
    [['--throughput=50MB'], '--throughput: "50MB" is not a number above 0'],
    [['--throughput=0'], '--throughput: "0" is not a number above 0'],
    [['--throughput=50000000'], '--throughput 50000000: expected at most 100000; the unit is MB/s'],
    [['--throughput=0.001'], '--throughput 0.001: this is less than one record of 1024 bytes per second'],
    [['sizing', '--replication-factor=4'], '--replication-factor 4: expected at most 3, because sizing runs three nodes'],
    [['sizing', '--machines=2'], '--machines 2: 3 replicas need 3 machines; or lower --replication-factor'],
    [['sizing', '--readers=0'], '--readers: "0" is not a whole number from 1'],
    [['sizing', '--readers=21'], '--readers 21: expected at most 20; count consumer groups, not their members'],
    [['sizing', '--partitions=10001'], '--partitions 10001: expected at most 10000'],
    [['sizing', '--linger-ms=0.5'], '--linger-ms: "0.5" is not a whole number of milliseconds'],
    [
      ['sizing', '--bootstrap-server=a:1'],
      '--bootstrap-server cannot be used with sizing, which starts its own brokers and writes a report',
    ],
    [['--readers=2'], '--readers needs sizing, --quick or --only overview'],
    [['--readers=2', '--bootstrap-server=a:1'], '--readers cannot be used with --bootstrap-server'],
    [['--client-processes=257'], '--client-processes can be at most 256'],
  ])('refuses %j in one line', (argv, message) => {
    expect(refusal(...argv)).toBe(message);
  });
});
