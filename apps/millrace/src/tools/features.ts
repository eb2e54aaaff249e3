/** `kafka-features`: the levels of features in force, and changes to them. */
import type { Command } from 'commander';
import { action, actionTool } from '../cli/action-tool.js';
import { withAdmin } from '../cli/cluster.js';
import { repeated, wholeNumber, withController, withJson } from '../cli/command.js';
import type { ChangeName, ChangeOptions, DescribeOptions } from './feature-actions.js';
import type { ToolIo } from '../cli/io.js';
import type { Tool } from '../cli/tool.js';

const levelFlags = (command: Command): Command =>
  withController(command)
    .addOption(repeated('--feature <name=level>', 'the new level of a feature; may be given several times'))
    .option('--release-version <release>', 'set all features to the levels of this release')
    .option('--metadata <release>', 'deprecated: use --release-version or --feature metadata.version=<level>')
    .option('--dry-run', 'only check whether the change is possible');
const unsafeFlag = ['--unsafe', 'allow the change even if metadata is lost'] as const;

export const featuresTool: Tool = actionTool('Describe, upgrade and downgrade the features of a cluster.', {
  describe: action<DescribeOptions>(
    'Show the levels of all features.',
    (command) => withJson(withController(command)).option('--node-id <id>', 'the node whose supported levels are shown', wholeNumber),
    async (options, io) => {
      const { describeFeatures } = await import('./feature-actions.js');
      await withAdmin(options, io, (admin) => describeFeatures(options, admin, io));
      return 0;
    },
  ),
  upgrade: action<ChangeOptions>('Upgrade features.', levelFlags, (options, io) => change('upgrade', options, io)),
  downgrade: action<ChangeOptions>(
    'Downgrade features.',
    (command) => levelFlags(command).option(...unsafeFlag),
    (options, io) => change('downgrade', options, io),
  ),
  disable: action<ChangeOptions>(
    'Disable features: downgrade them to level 0.',
    (command) =>
      withController(command)
        .addOption(repeated('--feature <name>', 'a feature; may be given several times'))
        .option(...unsafeFlag)
        .option('--dry-run', 'only check whether the change is possible'),
    (options, io) => change('disable', options, io),
  ),
  'version-mapping': action<{ releaseVersion?: string; json?: true }>(
    'Show the feature levels of a release.',
    (command) => withJson(withController(command)).option('--release-version <release>', 'the release (default: the newest)'),
    async ({ releaseVersion, json }, io) => {
      const { printVersionMapping } = await import('./storage/feature-levels.js');
      printVersionMapping(releaseVersion, io, json === true);
      return 0;
    },
  ),
  'feature-dependencies': action<{ feature: string[]; json?: true }>(
    'Show which other features a feature level requires.',
    (command) =>
      withJson(withController(command)).addOption(
        repeated('--feature <name=level>', 'the level of a feature; may be given several times').makeOptionMandatory(),
      ),
    async ({ feature, json }, io) => {
      const { printFeatureDependencies } = await import('./storage/feature-levels.js');
      printFeatureDependencies(feature, io, json === true);
      return 0;
    },
  ),
});

async function change(name: ChangeName, options: ChangeOptions, io: ToolIo): Promise<number> {
  const { changeFeatures, newLevels } = await import('./feature-actions.js');
  const levels = newLevels(name, options, io);
  await withAdmin(options, io, (admin) => changeFeatures(name, levels, options, admin, io));
  return 0;
}
