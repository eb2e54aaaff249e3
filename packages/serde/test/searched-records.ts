/** The texts that a build writes for random schemas. `released/searched-records.json` has those of Millrace 0.5. */
import { libraries, RandomStandardSchema } from './random-standard-schema.js';

export async function searchedRecords({ defineTopic, jsonSerializer }, newRegistry): Promise<Record<string, string[]>> {
  const texts = {};
  for (const library of libraries) {
    for (let seed = 1; seed <= 12; seed++) {
      const random = new RandomStandardSchema(library, seed);
      const schema = random.build();
      const given = random.shuffled(random.sample().given);
      const writes = 'input';
      const { key, value } = await defineTopic('t', { key: schema, value: schema, writes }).encode({ key: given, value: given });
      const records = [key, value];
      for (const part of ['key', 'value']) {
        const serializer = jsonSerializer({ registry: newRegistry(), schema, part, writes, onWarning() {} });
        records.push(
          await serializer.serialize('t', given).then(
            (bytes) => bytes.subarray(5),
            ({ reason }) => reason,
          ),
        );
      }
      texts[`${library}, seed ${seed}, writes ${writes}`] = records.map((bytes) => Buffer.from(bytes).toString());
    }
  }
  return texts;
}
