/** Checks the request for a reset, and reads its plan from the cluster. */
import type { Admin, TopicPartition } from '@millrace/client';
import { resetEffects, resetOffsets, type ResetSource, type ResetTarget, sharePositions } from '@millrace/rules/reset-plan';
import type { ConfirmedReset, GroupRow, ResetPreview, ResetRequest } from './api.js';
import { ConsoleError } from './errors.js';
import { describeTopic } from './record-reader.js';

export async function planReset(admin: Admin, group: GroupRow, request: ResetRequest): Promise<ResetPreview[]> {
  const target = targetOf(request);
  const topics = [request.topic].flat();
  if (topics.length === 0) throw wrong('topic: expected a name, or a list of names');
  const source = sourceOf(admin, group);
  const offsets = await resetOffsets(source, await partitionsOf(admin, topics), target);
  if (offsets.length === 0) throw wrong(`Group '${group.groupId}' has no offset in ${topics.join(', ')} to shift.`);
  return resetEffects(source, offsets);
}

/** A new plan could skip records that have arrived since the user saw this one, or shift the offsets a second time. */
export async function confirmedPlan(admin: Admin, group: GroupRow, { plan }: ConfirmedReset): Promise<ResetPreview[]> {
  if (!Array.isArray(plan) || plan.length === 0 || !plan.every((row) => Number.isSafeInteger(row?.to)))
    throw wrong('plan: expected the rows of a preview');
  const existing = new Set(
    (
      await partitionsOf(
        admin,
        plan.map(({ topic }) => topic),
      )
    ).map(keyOf),
  );
  const missing = plan.find((row) => !existing.has(keyOf(row)));
  if (missing !== undefined) throw wrong(`plan: there is no partition ${keyOf(missing)}`);
  const source = sourceOf(admin, group);
  const effects = await resetEffects(source, await resetOffsets(source, plan, { to: 'offset', value: plan.map(({ to }) => to) }));
  // Retention can delete the first records at any time, which moves an offset forward and skips nothing that still exists.
  const moved = effects.find(({ from, to }, index) => from !== plan[index].from || to < plan[index].to);
  if (moved === undefined) return effects;
  throw new ConsoleError(409, 'PLAN_CHANGED', `Nothing was changed: the offsets of ${keyOf(moved)} have moved. Check the new plan.`);
}

function targetOf({ to, value }: ResetRequest): ResetTarget {
  if (to === 'earliest' || to === 'latest') return { to };
  if (!['offset', 'time', 'shift'].includes(to)) throw wrong(`to=${to}: expected earliest, latest, offset, time or shift`);
  if (value === undefined || !Number.isSafeInteger(value)) throw wrong(`value=${value}: expected a whole number`);
  if (to === 'time' && value < 0) throw wrong('Records have no time before 1970. Choose a later one.');
  return { to, value };
}

async function partitionsOf(admin: Admin, topics: readonly string[]): Promise<TopicPartition[]> {
  const described = await Promise.all(Array.from(new Set(topics), (topic) => describeTopic(admin, topic)));
  return described.flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
}

function sourceOf(admin: Admin, { groupId, type }: GroupRow): ResetSource {
  return {
    async offsetsAt(partitions, at) {
      const found = await admin.listOffsets(partitions.map(({ topic, partition }) => ({ topic, partition, at })));
      const offsets = new Map(found.map((one) => [keyOf(one), one.offset]));
      return partitions.map((one) => offsets.get(keyOf(one))!);
    },
    positions: async () =>
      type === 'share' ? sharePositions(await admin.listShareGroupOffsets(groupId)) : admin.listConsumerGroupOffsets(groupId),
  };
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

function wrong(message: string): ConsoleError {
  return new ConsoleError(400, 'WRONG_REQUEST', message);
}
