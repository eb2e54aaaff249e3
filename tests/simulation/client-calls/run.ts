/**
 * Programs that use our own API or that of kafkajs as applications do: their calls overlap and are not awaited, and they close at any
 * moment. The seed chooses the API, the story, the options, the latency and the outages.
 */
import { warmUp } from '../warm-up.js';
import { batches } from './batches.js';
import { group } from './consumers.js';
import { jobs } from './jobs.js';
import { loops } from './loops.js';
import { sends, transactions } from './producers.js';
import { Scene } from './scene.js';
import { seeks } from './seeks.js';
import { starts } from './starts.js';

const stories = [sends, transactions, group];

/** Returns the number of checked records. @throws Error that names the broken guarantee, the choices and the faults */
export async function runClientCalls(seed: number): Promise<number> {
  await warmUp();
  // Only our own API has `stopAtEnd` and loops, and that has the odd seeds.
  const story = seed % 8 === 7 ? jobs : seed % 8 === 1 ? loops : stories[seed % stories.length]!;
  const checked = (await tell(seed, story)) + (await tell(seed, batches)) + (seed % 3 === 0 ? await tell(seed, seeks) : 0);
  // The kafkajs package has fewer choices in this story, so half of its seeds suffice.
  return seed % 4 === 0 ? checked : checked + (await tell(seed, starts));
}

async function tell(seed: number, story: (scene: Scene) => Promise<number>): Promise<number> {
  const scene = new Scene(seed, seed % 2 === 0 ? 'kafkajs' : 'millrace');
  try {
    return await scene.simulation.complete(
      scene.start().then(() => story(scene)),
      { maxTimeMs: 300_000, maxEvents: 300_000 },
    );
  } catch (error) {
    throw new Error(`seed ${seed}, ${scene.api}, ${story.name}: ${(error as Error).message}\n  ${scene.notes.join('; ')}`, {
      cause: error,
    });
  }
}
