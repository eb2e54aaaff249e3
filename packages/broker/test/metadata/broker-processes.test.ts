/** How a controller learns that the process of a broker has ended. */
import { expect, test } from 'vitest';
import { BrokerProcesses } from '../../src/metadata/broker-processes.js';
import { withBroker } from '../story.js';

test('reports a broker as ended once its announced connection has closed and its listener refuses connections', () =>
  withBroker({}, async (story) => {
    const { image } = story.node.node;
    const { id: brokerId, epoch: brokerEpoch } = [...image.brokers.values()][0]!;
    const announcement = { brokerId, brokerEpoch, listenerName: 'PLAINTEXT' };
    const ended: number[] = [];
    const processes = new BrokerProcesses(
      story.simulation.node('controller').platform,
      () => image,
      (process) => ended.push(process.brokerId),
    );
    const connection = { isClosed: false, closeListeners: new Map<string, () => void>() };
    // A repeated announcement belongs to the same process.
    for (let count = 0; count < 2; count++) expect(processes.noteAnnouncement(announcement, connection)).toBe(true);
    await story.stop();
    await story.wait(1000);
    expect(ended).toEqual([]);
    for (const listener of connection.closeListeners.values()) listener();
    await story.wait(1000);
    expect(ended).toEqual([brokerId]);
    expect(processes.ended).toMatchObject([announcement]);
    await story.start();
  }));
