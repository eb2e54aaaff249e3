/** Creates a connector, or changes its settings. The worker says which settings there are, and checks them while somebody types. */
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useId, useState } from 'react';
import { useLocation } from 'wouter';
import { type ConnectorPlugin, type ConnectorSetting, HIDDEN } from '../../api.js';
import { saveConnector } from '../../commands.js';
import { settingWithoutSecrets } from '../../secrets.js';
import { settingLines, settingsOf } from '../../setting-lines.js';
import { useAddressState } from '../address.js';
import { call, path, slowQuery, useApi, useChange, usePaused, useSettings, type RequestError } from '../api-client.js';
import { plural } from '../format.js';
import { WithCode } from '../marks.js';
import { Field, FormEnd, Loaded, Page, SameInShell } from '../parts.js';
import { useTypedText } from '../typed-text.js';

type Config = Readonly<Record<string, string>>;

/** These have fields of their own. */
const known: ReadonlySet<string> = new Set(['name', 'connector.class']);

export function NewConnectorPage() {
  const query = useApi<ConnectorPlugin[]>('/api/connector-plugins');
  const [address, setAddress] = useAddressState();
  const [name, setName] = useState('');
  return (
    <Page title="Create a connector" crumb={['Connectors', '/connectors']}>
      <Loaded query={query} missing="No Connect worker">
        {(plugins) => {
          const className = plugins.find((plugin) => plugin.className === address['class'])?.className ?? plugins[0]?.className;
          return (
            <>
              <div className="panel form">
                <div className="fields">
                  <Field label="Name">
                    <input value={name} autoComplete="off" onChange={(event) => setName(event.target.value)} />
                  </Field>
                  <Field label="Connector" hint="Those that are installed on the worker.">
                    <select value={className} onChange={(event) => setAddress({ class: event.target.value })}>
                      {plugins.map((plugin) => (
                        <option key={`${plugin.className} ${plugin.version}`} value={plugin.className}>
                          {pluginName(plugin, plugins)} ({plugin.type}, {plugin.version})
                        </option>
                      ))}
                    </select>
                  </Field>
                </div>
              </div>
              {className !== undefined && <ConnectorForm key={className} className={className} name={name.trim()} initial={{}} isNew />}
            </>
          );
        }}
      </Loaded>
    </Page>
  );
}

/** Without its package, unless another plugin has the same name. */
function pluginName({ className }: ConnectorPlugin, plugins: readonly ConnectorPlugin[]): string {
  const short = className.split('.').at(-1)!;
  return plugins.some((other) => other.className !== className && other.className.endsWith(`.${short}`)) ? className : short;
}

export function ConnectorForm({
  className,
  name,
  initial,
  isNew = false,
}: {
  className: string;
  name: string;
  initial: Config;
  isNew?: boolean;
}) {
  const [, navigate] = useLocation();
  const { isReadOnly, connectUrl } = useSettings();
  // Only the edits are kept, so that they apply to what somebody else has saved meanwhile. Null removes a setting.
  const [edits, setEdits] = useState<Readonly<Record<string, string | null>>>({});
  const [otherText, setOtherText] = useState<string | null>(null);
  const ofFields = Object.entries({ ...initial, ...edits }).filter(
    (entry): entry is [string, string] => edits[entry[0]] !== null && !known.has(entry[0]),
  );
  const { settings: ofLines, wrong: wrongLine } = settingsOf(otherText ?? '');
  const values: Config = { ...Object.fromEntries(ofFields), ...ofLines };
  const [showsAll, setShowsAll] = useState(false);
  const [isSubmitted, setSubmitted] = useState(false);
  const config: Config = { ...values, name, 'connector.class': className };
  const current = JSON.stringify({ ...config, name: name === '' ? 'new' : name });
  const checked = usePaused(current);
  const check = useQuery<ConnectorSetting[], RequestError>({
    queryKey: ['validation', className, checked],
    queryFn: () => call<ConnectorSetting[]>('POST', `/api${path('connector-plugins', className, 'validation')}`, JSON.parse(checked)),
    meta: slowQuery,
    enabled: !isReadOnly,
    refetchInterval: false,
    staleTime: Infinity,
    placeholderData: keepPreviousData,
  });
  const save = useChange(
    () => call(isNew ? 'POST' : 'PUT', `/api${path('connectors', name)}${isNew ? '' : '?create=false'}`, config),
    () => `Connector ${name} is ${isNew ? 'created' : 'changed'}.`,
  );
  useTypedText((Object.keys(edits).length > 0 || otherText !== null) && !save.isSent);
  if (isReadOnly) return <PlainConfig config={initial} />;
  if (check.data === undefined)
    return <p className={check.error === null ? 'muted' : 'notice error'}>{check.error?.message ?? 'Loading …'}</p>;
  const settings = check.data.filter((setting) => !known.has(setting.name));
  const isMain = ({ name: key, isRequired, isImportant }: ConnectorSetting): boolean =>
    isRequired || isImportant || key in initial || key === 'topics';
  const shown = settings.filter((setting) => showsAll || isMain(setting));
  const hidden = settings.length - shown.length;
  const groups = [...new Set(shown.map(({ group }) => group))];
  const listed = new Set(settings.map((setting) => setting.name));
  // These are the settings that the worker does not list, such as those of converters.
  const others = ofFields.filter(([key]) => !listed.has(key));
  const wrong = settings.filter(({ errors }) => errors.length > 0);
  const set = (key: string, value: string): void => {
    setEdits({ ...edits, [key]: value === '' ? null : value });
    // A line with the same setting would count more than the field.
    if (otherText !== null)
      setOtherText(
        otherText
          .split('\n')
          .filter((line) => !Object.hasOwn(settingsOf(line).settings, key))
          .join('\n'),
      );
  };
  const passwords = settings.filter(({ type }) => type === 'PASSWORD').map((setting) => setting.name);
  const withoutSecrets = Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key, settingWithoutSecrets(key, value, passwords) ?? value]),
  );
  return (
    <form
      className="panel form"
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        setSubmitted(true);
        // Errors of older values must not block the form. The worker checks the settings again when it saves them.
        const isChecked = checked === current && !check.isPlaceholderData;
        if ((isChecked && wrong.length > 0) || name === '' || wrongLine !== null) return;
        save.start(undefined, () => navigate(path('connectors', name)));
      }}
    >
      {groups.map((group) => (
        <fieldset key={group}>
          <legend>{group}</legend>
          {shown
            .filter((setting) => setting.group === group)
            .map((setting) => (
              <SettingField
                key={setting.name}
                setting={setting}
                value={values[setting.name] ?? ''}
                showsErrors={isSubmitted || setting.name in values}
                onChange={(value) => set(setting.name, value)}
              />
            ))}
        </fieldset>
      ))}
      {(showsAll || others.length > 0 || otherText !== null) && (
        <Field
          label="Other settings, one a line"
          hint={'Such as value.converter.schemas.enable=false, or with a line break: query="a\\nb"'}
        >
          <textarea
            rows={3}
            spellCheck={false}
            value={[settingLines(others), otherText ?? ''].filter((text) => text !== '').join('\n')}
            onChange={(event) => {
              setEdits({ ...edits, ...Object.fromEntries(others.map(([key]) => [key, null])) });
              setOtherText(event.target.value);
            }}
          />
        </Field>
      )}
      {(hidden > 0 || showsAll) && (
        <div>
          <button type="button" className="text-button" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? 'Show only the important settings' : `Show ${plural(hidden, 'more setting')}`}
          </button>
        </div>
      )}
      {isSubmitted && (wrong.length > 0 || name === '' || wrongLine !== null) && (
        <div className="notice error" role="alert">
          <ul>
            {name === '' && <li>The connector needs a name.</li>}
            {wrongLine !== null && <li>The line “{wrongLine}” is not name=value.</li>}
            {[...new Set(wrong.flatMap(({ errors }) => errors))].map((error) => (
              <li key={error}>{error}</li>
            ))}
          </ul>
        </div>
      )}
      {Object.values(initial).some((value) => value?.includes(HIDDEN)) && (
        <p className="muted">{HIDDEN} stands for a stored secret. Save keeps it, unless you replace the whole value.</p>
      )}
      {connectUrl !== null && name !== '' && (
        <SameInShell
          command={saveConnector(connectUrl, name, withoutSecrets, isNew)}
          tool={JSON.stringify(withoutSecrets).includes(HIDDEN) ? `the REST API, with the secrets in place of ${HIDDEN}` : 'the REST API'}
        />
      )}
      <FormEnd
        action={isNew ? 'Create connector' : 'Save'}
        change={save}
        onClose={() => navigate(isNew ? '/connectors' : path('connectors', name))}
      />
    </form>
  );
}

function SettingField({
  setting: { name, title, type, isRequired, defaultValue, documentation, choices, errors },
  value,
  showsErrors,
  onChange,
}: {
  setting: ConnectorSetting;
  value: string;
  showsErrors: boolean;
  onChange: (value: string) => void;
}) {
  const id = useId();
  // A field of one line would drop the line breaks at the first edit.
  const [hasLines] = useState(type !== 'PASSWORD' && value.includes('\n'));
  const placeholder = defaultValue === null || defaultValue === '' ? (isRequired ? 'required' : 'none') : defaultValue;
  const isWrong = showsErrors && errors.length > 0;
  const options = type === 'BOOLEAN' ? ['true', 'false'] : choices;
  return (
    <div className="setting">
      <label>
        <span>
          {title} {title !== name && <span className="mono muted">{name}</span>}
        </span>
        {options.length > 0 && type !== 'LIST' ? (
          <select value={value} aria-invalid={isWrong} aria-describedby={id} onChange={(event) => onChange(event.target.value)}>
            <option value="">{placeholder}</option>
            {/* A value that the worker does not recommend may be right all the same. */}
            {[...new Set([...options, ...(value === '' ? [] : [value])])].map((choice) => (
              <option key={choice}>{choice}</option>
            ))}
          </select>
        ) : hasLines ? (
          <textarea
            rows={4}
            spellCheck={false}
            aria-invalid={isWrong}
            aria-describedby={id}
            value={value}
            onChange={(event) => onChange(event.target.value)}
          />
        ) : (
          <input
            className="mono"
            type={type === 'PASSWORD' ? 'password' : 'text'}
            inputMode={/INT|LONG|SHORT/.test(type) ? 'numeric' : undefined}
            autoComplete="off"
            spellCheck={false}
            placeholder={placeholder}
            onFocus={(event) => value === HIDDEN && event.target.select()}
            aria-invalid={isWrong}
            aria-describedby={id}
            value={value}
            onChange={(event) => onChange(event.target.value)}
          />
        )}
      </label>
      <span className={isWrong ? 'hint wrong' : 'hint'} id={id}>
        <WithCode text={isWrong ? errors.join(' ') : documentation} />
      </span>
    </div>
  );
}

function PlainConfig({ config }: { config: Config }) {
  return (
    <div className="panel">
      <table className="plain-table">
        <tbody>
          {Object.entries(config).map(([name, value]) => (
            <tr key={name}>
              <th scope="row" className="mono">
                {name}
              </th>
              <td className="mono">{value}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
