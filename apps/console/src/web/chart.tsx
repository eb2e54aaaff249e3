/** Lines over time. */
import { useEffect, useRef } from 'react';
import UPlot from 'uplot';
import type { History } from '../api.js';
import { timeSteps, valueSteps } from './axis-steps.js';

const HEIGHT = 150;
/** Distinguishable in both themes, also for people who do not see red and green apart. */
const colours = ['#3a9ab8', '#d98b2b', '#8b78d6', '#4fa36b', '#d26a8c', '#7f8c96', '#b3a125', '#5b86d6'];

export function Chart({
  label,
  series,
  format,
  unit,
}: {
  label: string;
  series: Readonly<Record<string, History>>;
  unit?: 'bytes';
  format: (value: number) => string;
}) {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot | null>(null);
  const names = Object.keys(series);
  const shape = names.join('\n');
  const data = aligned(Object.values(series));
  const latest = useRef({ data, format });
  latest.current = { data, format };
  const isWaiting = data[0].length < 2;
  const fills = names.length === 1;

  useEffect(() => {
    const element = place.current;
    if (element === null || isWaiting) return undefined;
    const size = (): { width: number; height: number } => ({ width: element.clientWidth, height: fills ? element.clientHeight : HEIGHT });
    const create = (): void => {
      plot.current?.destroy();
      const colour = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(name);
      // A custom property has its light-dark() unresolved; the colour of an element does not.
      const text = getComputedStyle(element).color;
      const grid = { stroke: `color-mix(in srgb, ${text} 16%, transparent)`, width: 1 };
      const axis = { stroke: text, grid, ticks: { show: false }, font: `11px ${colour('font-family') || 'system-ui'}` };
      plot.current = new UPlot(
        {
          ...size(),
          cursor: { points: { size: 6 }, drag: { x: false, y: false } },
          legend: { show: !fills, live: false },
          scales: { y: { range: (_, min, max) => [Math.min(0, min), Math.max(1, max * 1.15)] } },
          axes: [
            {
              ...axis,
              size: 24,
              incrs: timeSteps,
              values: (_, ticks) => ticks.map((tick) => new Date(tick * 1_000).toLocaleTimeString('en-GB')),
              space: 90,
            },
            {
              ...axis,
              size: 58,
              incrs: (_plot, _axis, _min, max) => valueSteps(max, latest.current.format, unit),
              values: (_, ticks) => ticks.map((tick) => latest.current.format(tick)),
              space: 36,
            },
          ],
          series: [
            {},
            ...names.map((name, index) => ({
              label: name,
              stroke: colours[index % colours.length]!,
              width: 1.75,
              points: { show: false },
              // A broker that did not respond once has no value there.
              spanGaps: true,
              ...(fills && { fill: `${colours[0]}22` }),
            })),
          ],
        },
        latest.current.data,
        element,
      );
      addLegendKeys(plot.current);
    };
    create();
    const observer = new ResizeObserver(() => plot.current?.setSize(size()));
    observer.observe(element);
    addEventListener('themechange', create);
    return () => {
      observer.disconnect();
      removeEventListener('themechange', create);
      plot.current?.destroy();
      plot.current = null;
    };
    // eslint-disable-next-line react-hooks/exhaustive-deps
  }, [shape, isWaiting]);

  useEffect(() => {
    plot.current?.setData(data);
  });

  const last = data.slice(1).map((values, index) => {
    const value = values.findLast((one) => one !== null) ?? null;
    return `${names[index]}: ${value === null ? 'unknown' : format(value)}`;
  });
  return (
    <div
      className={fills ? 'chart fills muted' : 'chart muted'}
      role={fills ? 'img' : 'group'}
      aria-label={`${label}. ${last.join(', ')}`}
      ref={place}
      style={{ minHeight: HEIGHT }}
    >
      {isWaiting && (
        <div className="waiting" style={{ minHeight: HEIGHT }}>
          Measuring since this page was opened …
        </div>
      )}
    </div>
  );
}

/** A click on a name in the legend hides or shows its series. uPlot has no keys for that. */
function addLegendKeys(plot: UPlot): void {
  for (const [index, name] of plot.root.querySelectorAll<HTMLElement>('.u-series th').entries()) {
    name.tabIndex = 0;
    name.addEventListener('keydown', (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      plot.setSeries(index + 1, { show: plot.series[index + 1]!.show !== true });
    });
  }
}

/** uPlot wants one list of times, in seconds. */
function aligned(series: readonly History[]): [number[], ...(number | null)[][]] {
  const times = [...new Set(series.flatMap((one) => one.times))].toSorted((left, right) => left - right);
  const values = series.map((one) => {
    const known = new Map(one.times.map((ms, index) => [ms, one.values[index] ?? null]));
    return times.map((ms) => known.get(ms) ?? null);
  });
  return [times.map((ms) => ms / 1_000), ...values];
}
