/**
 * Subscriptions to regular expressions. The group keeps the topics that match in the log, for all members together. They are matched
 * after the heartbeat, because that can take long, and again when topics were created.
 */
import { MAX_PATTERN_WORK, PatternCache, patternSize, patternSizeProblem } from '@millrace/config/patterns';
import { ErrorCode } from '@millrace/protocol/internal';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { tombstone } from '../../group-records.js';
import { regexesDeadline } from '../deadline-id.js';
import type { RegexMatches, RegexRefresh, TopicFilter } from '../decision.js';
import { GroupError } from '../group-error.js';
import { metadataHash } from '../modern/metadata-hash.js';
import { sameTopics } from './consumer-member.js';
import { groupEpochRecord, regexRecord } from './consumer-records.js';
import type { ConsumerTurn } from './consumer-turn.js';
import { Reason } from '../group-log-events.js';

/** Each name costs at least as much as this many steps of a pattern. */
const STEPS_PER_NAME = 1000;
/** Compiling a step costs as much as reading this many characters with it. */
const COMPILE_CHARACTERS = 100;

/** A subscription in the log may be above the limit for new ones. Every pattern without large counts is below this size. */
const MAX_STORED_SIZE = 50_000;

/** The shortest time between two refreshes of a group. */
const MIN_REFRESH_INTERVAL_MS = 10_000;

/**
 * Call this after the member was written. Returns `resolved` if the topics of the new subscription are known. Otherwise the group gets
 * another assignment when they are.
 */
export function updateRegexes(
  turn: ConsumerTurn,
  before: string | null,
  after: string | null,
  mayDescribe: TopicFilter | undefined,
): 'unchanged' | 'changed' | 'resolved' {
  const { group } = turn;
  const isChanged = before !== after;
  let isNew = false;
  if (isChanged && isSet(before) && group.regexSubscribers(before) === 0) {
    turn.write(tombstone('consumer-group-regular-expression', { groupId: group.groupId, regularExpression: before }));
  }
  if (isChanged && isSet(after) && group.regexSubscribers(after) === 1) {
    ensureValid(after);
    isNew = true;
  }
  refreshIfDue(turn, isNew, mayDescribe);
  if (!isChanged) return 'unchanged';
  return isSet(after) ? (!isNew && group.regexes.has(after) ? 'resolved' : 'changed') : isSet(before) ? 'resolved' : 'changed';
}

function isSet(regex: string | null): regex is string {
  return regex !== null && regex !== '';
}

/** A text is the reason why the pattern cannot be used. */
const patterns = new PatternCache((regex): RE2JS | string => {
  try {
    return RE2JS.compile(regex);
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return error.getDescription();
    throw error;
  }
});

/** @throws GroupError */
function ensureValid(regex: string): void {
  const problem = patternSizeProblem(regex);
  if (problem !== null) throw new GroupError(ErrorCode.INVALID_REGULAR_EXPRESSION, `SubscribedTopicRegex is too large: ${problem}.`);
  const compiled = patterns.get(regex);
  if (typeof compiled !== 'string') return;
  const message = `SubscribedTopicRegex ${regex} is not a valid regular expression (RE2): ${compiled}.`;
  throw new GroupError(ErrorCode.INVALID_REGULAR_EXPRESSION, message);
}

function refreshIfDue(turn: ConsumerTurn, isNew: boolean, mayDescribe: TopicFilter | undefined): void {
  const { group, monotonicMs, topics, environment } = turn;
  const subscribed = group.subscribedRegexes();
  if (subscribed.length === 0) return;
  // A refresh that is under way goes on, and includes new expressions.
  if (group.regexRefresh !== null) return turn.setDeadlineIfAbsent(regexesDeadline(group.groupId), 0);
  const refreshedMs = group.regexes.size === 0 ? -Infinity : group.regexesMatchedMs;
  let version = Infinity;
  for (const regex of group.regexes.values()) version = Math.min(version, regex.version);
  if (monotonicMs <= refreshedMs + MIN_REFRESH_INTERVAL_MS) return;
  const isOutdated = version < topics.version || monotonicMs > refreshedMs + environment.regexRefreshIntervalMs;
  if (!isNew && !isOutdated && subscribed.length === group.regexes.size) return;
  turn.raise({ type: 'regexes-due', groupId: group.groupId, mayDescribe });
  turn.setDeadline(regexesDeadline(group.groupId), 0);
}

/**
 * Matches all regular expressions of the group against the topics. As in Kafka, the members share the result, without the topics that the
 * member may not describe whose heartbeat led to this. With many topics or large patterns it takes several turns, so that other requests go on.
 */
export function refreshRegexes(turn: ConsumerTurn): void {
  const { group, now, topics } = turn;
  const { mayDescribe = () => true } = group;
  const refresh = continued(
    group.regexRefresh ?? { names: [...topics.names()].filter(mayDescribe).toSorted(), version: topics.version, matches: new Map() },
    group.subscribedRegexes(),
  );
  const isDone = group.subscribedRegexes().every((regex) => refresh.matches.get(regex)?.next === refresh.names.length);
  turn.raise({ type: 'regexes-matched', groupId: group.groupId, refresh: isDone ? null : refresh, atMs: turn.monotonicMs });
  if (!isDone) return turn.setDeadline(regexesDeadline(group.groupId), 0);
  let isChanged = false;
  for (const [regex, { matched }] of refresh.matches) {
    isChanged ||= !sameTopics(group.regexes.get(regex)?.topics ?? [], matched);
    turn.write(regexRecord(group.groupId, regex, { topics: matched, version: refresh.version, timestampMs: now }));
  }
  const hash = metadataHash(group.subscribedTopics(), topics);
  if (!isChanged && hash === group.metadataHash) return;
  turn.write(groupEpochRecord(group.groupId, group.epoch + 1, hash));
  turn.reportRebalance(isChanged ? 'other topics match a subscribed pattern' : Reason.TOPICS);
}

/** Matches as many further names as one turn allows. */
function continued(refresh: RegexRefresh, regexes: readonly string[]): RegexRefresh {
  const { names } = refresh;
  const matches = new Map<string, RegexMatches>();
  let work = 0;
  for (const regex of regexes) {
    const before = refresh.matches.get(regex);
    if (before?.next === names.length || work > MAX_PATTERN_WORK) {
      if (before !== undefined) matches.set(regex, before);
      continue;
    }
    const size = patternSize(regex);
    // The coordinator that accepted it may have been another program, with more of the syntax. No request waits for an error here.
    const pattern = size > MAX_STORED_SIZE ? 'too large' : patterns.get(regex);
    const matched = [...(before?.matched ?? [])];
    let next = typeof pattern === 'string' ? names.length : (before?.next ?? 0);
    for (; next < names.length && work <= MAX_PATTERN_WORK; next++) {
      const name = names[next]!;
      work += Math.max(STEPS_PER_NAME, size * name.length);
      if (typeof pattern !== 'string' && pattern.matcher(name).matches()) matched.push(name);
    }
    work += size * COMPILE_CHARACTERS;
    matches.set(regex, { next, matched });
  }
  return { ...refresh, matches };
}
