/** A version of a schema, alone or side by side with another one. */
import { diffArrays } from 'diff';
import { useLayoutEffect, useMemo, useRef } from 'react';
import type { SubjectDetails } from '../../api.js';
import { prettySchema } from './schema-dialog.js';

type Version = SubjectDetails['versions'][number];
type Kind = 'added' | 'removed' | 'same';
/** Undefined where only the other version has a line. */
type Line = { readonly text: string; readonly kind: Kind } | undefined;

export function SchemaDifference({ shown, other }: { shown: Version; other: Version | undefined }) {
  const rows = useMemo(() => pairedLines(other ?? shown, shown), [shown, other]);
  const region = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const panel = region.current!;
    // The first change comes into sight, with some lines above it. Only the panel scrolls, not the page.
    const observer = new ResizeObserver(() => {
      const change = panel.querySelector('.added, .removed');
      panel.scrollTop = 0;
      if (change !== null)
        panel.scrollTop = change.getBoundingClientRect().top - panel.getBoundingClientRect().top - panel.clientHeight / 4;
    });
    observer.observe(panel);
    return () => observer.disconnect();
  }, [shown.version, other?.version]);
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- scrolls by keyboard
    <div ref={region} className="panel difference" tabIndex={0} role="region" aria-label={`Version ${shown.version}`}>
      <table>
        <thead>
          <tr>
            {other !== undefined && <th>Version {other.version}</th>}
            <th>Version {shown.version}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(([left, right], index) => (
            <tr key={index}>
              {other !== undefined && <Cell line={left} />}
              <Cell line={right} />
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Cell({ line }: { line: Line }) {
  return <td className={line?.kind ?? 'absent'}>{line?.text}</td>;
}

/** Equal lines are in the same row, and removed lines next to those that replace them. */
function pairedLines(before: Version, after: Version): (readonly [Line, Line])[] {
  const linesOf = ({ schema, references }: Version): string[] => [
    ...references.map(({ name, subject, version }) => `Reference ${name}: subject ${subject}, version ${version}`),
    ...prettySchema(schema).trimEnd().split('\n'),
  ];
  const left: Line[] = [];
  const right: Line[] = [];
  for (const { value, added, removed } of diffArrays(linesOf(before), linesOf(after))) {
    const kind = added ? 'added' : removed ? 'removed' : 'same';
    if (kind === 'same') left.length = right.length = Math.max(left.length, right.length);
    for (const text of value) {
      if (!added) left.push({ text, kind });
      if (!removed) right.push({ text, kind });
    }
  }
  return Array.from({ length: Math.max(left.length, right.length) }, (_, row) => [left[row], right[row]]);
}
