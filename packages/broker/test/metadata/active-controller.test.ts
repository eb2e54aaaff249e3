/** Decisions of the controller that fail. */
import { metadataRecord } from '@millrace/metadata';
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { Log } from '@millrace/storage';
import { expect, onTestFinished, test, vi } from 'vitest';
import { tellCluster } from '../cluster-story.js';
import { withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

test('rejects if the decision throws', () =>
  withBroker({}, async ({ node }) => {
    const decided = node.activeController!.decide(() => {
      throw new Error('of no use');
    });
    await expect(decided).rejects.toThrow('of no use');
  }));

test('does not append records that do not fit the image, which would prevent the next start', () =>
  withBroker({}, async (story) => {
    const before = await story.createTopic('before');
    const misfit = metadataRecord('RemoveTopicRecord', 0, { topicId: 'AAAAAAAAAAAAAAAAAAAABQ' });
    await expect(story.node.activeController!.decide(() => ({ records: [misfit], events: [], response: null }))).rejects.toThrow(
      /AAAAAAAAAAAAAAAAAAAABQ/,
    );
    const after = await story.createTopic('after');
    await story.restart();
    expect([await story.topicId('before'), await story.topicId('after'), await story.topicId('neither')]).toEqual([
      before,
      after,
      ZERO_UUID,
    ]);
  }));

test('a refused append leaves the image unchanged', () =>
  withBroker({}, async (story) => {
    expectLoggedErrors(...ofFailedDisks);
    const { node, activeController } = story.node;
    const { topics } = node.image;
    story.host.disk.failNext('write', 'EIO', '__cluster_metadata-0');
    await expect(
      activeController!.decide((controller, context) => {
        const topic = { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
        return controller.createTopics({ topics: [topic], timeoutMs: 1000 }, context);
      }),
    ).rejects.toMatchObject({ code: ErrorCode.NOT_CONTROLLER });
    await story.node.failed;
    await expect(activeController!.decide((controller) => controller.deleteTopics({ topics: [], timeoutMs: 1000 }))).rejects.toMatchObject({
      code: ErrorCode.NOT_CONTROLLER,
    });
    expect(node.image.topics).toBe(topics);
  }));

test('sends a request to the next controller if the disk has failed before the append', () =>
  withBroker({}, async (story) => {
    expectLoggedErrors('cannot append to the metadata log');
    const append = vi.spyOn(Log.prototype, 'append').mockReturnValueOnce({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
    onTestFinished(() => append.mockRestore());
    const records = [metadataRecord('NoOpRecord', 0, {})];
    await expect(story.node.activeController!.decide(() => ({ records, events: [], response: null }))).rejects.toMatchObject({
      code: ErrorCode.NOT_CONTROLLER,
    });
  }));

test('does not confirm a change whose append ends its leadership', () =>
  tellCluster(3, {}, async (story) => {
    const { leaderId } = story.node(1).node.quorum;
    const { host } = story.member(leaderId);
    const topic = { name: 'lost', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const create = (controller, context) => controller.createTopics({ topics: [topic], timeoutMs: 1000 }, context);
    let outcome = 'pending';
    // The process pauses within the request, so the append is where the quorum notices that its followers have left.
    host.platform.timers.schedule(1, () => {
      host.pause(8_000);
      story
        .node(leaderId)
        .activeController.decide(create)
        .then(
          () => (outcome = 'confirmed'),
          (error) => (outcome = error.code),
        );
    });
    await story.wait(20_000);
    await story.createTopic('later');
    await story.wait(1_000);
    expect(story.node(leaderId).node.image.topicByName('lost')).toBeUndefined();
    expect(outcome).toBe(ErrorCode.NOT_CONTROLLER);
  }));
