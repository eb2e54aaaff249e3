/** Names of earlier releases, which programs may still import. */
import { topicTable } from './resource-config.js';
import type { Effect } from './setting.js';
import { effectText } from './tables/effects.js';

/** @deprecated docs/configuration.md has the effect of each setting. */
export function topicSettingEffect(name: string): Effect {
  return topicTable.has(name) && effectText(name).startsWith('yes') ? 'yes' : 'none-yet';
}
