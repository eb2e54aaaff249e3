/** Parts that several pages use. */
import { Dialog as BaseDialog } from '@base-ui/react/dialog';
import {
  cloneElement,
  createContext,
  Fragment,
  useContext,
  useEffect,
  useId,
  useRef,
  useState,
  type ReactElement,
  type ReactNode,
} from 'react';
import { Link } from 'wouter';
import { usePathname } from 'wouter/use-browser-location';
import type { Command } from '../commands.js';
import { type ChangeState, type Polled, type RequestError, usePaused, useSettings } from './api-client.js';
import { duration } from './format.js';
import { Icon } from './icons.js';
import { Marked } from './marks.js';
import { useAge, useOutage, useStatus } from './outage.js';
import { useToast } from './toasts.js';
import { useTypedText } from './typed-text.js';

export function Page({
  title,
  crumb,
  badge,
  actions,
  children,
}: {
  title: string;
  /** The list that the page belongs to. */
  crumb?: readonly [text: string, href: string];
  badge?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}) {
  useEffect(() => {
    document.title = `${title} – Millrace`;
  }, [title]);
  return (
    <main className="page" id="page">
      <div className="page-header">
        <div>
          {crumb !== undefined && (
            <p className="crumb">
              <Link href={crumb[1]}>{crumb[0]}</Link>
            </p>
          )}
          <h1>
            <Name text={title} /> {badge}
          </h1>
        </div>
        {actions !== undefined && <div className="actions">{actions}</div>}
      </div>
      <OutageNotice />
      {children}
    </main>
  );
}

function OutageNotice() {
  const outage = useOutage();
  const { down, isUnreachable } = useStatus();
  const isOverview = usePathname() === '/';
  if (outage === null) return null;
  return (
    <div className="notice error" role="alert">
      <div>
        <strong>{outage}</strong> {isUnreachable && 'Check that the brokers run, and that this console can reach them.'}
        {!isUnreachable &&
          down.length > 0 &&
          'This is what the other brokers know. Unknown figures show as –, and groups and transactions can be missing.'}{' '}
        {!isUnreachable && !isOverview && <Link href="/">See what to do.</Link>}
        <ErrorDetail text={down.length === 0 ? undefined : down.map(({ nodeId, error }) => `Broker ${nodeId}: ${error}`).join('; ')} />
      </div>
    </div>
  );
}

/** A healthy cluster is read every few seconds, which needs no mention. */
const MAX_UNMENTIONED_AGE_MS = 10_000;

function Age({ readAtMs }: { readAtMs: number }) {
  const ageMs = useAge(readAtMs);
  const outage = useOutage();
  if (outage === null && ageMs < MAX_UNMENTIONED_AGE_MS) return null;
  return <p className="muted">Read {duration(ageMs)} ago</p>;
}

function OldFigures({ error, readAtMs }: { error: RequestError; readAtMs: number }) {
  return (
    <div className="notice" role="alert">
      <div>
        {sentence(error.message)} These figures were read {duration(useAge(readAtMs))} ago.
        <ErrorDetail text={error.detail} />
      </div>
    </div>
  );
}

/** For an empty list that a broker that is down could have filled. */
export function NoneYet({ noun, children }: { noun: string; children: ReactNode }) {
  return useStatus().down.length === 0 ? children : <h2>The brokers that respond know no {noun}</h2>;
}

const failureTitles: Readonly<Record<string, string>> = {
  UNREACHABLE: 'The cluster does not respond',
  OUTAGE: 'Unknown during the outage',
  UNREACHABLE_REGISTRY: 'The schema registry does not respond',
  UNREACHABLE_CONNECT: 'The Connect worker does not respond',
};

/** Messages of clients and brokers are not written to stand before another sentence. */
function sentence(message: string): string {
  return message.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()).replace(/[^.?!]$/, '$&.');
}

/**
 * Shows what a query returned. Without any data it says what is the matter; with old data it shows that, and says how old it is.
 */
export function Loaded<T>({
  query,
  missing,
  showsAge = true,
  children,
}: {
  query: Polled<T>;
  missing?: ReactNode;
  showsAge?: boolean;
  children: (data: T) => ReactNode;
}) {
  const { data, error, dataUpdatedAt } = query;
  const isGone =
    error !== null &&
    /^(UNKNOWN_TOPIC|GROUP_ID_NOT_FOUND|BROKER_ID|NO_REGISTRY|SUBJECT_NOT|NO_CONNECT|CONNECTOR_NOT|SECURITY_DISABLED)/.test(error.code);
  if (isGone) return <State title={missing ?? 'This does not exist.'}>{error.message}</State>;
  if (data === undefined)
    return error === null ? (
      <State title="Loading …" />
    ) : (
      <State title={failureTitles[error.code] ?? 'This cannot be shown'} detail={error.detail}>
        {sentence(error.message)} This page tries again every few seconds.
      </State>
    );
  return (
    <>
      {error !== null && <OldFigures error={error} readAtMs={dataUpdatedAt} />}
      {error === null && showsAge && <Age readAtMs={dataUpdatedAt} />}
      {children(data)}
    </>
  );
}

export function State({ title, detail, children }: { title: ReactNode; detail?: string | undefined; children?: ReactNode }) {
  return (
    <div className="panel state" role="status">
      <h2>{title}</h2>
      {children !== undefined && <p>{children}</p>}
      <ErrorDetail text={detail} />
    </div>
  );
}

/** The words of the protocol or the system, for somebody who searches for them. */
export function ErrorDetail({ text }: { text: string | undefined }) {
  if (text === undefined) return null;
  return (
    <details className="fix">
      <summary>Technical details</summary>
      <p className="mono">{text}</p>
    </details>
  );
}

export function Figures({ items }: { items: readonly (readonly [name: string, value: ReactNode, note?: string])[] }) {
  return (
    <dl className="figures">
      {items.map(([name, value, note = '']) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            {value}
            {note !== '' && <small> {note}</small>}
          </dd>
        </div>
      ))}
    </dl>
  );
}

export function Panel({ title, note, children }: { title: string; note?: ReactNode; children: ReactNode }) {
  return (
    <section className="panel">
      <header>
        <h2>{title}</h2>
        {note !== undefined && <span className="muted">{note}</span>}
      </header>
      {children}
    </section>
  );
}

/** A long name takes several lines, which end after its dots and underscores. */
export function Name({ text }: { text: string }) {
  return <Marked text={text} show={withBreaks} />;
}

function withBreaks(text: string): ReactNode {
  return text.split(/(?<=[._])/).map((piece, index) => (
    <Fragment key={index}>
      {index > 0 && <wbr />}
      {piece}
    </Fragment>
  ));
}

export function Tabs({ label, items }: { label: string; items: readonly { text: string; href: string; isCurrent: boolean }[] }) {
  return (
    <nav className="tabs" aria-label={label}>
      {items.map(({ text, href, isCurrent }) => (
        <Link key={href} href={href} aria-current={isCurrent ? 'page' : undefined}>
          {text}
        </Link>
      ))}
    </nav>
  );
}

/** A control with its name above and a hint below. */
export function Field({
  label,
  hint,
  children,
}: {
  label: string;
  hint?: ReactNode;
  children: ReactElement<{ id?: string; 'aria-describedby'?: string | undefined }>;
}) {
  const id = useId();
  const hintId = hint === undefined || hint === '' ? undefined : `${id}-hint`;
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {cloneElement(children, { id, 'aria-describedby': hintId })}
      {hintId !== undefined && (
        <span className="hint" id={hintId}>
          {hint}
        </span>
      )}
    </div>
  );
}

/** The title of the surrounding dialog, and how often a field of it has changed. */
const InDialog = createContext<{ readonly title: string | null; readonly edits: number }>({ title: null, edits: 0 });

export function Dialog({
  title,
  isWide = false,
  finalFocus = () => true,
  onClose,
  children,
}: {
  title: string;
  isWide?: boolean;
  /** What gets the focus afterwards. True stands for the button that has opened the dialog. */
  finalFocus?: () => HTMLElement | true;
  onClose: () => void;
  children: ReactNode;
}) {
  // Escape or a click beside the dialog is easily a slip, so only Cancel discards what was typed.
  const [edits, setEdits] = useState(0);
  return (
    <BaseDialog.Root open onOpenChange={(isOpen, details) => (isOpen || edits > 0 ? details.cancel() : onClose())}>
      <BaseDialog.Portal>
        <BaseDialog.Backdrop className="backdrop" />
        <BaseDialog.Popup className={isWide ? 'dialog wide' : 'dialog'} finalFocus={finalFocus} onChange={() => setEdits(edits + 1)}>
          <BaseDialog.Title>{title}</BaseDialog.Title>
          <InDialog.Provider value={{ title, edits }}>{children}</InDialog.Provider>
        </BaseDialog.Popup>
      </BaseDialog.Portal>
    </BaseDialog.Root>
  );
}

/** The end of a form in a dialog: what went wrong, and the buttons. */
export function FormEnd({
  action,
  change,
  isDangerous = false,
  isDisabled = false,
  isPartlyDone = false,
  stop,
  onClose,
}: {
  action: string;
  change: ChangeState;
  isDangerous?: boolean;
  isDisabled?: boolean;
  /** The change has ended early, and closing the form takes nothing back. */
  isPartlyDone?: boolean;
  /** A button for a change that can be stopped after it was sent. */
  stop?: ReactNode;
  onClose: () => void;
}) {
  const { title, edits } = useContext(InDialog);
  const [firstTitle] = useState(title ?? `${action}: ${document.title}`);
  const { show, isSent, isPending } = change;
  useEffect(() => show(firstTitle), [show, firstTitle]);
  useTypedText(edits > 0 && !isSent);
  const isSlow = usePaused(isSent) && isSent;
  // An error is about what was submitted, so it goes when the form changes.
  const [failed, setFailed] = useState({ error: change.error, edits });
  if (failed.error !== change.error) setFailed({ error: change.error, edits });
  return (
    <>
      {change.error !== null && failed.edits === edits && (
        <p className="notice error" role="alert">
          {change.error.message}
        </p>
      )}
      {isSlow && (
        <p className="muted" role="status">
          The request is on its way. If you close this, it goes on, and its result appears on any page.
        </p>
      )}
      <div className="buttons">
        <button type="button" className="button" onClick={onClose}>
          {isSent || isPartlyDone ? 'Close' : 'Cancel'}
        </button>
        {isSent && stop}
        {/* A disabled button would lose the focus of the keyboard. */}
        <button
          type="submit"
          className={isDangerous ? 'button danger' : 'button primary'}
          disabled={isDisabled && !isPending}
          aria-disabled={isPending || undefined}
          onClick={(event) => isPending && event.preventDefault()}
        >
          {isPending ? `${action} …` : action}
        </button>
      </div>
    </>
  );
}

/** Asks before something is changed that has no form of its own. */
export function Confirm({
  title,
  action,
  command,
  change,
  isDangerous = true,
  onConfirm,
  onClose,
  children,
}: {
  title: string;
  action: string;
  command?: Command;
  change: ChangeState;
  isDangerous?: boolean;
  onConfirm: () => void;
  onClose: () => void;
  /** Exactly what will happen. */
  children: ReactNode;
}) {
  const isConfirmed = useRef(false);
  // The button that has opened the dialog can disappear with what it removes, and the focus with it.
  const finalFocus = (): HTMLElement | true => (isConfirmed.current ? document.getElementById('page') : null) ?? true;
  return (
    <Dialog title={title} finalFocus={finalFocus} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          isConfirmed.current = true;
          onConfirm();
        }}
      >
        <p>{children}</p>
        {command !== undefined && <SameInShell command={command} />}
        <FormEnd action={action} change={change} isDangerous={isDangerous} onClose={onClose} />
      </form>
    </Dialog>
  );
}

/** The command that does the same as a dialog. */
export function SameInShell({ command, tool = "Kafka's tools", title }: { command: Command; tool?: string; title?: string }) {
  const isOnWindows = navigator.userAgent.includes('Windows');
  const text = command({ ...useSettings(), isOnWindows });
  const toast = useToast();
  return (
    <div className="command">
      <header>
        <span>{(title ?? `The same with ${tool}`) + (isOnWindows ? ', in PowerShell' : '')}</span>
        {/* Browsers have a clipboard for pages of this machine and those with HTTPS only. */}
        {isSecureContext && (
          <button
            type="button"
            className="text-button"
            onClick={() => void navigator.clipboard.writeText(text).then(() => toast('The command is copied.'))}
          >
            Copy
          </button>
        )}
      </header>
      <pre tabIndex={0} aria-label="Command">
        {text.split(/([ \n])/).map((word, index) =>
          // Its parts are always the same in number and order. A line break in a span would end only the span's own line.
          // eslint-disable-next-line react/no-array-index-key
          word === '\n' ? word : <span key={index}>{word}</span>,
        )}
      </pre>
    </div>
  );
}

export function CloseButton({ label, onClick }: { label: string; onClick: () => void }) {
  return (
    <button type="button" className="button plain" aria-label={label} onClick={onClick}>
      <Icon name="close" />
    </button>
  );
}

/** What was typed into a field of a form. */
export function typed(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value : '';
}
