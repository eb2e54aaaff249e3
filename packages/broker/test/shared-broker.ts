/** One broker for all cases of a table. Starting it takes far longer than a request. */
import { Simulation } from '@millrace/platform/simulated';
import { afterAll, beforeAll } from 'vitest';
import { type Properties, Story } from './story.js';

export type OnBroker = <Result>(run: (story: Story) => Promise<Result>) => Promise<Result>;

/** Call it at the top of a file or in `describe`. The cases must not depend on each other. */
export function sharedBroker(properties: Properties = {}, prepare: (story: Story) => Promise<unknown> = async () => {}): OnBroker {
  const simulation = new Simulation(1);
  const story = new Story(simulation, properties);
  beforeAll(async () => {
    await simulation.complete(story.start());
    await simulation.complete(prepare(story));
  });
  afterAll(() => simulation.complete(story.stop()));
  return (run) => simulation.complete(run(story));
}
