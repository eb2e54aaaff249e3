import { expect, test } from 'vitest';
import { autoCount, coresOfQuota } from '../../src/processes/auto-count.js';
import { parseProcessFlags } from '../../src/processes/process-flags.js';

test('takes its flags in both forms, prefers them to variables, and leaves the other arguments', () => {
  const environment = { MILLRACE_PROCESSES: '9', MILLRACE_PROCESS_ID_STEP: '50', MILLRACE_PROCESS_PORT_STEP: '' };
  expect(parseProcessFlags(['a', '--processes', 'auto', '--override=x=y'], environment)).toEqual({
    count: 'auto',
    idStep: 50,
    portStep: null,
    others: ['a', '--override=x=y'],
  });
  expect(parseProcessFlags(['--process-port-step=2'], environment)).toEqual({ count: 9, idStep: 50, portStep: 2, others: [] });
});

test.each([
  [['--processes'], {}, '--processes : expected auto or a whole number from 1 to 64'],
  [['--processes=0'], {}, '--processes 0: expected auto or a whole number from 1 to 64'],
  [['--processes', '65'], {}, '--processes 65: expected auto or a whole number from 1 to 64'],
  [[], { MILLRACE_PROCESSES: '1.5' }, 'MILLRACE_PROCESSES=1.5: expected auto or a whole number from 1 to 64'],
  [['--processes=2', '--process-port-step=-1'], {}, '--process-port-step -1: expected a whole number from 1 to 65535'],
  [['--process-id-step=5'], {}, '--process-id-step and --process-port-step need --processes'],
  [['--process', '2'], {}, 'Unknown option --process.'],
])('refuses %j with %j', (args, environment, message) => {
  expect(() => parseProcessFlags(args, environment)).toThrow(message);
});

test.each([
  [0.5, 64, 1],
  [2, 64, 2],
  [2.5, 64, 2],
  [4, 64, 4],
  [8, 64, 4],
  [16, 64, 8],
  [16, 3.5, 3],
  [16, 0.25, 1],
  [512, 1024, 64],
])('auto gives %d cores with %d GiB %d processes', (cores, gibibytes, count) => {
  expect(autoCount({ cores, memoryBytes: gibibytes * 1024 ** 3 })).toBe(count);
});

test.each([
  [{ 'cpu.max': '250000 100000\n' }, 2.5],
  [{ 'cpu.max': 'max 100000\n' }, Infinity],
  [{ 'cpu/cpu.cfs_quota_us': '300000\n', 'cpu/cpu.cfs_period_us': '100000\n' }, 3],
  [{ 'cpu/cpu.cfs_quota_us': '-1\n', 'cpu/cpu.cfs_period_us': '100000\n' }, Infinity],
  [{}, Infinity],
])('reads the quota %j as %d cores', (files: Record<string, string>, cores) => {
  const textOf = (path: string): string => files[path.replace('/sys/fs/cgroup/', '')]!;
  expect(coresOfQuota({ exists: (path) => textOf(path) !== undefined, readText: textOf })).toBe(cores);
});
