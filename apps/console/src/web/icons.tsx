/** Line icons on a grid of 16. */
import type { ReactNode } from 'react';

const paths = {
  overview: 'M2 9.5h2.8L6.5 4l3 8.5 1.8-5h2.7',
  topics: 'M2.5 4h11M2.5 8h11M2.5 12h7',
  groups:
    'M5.5 7.5a2.3 2.3 0 1 0 0-4.6 2.3 2.3 0 0 0 0 4.6ZM1.5 13c.3-2.2 1.900-3.400 4-3.400S9.200 10.800 9.500 13M10.500 3.200a2.100 2.100 0 0 1 0 4.100M12 9.800c1.500.4 2.300 1.600 2.500 3.200',
  schemas:
    'M6 2.500C4.300 2.500 4.800 7 2.800 8 4.800 9 4.300 13.500 6 13.500M10 2.500c1.700 0 1.200 4.500 3.200 5.500-2 1-1.500 5.500-3.200 5.500',
  queues: 'M2.500 4v8M5.500 4v8M8.500 8H14M11.500 5.500 14 8l-2.500 2.500',
  brokers: 'M2.500 3h11v4h-11zM2.500 9h11v4h-11zM5 5h.01M5 11h.01',
  connectors: 'M2 8h3.500M10.500 8H14M5.500 5v6a3 3 0 0 0 3-3 3 3 0 0 0-3-3ZM10.500 5v6',
  streams: 'M2 4h2c3 0 2 4 5 4h5M2 12h2c3 0 2-4 5-4M11.500 5.500 14 8l-2.500 2.500',
  transactions: 'M3 5.500h9.500L10 3M13 10.500H3.500L6 13',
  access: 'M4 7.500h8v5.500H4zM5.500 7.500V5.300a2.500 2.500 0 0 1 5 0v2.200',
  more: 'M3 8h.5M7.750 8h.5M12.500 8h.5',
  close: 'M4 4l8 8M12 4l-8 8',
  plus: 'M8 3.500v9M3.500 8h9',
} as const;

export type IconName = keyof typeof paths;

export function Icon({ name }: { name: IconName }): ReactNode {
  return (
    <svg
      width="16"
      height="16"
      viewBox="0 0 16 16"
      fill="none"
      stroke="currentColor"
      strokeWidth="1.5"
      strokeLinecap="round"
      strokeLinejoin="round"
      aria-hidden="true"
    >
      <path d={paths[name]} />
    </svg>
  );
}

export function Logo(): ReactNode {
  return (
    <svg width="22" height="22" viewBox="0 0 32 32" aria-hidden="true">
      <rect width="32" height="32" rx="8" fill="currentColor" />
      <path
        d="M6 12c4-4 6 4 10 0s6 4 10 0M6 20c4-4 6 4 10 0s6 4 10 0"
        fill="none"
        stroke="var(--page)"
        strokeWidth="2.6"
        strokeLinecap="round"
      />
    </svg>
  );
}
