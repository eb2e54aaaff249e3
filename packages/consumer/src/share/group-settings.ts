/**
 * Judges the settings of a share group on other brokers than Millrace. By default they skip waiting records, deliver aborted ones and
 * discard failed ones. So a setting counts only if the group or the program has chosen its value, and one that cannot be read is not chosen.
 */
import { valueText } from '@millrace/config/options';
import { DEAD_LETTER_PREFIX_SETTING as PREFIX, DEAD_LETTER_TOPIC_SETTING as TOPIC } from '@millrace/protocol/internal/dead-letter-names';

const RESET = 'share.auto.offset.reset';
const ISOLATION = 'share.isolation.level';
const LIMIT = 'share.delivery.count.limit';
const LOCKS = 'share.partition.max.record.locks';
const COPY = 'errors.deadletterqueue.copy.record.enable';
export const TOPIC_IS_ENABLED = 'errors.deadletterqueue.group.enable';
/** Kafka's defaults. */
export const DEFAULT_LIMIT = 5;
const DEFAULT_PREFIX = 'dlq.';

export const groupSettingNames: readonly string[] = [RESET, ISOLATION, LIMIT, LOCKS, TOPIC, COPY];

export interface AssumedConfigs {
  'share.auto.offset.reset'?: string;
  'share.isolation.level'?: 'read_committed' | 'read_uncommitted';
  'share.delivery.count.limit'?: number | string;
  /** An empty name says that the broker may discard the records that `poll` and `for await` do not finish. */
  'errors.deadletterqueue.topic.name'?: string;
  'errors.deadletterqueue.copy.record.enable'?: boolean | string;
  /** A setting of the dead-letter topic. */
  'errors.deadletterqueue.group.enable'?: boolean | string;
  /** A setting of the brokers. Default 'dlq.'. */
  'errors.deadletterqueue.topic.name.prefix'?: string;
}

export type ConfigValues = Readonly<Record<string, string | undefined>>;

/** The response to DescribeConfigs for a group, a topic or a broker. */
export interface SeenConfigs {
  /** Why the broker has not shown the settings, or null. */
  readonly refusal: string | null;
  /** `isOwn`: the value is set for this resource. A default holds only on the broker that has responded. */
  readonly values: ReadonlyMap<string, { readonly value: string; readonly isOwn: boolean }>;
}

/** What decides whether a broker writes to the group's dead-letter topic. It discards a record that it cannot write. */
export interface SeenTopic {
  readonly topic: SeenConfigs;
  readonly broker: SeenConfigs | null;
}

/** The texts of errors. Null where the consumer may read. */
export interface GroupFindings {
  readonly deliveryLimit: number;
  /** Null if it is unknown, or if the brokers report when it is reached. */
  readonly recordLocks: number | null;
  readonly ofLoops: string | null;
  readonly ofRuns: string | null;
  /** Why a broker would not keep a rejected record, with the remedies. It stops a run without `deadLetter`. */
  readonly loss: string | null;
}

const forms: Readonly<Record<keyof AssumedConfigs, readonly [form: RegExp, expected: string]>> = {
  [RESET]: [/^(earliest|latest|by_duration:.+)$/, "'earliest', 'latest' or 'by_duration:<duration>'"],
  [ISOLATION]: [/^read_(un)?committed$/, "'read_committed' or 'read_uncommitted'"],
  [LIMIT]: [/^([2-9]|[1-9]\d{1,3})$/, 'a whole number ≥ 2'],
  [TOPIC]: [/^[\w.-]*$/, 'the name of a topic, or an empty string'],
  [COPY]: [/^(true|false)$/, 'true or false'],
  [TOPIC_IS_ENABLED]: [/^(true|false)$/, 'true or false'],
  [PREFIX]: [/^[\w.-]*$/, 'the beginning of the name of a topic'],
};

/** @throws TypeError naming the setting */
export function checkAssumedConfigs(given: AssumedConfigs): ConfigValues {
  if (typeof given !== 'object' || Array.isArray(given))
    throw new TypeError(`assumedConfigs: expected an object of settings, got ${valueText(given)}`);
  const values: Record<string, string> = {};
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(forms, name))
      throw new TypeError(`assumedConfigs: unknown setting '${name}': expected ${Object.keys(forms).join(', ')}`);
    if (value === undefined) continue;
    const [form, expected] = forms[name as keyof AssumedConfigs];
    if (value === null || !form.test(String(value)))
      throw new TypeError(`assumedConfigs: ${name}=${valueText(value)}: expected ${expected}`);
    values[name] = String(value);
  }
  return values;
}

export class GroupSettings {
  readonly #groupId: string;
  readonly #seen: SeenConfigs;
  readonly #assumed: ConfigValues;

  constructor(groupId: string, seen: SeenConfigs, assumed: ConfigValues) {
    this.#groupId = groupId;
    this.#seen = seen;
    this.#assumed = assumed;
  }

  /** Empty if the group has none. */
  get deadLetterTopic(): string {
    return this.#chosen(TOPIC) ?? '';
  }

  /** @param topic null if `deadLetterTopic` does not exist */
  findings(topic: SeenTopic | null, shareVersion: number): GroupFindings {
    const limit = this.#seen.values.get(LIMIT)?.value ?? this.#assumed[LIMIT];
    const locks = this.#seen.values.get(LOCKS)?.value;
    const reason = this.#lossReason(topic, shareVersion);
    const loss = reason === null ? null : lossText(this.#groupId, reason);
    const mayDiscard = this.#chosen(TOPIC) === '' || this.#chosen(COPY) === 'false';
    const lossOfLoops =
      loss === null || mayDiscard ? null : `${loss}. If such records may be discarded, pass assumedConfigs: { '${TOPIC}': '' }`;
    return {
      deliveryLimit: Number(limit ?? DEFAULT_LIMIT),
      recordLocks: locks === undefined ? null : Number(locks),
      ofLoops: this.#startProblem(false) ?? lossOfLoops,
      // With a lower limit than it believes, a run would release a record at its last delivery.
      ofRuns: this.#startProblem(limit === undefined),
      loss,
    };
  }

  /** A value that the broker shows always wins over the assumed one. */
  #chosen(name: string): string | undefined {
    const seen = this.#seen.values.get(name);
    if (seen === undefined) return this.#assumed[name];
    return seen.isOwn || seen.value === this.#assumed[name] ? seen.value : undefined;
  }

  #startProblem(lacksLimit: boolean): string | null {
    const open = [
      { name: RESET, value: 'earliest', harm: 'skip the records that wait for it' },
      { name: ISOLATION, value: 'read_committed', harm: 'process the records of aborted transactions' },
    ].filter(({ name }) => this.#chosen(name) === undefined);
    const command = groupCommand(this.#groupId, open.map(({ name, value }) => `${name}=${value}`).join(','));
    const unknown = [...open, ...(lacksLimit ? [{ name: LIMIT, value: String(DEFAULT_LIMIT), harm: 'discard unfinished records' }] : [])];
    if (unknown.length === 0) return null;
    const subject = (list: typeof open): string => `share group '${this.#groupId}' may ${list.map(({ harm }) => harm).join(', or ')}`;
    const { refusal } = this.#seen;
    if (refusal === null && open.length > 0)
      return `${subject(open)}, because it has not set ${open.map(({ name }) => name).join(' and ')}. Run: ${command}`;
    const option = `assumedConfigs: { ${unknown.map(({ name, value }) => `'${name}': '${value}'`).join(', ')} }`;
    if (refusal === null) return `${subject(unknown)}, because the broker does not show ${LIMIT}. Pass the broker's value, as in ${option}`;
    return (
      `${subject(unknown)}, because its settings cannot be read (${refusal}). Allow the consumer DescribeConfigs on the group. ` +
      `Or pass the group's values, as in ${option}${open.length === 0 ? '' : `, after an administrator has run: ${command}`}`
    );
  }

  #lossReason(seen: SeenTopic | null, shareVersion: number): string | null {
    const name = this.deadLetterTopic;
    const unseen = (setting: string): string => `${setting} cannot be read with DescribeConfigs, and is not in assumedConfigs`;
    const lack = (setting: string, wanted: string): string =>
      this.#seen.refusal === null ? `the group has not set ${setting}${wanted}` : unseen(setting + wanted);
    if (shareVersion < 2) return 'the cluster needs the feature share.version=2 for dead-letter topics';
    if (name === '') return lack(TOPIC, '');
    if (this.#chosen(COPY) !== 'true') return lack(COPY, '=true');
    if (seen === null) return `its dead-letter topic ${name} does not exist`;
    const { topic, broker } = seen;
    const prefix = broker?.values.get(PREFIX)?.value ?? this.#assumed[PREFIX] ?? DEFAULT_PREFIX;
    if (!name.startsWith(prefix)) return `the name of its dead-letter topic ${name} does not begin with ${prefix} (${PREFIX})`;
    if (topic.refusal !== null)
      return this.#assumed[TOPIC_IS_ENABLED] === 'true' ? null : unseen(`${TOPIC_IS_ENABLED}=true of topic ${name}`);
    return topic.values.get(TOPIC_IS_ENABLED)?.value === 'true' ? null : `topic ${name} has not set ${TOPIC_IS_ENABLED}=true`;
  }
}

export function lossText(groupId: string, reason: string): string {
  return (
    `share group '${groupId}' would lose a record that fails, because ${reason}. ` +
    `Pass deadLetter: { topic, producer } to run, or create a topic dlq.<name> with ${TOPIC_IS_ENABLED}=true and retention.ms=-1, and run: ` +
    groupCommand(groupId, `${TOPIC}=dlq.<name>,${COPY}=true`)
  );
}

function groupCommand(groupId: string, settings: string): string {
  const group = /^[\w.-]+$/.test(groupId) ? groupId : `'${groupId.replaceAll("'", String.raw`'\''`)}'`;
  return `millrace configs --alter --group ${group} --add-config ${settings}`;
}
