/** Notices that the name of a table drops what tells two topics apart, such as the schema. Their rows would replace each other. */
import type { Target, TargetTable } from './target-table.js';

/** @throws TableError if the table has the records of another topic, and no merge is meant */
export async function checkTopic(table: TargetTable, topic: string, { notes, settings }: Target): Promise<void> {
  const merges = settings['merge.enabled'];
  // A name without a placeholder is one table for all topics.
  if (merges === true || (merges === null && !settings['table.name.format'].includes('${'))) return;
  if (notes.firstTopicOf(table.name) === null)
    await table.underLock(async () => {
      await notes.refresh();
      if (notes.firstTopicOf(table.name) === null) notes.setFirstTopic(table.name, topic);
      await notes.save();
    });
  const first = notes.firstTopicOf(table.name) ?? topic;
  if (first === topic) return;
  const remedy = `leave ${topic} out of this sink's topics, and copy it with a sink that gives its table another name. If the rows belong in one table, set merge.enabled=true`;
  throw table.errorOf({ problem: `it takes the records of ${first}, whose rows those of ${topic} could replace`, remedy }, true);
}
