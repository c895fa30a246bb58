import { computed, signal } from '@preact/signals'
import type { Recording } from '../../failures/recording/recording.ts'
import type { LaneArrangement } from './diagram/lanes.ts'

export const panelTitles = {
  cluster: 'Cluster',
  state: 'State',
  events: 'Events',
  why: 'Why',
  branch: 'What if',
  history: 'History',
}

export type Panel = keyof typeof panelTitles

export const panels = Object.keys(panelTitles) as Panel[]

/** Lists the panels that are not empty. Branches need the scenario's code. */
export function listPanels(
  isLive: boolean,
  hasRecordedStates: boolean,
  { history, charts }: Recording,
): Panel[] {
  const isFilled: Record<Panel, boolean> = {
    cluster: isLive || charts !== undefined,
    state: isLive || hasRecordedStates,
    events: true,
    why: true,
    branch: isLive,
    history: history.length > 0,
  }
  return panels.filter((panel) => isFilled[panel])
}

/** The colour scheme that the user has chosen; `null` for that of the system. */
export const scheme = signal<'light' | 'dark' | null>(null)

/** The switches that decide which panels, lanes and messages are shown. */
export class DisplayOptions {
  /** Whether the selected event's light cones (its causal past and future) are highlighted. */
  readonly showsCone = signal(false)
  /** Whether the user has opened or closed the legend; `null` before that. */
  readonly legendChoice = signal<boolean | null>(null)
  readonly showsLegend = computed(
    () => this.legendChoice.value ?? (this.hasRoomForLegend && !this.isLarge.value),
  )
  /** Whether the large font for projectors is on. */
  readonly isLarge = signal(false)
  readonly arrangement = signal<LaneArrangement>({ first: [], hidden: new Set() })
  /**
   * Per event of the run: 1 if it is collapsed into a group of messages, 2 if it is the first of
   * its group.
   */
  readonly folded = signal<Uint8Array | null>(null)
  /** Whether events outside the light cones are hidden. */
  readonly hidesOutside = signal(false)
  /** Message types that the user has hidden. */
  readonly hiddenTypes = signal<ReadonlySet<string>>(new Set())
  readonly panel = signal<Panel>('cluster')
  /**
   * The selection in the History panel: a property, and one of its objects or cycles (`part`), by
   * index.
   */
  readonly historySelection = signal({ property: 0, part: 0 })
  readonly helpIsOpen = signal(false)
  /** The panels that have something to show. */
  readonly panels: readonly Panel[]
  private readonly hasRoomForLegend: boolean

  constructor(panels: readonly Panel[], hasRoomForLegend: boolean) {
    this.panels = panels
    this.hasRoomForLegend = hasRoomForLegend
    this.panel.value = panels[0]!
  }
}
