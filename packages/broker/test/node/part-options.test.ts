/** Settings of the file reach the parts of a node. */
import { expect, test } from 'vitest';
import { tellCluster } from '../cluster-story.js';
import { withBroker } from '../story.js';

test.each([
  [{}, 0],
  [{ 'metadata.max.idle.interval.ms': '0' }, 0],
  [{ 'metadata.max.idle.interval.ms': '1000' }, 10],
])('with %j all nodes of an idle cluster get %i records in ten seconds', (properties, records) =>
  tellCluster(3, properties, async (story) => {
    const offsets = (): number[] => story.members.map(({ id }) => story.node(id).node.image.offset);
    await story.wait(3000);
    const before = offsets();
    await story.wait(10_000);
    expect(offsets()).toEqual(before.map((offset) => offset + records));
  }),
);

test('the controller logs decisions that take controller.performance.always.log.threshold.ms', () =>
  withBroker({}, async (story) => {
    expect(story.host.logger.lines.join()).not.toContain('a decision of the controller took');
    await story.restart({ 'controller.performance.always.log.threshold.ms': '0' });
    expect(story.host.logger.lines.join()).toContain('a decision of the controller took');
  }));
