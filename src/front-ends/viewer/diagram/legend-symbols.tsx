import type { JSX } from 'preact'
import type { Fault } from '../../../simulator/faults/fault.ts'
import type { ShownRun } from '../model/shown-run.ts'

const lineStyle = { fill: 'none', stroke: 'currentColor', 'stroke-width': 1.5 } as const
const outline = { fill: 'var(--surface)', stroke: 'var(--ink)', 'stroke-width': 1.3 } as const
const errorStyle = { fill: 'none', stroke: 'var(--bad)', 'stroke-width': 1.8 } as const
const square = <rect x="10" y="4" width="6" height="6" {...outline} />
const arrowhead = <path d="M18 3.5 L25 7 L18 10.5 Z" fill="currentColor" />

/** The legend entries for the symbols that occur in this run. */
export function listLegendSymbols(
  run: ShownRun,
  hasLeader: boolean,
): [string, false | JSX.Element][] {
  // Flights are the messages, with their arrival time in `due`; bands are fault intervals.
  const { timeline, flights, bands, operations } = run
  const kinds = new Set([...timeline.entryKinds].map((kind) => timeline.kinds[kind]!))
  const faults = timeline.listEntries('fault').map((entry) => timeline.detail(entry) as Fault)
  const hasFlight = (status: string) => flights.some((flight) => flight.status === status)
  const hasBand = (...names: readonly string[]) => bands.some(({ kind }) => names.includes(kind))
  const outcomes = new Set(operations.map(({ operation }) => operation.outcome))
  const icons = {
    'leads or decides': hasLeader && <path d="M1 7 H25" stroke="currentColor" stroke-width="7" />,
    receives: kinds.has('deliver') && <circle cx="13" cy="7" r="2.5" fill="var(--ink)" />,
    'a timer fires': kinds.has('timeout') && (
      <path d="M13 1.5 l5 5.5 l-5 5.5 l-5 -5.5 Z" {...outline} />
    ),
    starts: kinds.has('boot') && <circle cx="13" cy="7" r="5" {...outline} />,
    crashes: kinds.has('crash') && (
      <path d="M8 2 l10 10 m0 -10 l-10 10" {...errorStyle} stroke-width="2.5" />
    ),
    'is on disk': kinds.has('synced') && square,
    'finishes work': kinds.has('worked') && square,
    'logs a note': kinds.has('note') && (
      <path d="M10 13 V2 L18 4.5 L10 7" stroke="var(--ink)" fill="var(--accent)" />
    ),
    'a fault is injected': kinds.has('fault') && (
      <path d="M8.5 3.5 h9 l-4.5 7.5 Z" fill="var(--ink)" />
    ),
    'a property is violated': kinds.has('violation') && (
      <g {...errorStyle}>
        <circle cx="13" cy="7" r="6" />
        <path d="M10.5 4.5 l5 5 m0 -5 l-5 5" stroke-width="2.2" />
      </g>
    ),
    'a clock is set': faults.some(({ type }) => type === 'clockJump') && (
      <g {...outline}>
        <circle cx="13" cy="7" r="6" />
        <path d="M13 3.5 V7 H16.5" />
      </g>
    ),
    'a message': hasFlight('delivered') && (
      <g>
        <path d="M1 7 H18" {...lineStyle} />
        {arrowhead}
      </g>
    ),
    lost: hasFlight('lost') && (
      <g>
        <path d="M1 7 H16" {...lineStyle} stroke-dasharray="4 3" />
        <path d="M17 3.5 l7 7 m0 -7 l-7 7" {...errorStyle} />
      </g>
    ),
    'sent twice': flights.some(({ duplicated }) => duplicated) && (
      <g {...lineStyle}>
        <path d="M1 7 H18" stroke-dasharray="7 3 2 3" />
        <circle cx="21.5" cy="7" r="3" />
      </g>
    ),
    'queued at the receiver': flights.some(
      ({ due, endedAt, status }) => status !== 'lost' && due < endedAt,
    ) && (
      <g>
        <path d="M1 7 H18" {...lineStyle} stroke-dasharray="1.5 3" />
        <rect x="19" y="4" width="6" height="6" fill="currentColor" />
      </g>
    ),
    damaged: hasFlight('damaged') && (
      <g>
        <path d="M1 7 l4 -3 l4 6 l4 -6 l4 4" {...lineStyle} />
        {arrowhead}
      </g>
    ),
    'still in flight': hasFlight('flying') && (
      <g {...lineStyle}>
        <path d="M1 7 H17" stroke-dasharray="1 3" />
        <circle cx="21" cy="7" r="3" />
      </g>
    ),
    'similar messages: click to expand': (
      <g>
        <rect
          x="1"
          y="1"
          width="24"
          height="12"
          rx="3"
          {...lineStyle}
          fill="var(--band)"
          stroke-width="1"
        />
        <text x="13" y="10.5" text-anchor="middle" font-size="9" fill="var(--ink)">
          12
        </text>
      </g>
    ),
    'is down': hasBand('down') && <Hatched slant={6} />,
    'is paused': hasBand('paused') && <Hatched slant={0} />,
    'is slow, or its clock or disk is wrong': hasBand('slow', 'clock', 'disk') && (
      <rect
        x="1"
        y="1.5"
        width="24"
        height="11"
        {...lineStyle}
        stroke-dasharray="2 3"
        stroke-width="1"
      />
    ),
    'is cut off': hasBand('cut') && (
      <g>
        <rect width="26" height="9" fill="var(--band)" />
        <path d="M0 9.5 H26" {...lineStyle} stroke-dasharray="5 3" />
      </g>
    ),
    'an operation': outcomes.has('ok') && (
      <rect x="1" y="2" width="24" height="10" rx="5" {...lineStyle} />
    ),
    'it fails': outcomes.has('failed') && (
      <rect x="1" y="2" width="24" height="10" rx="5" {...errorStyle} stroke-dasharray="3 3" />
    ),
    'it has no response': outcomes.has('indeterminate') && (
      <path d="M25 2 H1 V12 H25" {...lineStyle} stroke-dasharray="3 3" />
    ),
  }
  return Object.entries(icons).filter(([, icon]) => icon)
}

/** A hatched box. `slant` is the horizontal extent of each stripe, in SVG units. */
function Hatched({ slant }: { slant: number }) {
  return (
    <g>
      <rect x="1" y="1" width="24" height="12" fill="var(--band)" />
      {[4, 10, 16, 22].map((x) => (
        <path key={x} d={`M${x - slant / 2} 13 L${x + slant / 2} 1`} stroke="var(--muted)" />
      ))}
    </g>
  )
}
