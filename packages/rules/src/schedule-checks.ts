/** Scheduled records are only delivered while a scheduler runs, and neither their producer nor their readers can see that none does. */
import type { ClusterFacts } from './cluster-facts.js';
import { type Finding, remedy } from './finding.js';

export function missingSchedulers({ unreadSchedules = [], partitions }: ClusterFacts): Finding[] {
  return unreadSchedules.map(({ topic, target }) => {
    const exists = partitions.some((one) => one.topic === target);
    return {
      check: 'schedules',
      severity: 'warning',
      title: `No scheduler runs for topic ${target}`,
      detail: `records were scheduled in ${topic}, and the pending ones are not delivered${exists ? '' : `. The topic ${target} does not exist, so its name may be misspelled`}`,
      advice: `Start new Scheduler({ topic: '${target}' }) of @millrace/streams in one of your processes.`,
      lastResort: remedy('If nobody needs these records, delete their topic:', ['topics', 'delete', topic]),
      topics: [topic],
    };
  });
}
