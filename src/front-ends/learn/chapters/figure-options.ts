import type { Action } from '../../../failures/recording/plan-edits.ts'
import { checkScript } from '../../../failures/recording/story.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { isScenario, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'

export const figureColours = ['red', 'blue', 'green', 'orange', 'purple'] as const
export type FigureColour = (typeof figureColours)[number]

/** A step of a figure: its text, what happens, and the claims that `learn --check` tests. */
export interface FigureStep<States> {
  /** Markdown. */
  readonly text: string
  /** Actions, waits in µs, and conditions to wait for, in order. */
  readonly script: readonly (Action | Micros | ((states: States) => boolean))[]
  /** Must be true at the end of the step. */
  readonly shows?: (states: States) => boolean
  /** The properties that first fail in this step. No other may fail. */
  readonly violates?: readonly string[]
}

export interface FigureOptions<States = Record<NodeId, unknown>, Message = unknown> {
  /** Its `until` and its liveness properties are ignored. */
  readonly scenario: Scenario
  readonly steps: readonly FigureStep<States>[]
  /** @defaultValue 1 */
  readonly seed?: number
  /** How a node is drawn. @defaultValue as in the playground */
  readonly describeNode?: (
    state: States[keyof States],
    id: NodeId,
  ) => { caption?: string | undefined; colour?: FigureColour | undefined; isFilled?: boolean }
  /** How a message is drawn. @defaultValue as in the playground */
  readonly describeMessage?: (message: Message) => {
    label?: string | undefined
    colour?: FigureColour | undefined
  }
  /** A table of the nodes' states, by heading. A node without any value has no row. */
  readonly columns?: Readonly<
    Record<string, (state: States[keyof States], id: NodeId) => string | number | undefined>
  >
  /** A node's operations, drawn as bars on a time axis. `end` is `null` while one is in progress. */
  readonly operations?: (
    state: States[keyof States],
    id: NodeId,
  ) => readonly {
    label: string
    start: Micros
    end: Micros | null
    colour?: FigureColour | undefined
  }[]
  /** A line below the nodes, for a fact that no single node knows, such as what is chosen. */
  readonly describeCluster?: (
    states: States,
  ) => readonly { label: string; colour?: FigureColour | undefined }[]
  /** Nodes that run, but are left out of the picture of the cluster, with their messages. */
  readonly hidden?: readonly NodeId[]
  /** All nodes but the hidden ones, in the rows in which they are drawn. @defaultValue a circle */
  readonly layout?: readonly (readonly NodeId[])[]
  /** The reader's buttons. `count` numbers the requests, to make written values unique. */
  readonly offers?: (states: States, count: number) => readonly { label: string; action: Action }[]
  /** Whether the run is also drawn as a space-time diagram. @defaultValue false */
  readonly diagram?: boolean
}

/** @throws UsageError for unknown or invalid options. */
export function parseFigureOptions(input: unknown): FigureOptions {
  const step = is.options<FigureStep<never>>(
    {
      text: is.name(),
      script: checkScript,
      shows: is.callback(),
      violates: is.list(is.name()),
    },
    ['text', 'script'],
  )
  const options = is.options<FigureOptions>(
    {
      scenario: is.satisfying('a scenario', isScenario),
      steps: is.list(step, { min: 1 }),
      seed: is.signedInteger(),
      describeNode: is.callback(),
      describeMessage: is.callback(),
      columns: is.record(is.callback()),
      operations: is.callback(),
      describeCluster: is.callback(),
      hidden: is.names(),
      layout: is.list(is.names()),
      offers: is.callback(),
      diagram: is.boolean(),
    },
    ['scenario', 'steps'],
  )(input, 'figure()')
  const { hidden = [] } = options
  const all = Object.keys(options.scenario.nodes)
  const nodes = all.filter((id) => !hidden.includes(id))
  is.ensure(
    nodes.length > 0 && hidden.every((id) => all.includes(id)),
    `Expected figure({ hidden }) to list some of ${all.join(', ')}, but not all, got ${hidden.join(', ')}.`,
  )
  const drawn = options.layout?.flat() ?? nodes
  is.ensure(
    drawn.length === nodes.length && nodes.every((id) => drawn.includes(id)),
    `Expected figure({ layout }) to list each of ${nodes.join(', ')} once, got ${drawn.join(', ')}.`,
  )
  return options
}
