import { type Libraries, librariesOf, type Version } from '../earlier-release.js';
import { optionSteps } from './changes.js';

/** The libraries as a program sees them after its upgrade: today's clients have the options of the upgrade steps as their defaults. */
export async function upgradedLibraries(version: Version): Promise<Libraries> {
  const libraries = await librariesOf(version);
  if (version === 'earlier') return libraries;
  const client = { ...libraries.client };
  for (const name of ['Admin', 'Consumer', 'Producer'] as const) {
    const defaults = Object.assign({}, ...optionSteps.map((step) => step[name]));
    client[name] = new Proxy(client[name], { construct: (Client, [options]) => new Client({ ...defaults, ...options }) });
  }
  return { ...libraries, client };
}
