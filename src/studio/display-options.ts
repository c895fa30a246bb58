import { signal } from '@preact/signals'
import type { Arrangement } from './diagram/lanes.ts'

export const panels = ['cluster', 'state', 'events', 'why', 'branch', 'history'] as const

export type Panel = (typeof panels)[number]

export const panelTitles: Readonly<Record<Panel, string>> = {
  cluster: 'Cluster',
  state: 'State',
  events: 'Events',
  why: 'Why',
  branch: 'What if',
  history: 'History',
}

/** The switches that decide which panels, lanes and messages are shown. */
export class DisplayOptions {
  readonly showsCone = signal(false)
  readonly showsLegend = signal(true)
  /** Whether letters are large, for a projector. */
  readonly isLarge = signal(false)
  readonly arrangement = signal<Arrangement>({ first: [], hidden: new Set() })
  /** What of the run is drawn folded: 1 for such an entry, 2 for the first of its fold. */
  readonly folded = signal<Uint8Array | null>(null)
  readonly hidesOutside = signal(false)
  /** Types of message that are not drawn. */
  readonly hiddenTypes = signal<ReadonlySet<string>>(new Set())
  readonly panel = signal<Panel>('cluster')
  /** Which of the history's pictures is drawn: of the property, and which object or cycle of it. */
  readonly picture = signal({ property: 0, part: 0 })
  readonly helpIsOpen = signal(false)
}
