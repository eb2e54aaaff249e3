/** `quotas` of a cluster file. */
import type { QuotaEntity, QuotaEntityType } from '@millrace/admin';
import { succeeded } from '../../cli/admin-results.js';
import { type Change, type Entry, type Section, sortedBy } from './section.js';
import type { Field } from './yaml-field.js';

interface WantedQuotas extends Entry {
  readonly resource: string;
  readonly entity: QuotaEntity;
  readonly quotas: ReadonlyMap<string, number>;
}

const entityKeys = [
  ['user', 'user'],
  ['client-id', 'clientId'],
  ['ip', 'ip'],
] as const satisfies [QuotaEntityType, string][];

export const quotasSection: Section<WantedQuotas> = {
  permissions: 'DescribeConfigs and AlterConfigs on the cluster',

  read(at) {
    const fields = at.members(['config'], ['user', 'clientId', 'ip']);
    const parts = entityKeys.flatMap(([type, key]) => (fields[key] === undefined ? [] : [[type, nameOf(fields[key])] as const]));
    if (parts.length === 0) throw at.expected('user, clientId or ip');
    const entity = Object.fromEntries(parts);
    return { at, resource: entityText(entity), entity, quotas: new Map(fields.config.entries().map((one) => [one.name, rateOf(one)])) };
  },

  async plan(entries, target, plan) {
    const { admin } = target;
    const existing = new Map((await admin.describeClientQuotas([])).map((one) => [entityText(one.entity), one]));
    await plan.attemptEach(entries, async ({ resource, entity, quotas }, own) => {
      const before = existing.get(resource)?.quotas ?? new Map<string, number>();
      existing.delete(resource);
      const values: [string, number | null][] = [...quotas].filter(([name, value]) => before.get(name) !== value);
      for (const name of [...before.keys()].filter((one) => !quotas.has(one))) {
        if (target.prunes) values.push([name, null]);
        else own.kept.push(`${name} in the ${resource}`);
      }
      if (values.length === 0) return;
      const changes = values.map(([name, value]): Change => {
        if (!before.has(name)) return { action: 'create', resource, detail: `${name}=${value}` };
        return { action: 'update', resource, detail: `${name} ${before.get(name)} -> ${value ?? '(default)'}` };
      });
      const send = (validateOnly: boolean): Promise<unknown> =>
        admin.alterClientQuotas([{ entity, quotas: Object.fromEntries(values) }], { validateOnly }).then(succeeded);
      await send(true);
      own.steps.push({ phase: 'write', changes, run: () => send(false) });
    });
    for (const [resource, { entity, quotas }] of sortedBy(existing, ([key]) => key)) {
      const removed = Object.fromEntries(Array.from(quotas.keys(), (name) => [name, null]));
      const run = (): Promise<unknown> => admin.alterClientQuotas([{ entity, quotas: removed }]);
      plan.prune(target, { phase: 'delete', changes: [{ action: 'delete', resource }], run });
    }
  },

  async export({ admin }) {
    return sortedBy(await admin.describeClientQuotas([]), ({ entity }) => entityText(entity)).map(({ entity, quotas }) => ({
      ...Object.fromEntries(entityKeys.filter(([type]) => type in entity).map(([type, key]) => [key, entity[type] ?? { default: true }])),
      config: Object.fromEntries(sortedBy(quotas, ([name]) => name)),
    }));
  },
};

/** The default is not written as null, because a forgotten name would then limit everybody. */
function nameOf(field: Field): string | null {
  if (field.value === '<default>') throw field.expected('{ default: true } for the default');
  if (!(field.value instanceof Map)) return field.text();
  field.members(['default'], []).default.choice(['true']);
  return null;
}

function rateOf(field: Field): number {
  const rate = Number(field.text());
  if (!/^[\d.]+(?:e[+-]?\d+)?$/i.test(field.text()) || !Number.isFinite(rate)) throw field.expected(`a number, got ${field.text()}`);
  return rate;
}

function entityText(entity: QuotaEntity): string {
  const parts = entityKeys.filter(([type]) => type in entity);
  return `quota of ${parts.map(([type, key]) => (entity[type] === null ? `the default ${key}` : `${key} ${JSON.stringify(entity[type])}`)).join(' and ')}`;
}
