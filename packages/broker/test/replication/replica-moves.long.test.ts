import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { batch, valuesIn, withBroker } from '../story.js';
import { directories, move, otherPath, pathOf, until } from './moved-replicas.js';

describe('a crash during a move', () => {
  // Each round crashes at a later file call, until the move ends before the crash.
  test.each([{ powerLost: false }, { powerLost: true }])('loses no record ($powerLost)', async (options) => {
    let isOver = false;
    let crashes = 0;
    for (let nth = 1; !isOver; nth++) {
      await withBroker(directories, async (story) => {
        await story.createTopic('t');
        for (const value of ['a', 'b', 'c']) await story.produceTo('t', 0, batch([value]));
        const to = otherPath(story);
        const isMoved = (): boolean => {
          const { directories } = story.node.node.logs;
          return directories.every(({ path, logs, futureLogs }) => logs.has('t-0') === (path === to) && futureLogs.size === 0);
        };
        story.host.crashAtFileCall(nth, options);
        await move(story, to).catch(() => {});
        await until(story, () => story.host.crashed || isMoved());
        isOver = !story.host.crashed;
        if (!isOver) crashes++;
        await story.killAndStart();
        // What was flushed before the crash counts as committed when this process has flushed it, too.
        await until(story, () => story.partition('t', 0)!.log.highWatermark >= 3);
        expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:a', '1:b', '2:c']);
        expect(await story.produceTo('t', 0, batch(['d']))).toMatchObject({ errorCode: 0, baseOffset: 3 });
        expect(await move(story, to)).toBe(ErrorCode.NONE);
        await until(story, () => pathOf(story) === to && story.node.node.logs.futureLogs().length === 0);
        await story.restart();
        expect(pathOf(story)).toBe(to);
        expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:a', '1:b', '2:c', '3:d']);
      });
    }
    expect(crashes).toBeGreaterThan(10);
  });
});
