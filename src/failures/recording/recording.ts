import type { History } from '../../simulator/checkers/history.ts'
import type { HistoryPicture } from '../../simulator/checkers/history-diagram.ts'
import { getOrCreate, mapToIndexes } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { prepareReport } from '../../simulator/kernel/report-runs.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { RunCharts } from '../../simulator/metrics/run-charts.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import type { PropertyReport } from '../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { type Plan, redrawPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import { eventKinds, type Journal } from '../../simulator/trace/journal.ts'
import { captureOutput, type PrintedCall } from '../explain/output/capture.ts'
import { type Annotations, type LogLine, omission } from './annotations.ts'

/** A node's description in a recording. */
export interface RecordedNode {
  readonly id: NodeId
  readonly kind: string
  readonly client: boolean
  /** Set if the node is absent at the start: whether it is added later or never. */
  readonly comes?: 'later' | 'never'
  /** The names of the state fields that the viewer shows on the node's timeline. */
  readonly lane?: readonly [role: string, epoch?: string]
  /** Set if its kind is not one of lightcone's, even if it has the same name. */
  readonly isUserKind?: true
}

/** Returns what the viewer needs to know of a node's definition. */
export function describeKind({ kind, definition }: NodeSpec): Omit<RecordedNode, 'id' | 'comes'> {
  const { client, lane, isUserKind } = definition
  return {
    kind,
    client,
    ...(lane && { lane }),
    ...(isUserKind && { isUserKind: true }),
  }
}

/**
 * A run in columnar form, with everything needed to display it without its code. In every column,
 * −1 means none. It is plain JSON if the run's messages and operations are.
 */
export interface Recording {
  readonly format: typeof recordingFormat
  readonly title: string
  readonly nodes: readonly RecordedNode[]
  /** The run's inputs: its seed, faults and operations. */
  readonly plan: Plan
  /** Set if its seed alone gives another plan, as after shrinking. */
  readonly isModified?: true
  readonly verdict: Run['verdict']
  readonly violations: readonly Violation[]
  readonly properties: readonly PropertyReport[]
  readonly hash: string
  /** How many events were handled. The journal (the run's event log) has more entries. */
  readonly events: number
  /** Virtual time at the end of the run, in µs. */
  readonly endedAt: Micros
  /** When all faults are healed, in µs; `null` if never. */
  readonly healAt: Micros | null
  readonly history: History
  /** Diagrams produced by history checkers. */
  readonly pictures: readonly { readonly property: string; readonly picture: HistoryPicture }[]
  /** Metric charts; absent if there are no metrics or no chart builder was given. */
  readonly charts?: RunCharts
  readonly journal: JournalColumns
  readonly sent: SentColumns
  /**
   * Deduplicated event details (messages, timer names, faults), which the `detail` columns index.
   */
  readonly details: readonly unknown[]
  /** How many entries the journal has after the start, and after each step of the simulation. */
  readonly steps: readonly number[]
  /** @internal What handlers and async code printed, in order. Programs print to the journal. */
  readonly logs?: readonly LogLine[]
  /** @internal Only for the explained run of a page without code. */
  readonly annotations?: Annotations
}

const recordingFormat = 'lightcone-recording/1'
/** A recording has the last of its run's calls of the console. */
const logsMax = 5_000

/** The entries of the journal, in order. */
interface JournalColumns {
  /** The names that `kind` refers to. */
  readonly kinds: readonly string[]
  /** Virtual time in µs. */
  readonly at: readonly Micros[]
  readonly kind: readonly number[]
  readonly node: readonly number[]
  readonly peer: readonly number[]
  /** Index of the entry that caused this one. */
  readonly cause: readonly number[]
  readonly detail: readonly number[]
}

/** The messages, in the order of sending. */
interface SentColumns {
  /** Send time in µs. */
  readonly at: readonly Micros[]
  readonly from: readonly number[]
  readonly to: readonly number[]
  readonly detail: readonly number[]
  /** The delay of each delivered copy in µs; empty for a lost message. */
  readonly arrivals: readonly (readonly Micros[])[]
  /** Corruption in transit, by message index. */
  readonly damage: Readonly<Record<number, NonNullable<SentMessage['damage']>>>
}

/**
 * Runs a plan and records it in full.
 * @param buildCharts Builds the metric charts. The viewer omits it to keep its bundle small.
 */
export function recordRun(
  scenario: Scenario,
  plan: Plan,
  buildCharts?: (run: Run) => RunCharts | null,
): Recording {
  const logs: LogLine[] = []
  let count = 0
  const keep = ({ step, lines }: PrintedCall) => {
    count++
    logs.push({ event: step?.index ?? -1, node: step?.node ?? '', text: lines.join('\n') })
    if (logs.length > 2 * logsMax) logs.splice(0, logsMax)
  }
  const recording = captureOutput(keep, () => recordEvents(scenario, plan, buildCharts))
  if (count === 0) return recording
  const last = logs.slice(-logsMax)
  if (count > logsMax)
    last.unshift({ ...last[0]!, text: `${omission} ${pluralize(count - logsMax, 'earlier line')}` })
  return { ...recording, logs: last }
}

function recordEvents(
  scenario: Scenario,
  plan: Plan,
  buildCharts?: (run: Run) => RunCharts | null,
): Recording {
  const simulation = new Simulation(scenario, { plan, record: true, recordSent: true })
  const isModified = !equal(plan, redrawPlan(scenario, plan))
  scenario = simulation.scenario
  const journal = simulation.journal!
  const steps = prepareReport(() => sampleEachStep(simulation, () => journal.length))
  const run = simulation.run()
  const charts = buildCharts?.(run)
  const details: unknown[] = []
  const indexes = new Map<unknown, number>()
  // Assigns each distinct detail an index, by identity.
  const intern = (detail: unknown) => getOrCreate(indexes, detail, () => details.push(detail) - 1)
  const nodes = simulation.nodes
  const late = findLateNodes(scenario, nodes, journal)
  return {
    format: recordingFormat,
    title: scenario.title,
    nodes: nodes.map((id) => {
      const comes = late.get(id)
      return { id, ...describeKind(scenario.nodes[id]!), ...(comes && { comes }) }
    }),
    plan,
    ...(isModified && { isModified }),
    verdict: run.verdict,
    violations: run.violations,
    properties: run.properties,
    hash: run.hash,
    events: run.events,
    endedAt: run.endedAt,
    healAt: scenario.healAt,
    history: run.history,
    pictures: createHistoryDiagrams(scenario, run.history),
    ...(charts && { charts }),
    journal: toJournalColumns(journal, nodes, intern),
    sent: toSentColumns(run.sent!, nodes, intern),
    details,
    steps,
  }
}

function createHistoryDiagrams(
  { holds, violates }: Scenario,
  history: History,
): Recording['pictures'] {
  return [...holds, ...violates].flatMap(({ name, depict }) => {
    const picture = depict?.(history) ?? null
    return picture === null ? [] : [{ property: name, picture }]
  })
}

/** Finds the nodes that are absent at the start. */
function findLateNodes(scenario: Scenario, nodes: readonly NodeId[], journal: Journal) {
  const late = new Map<NodeId, RecordedNode['comes']>()
  for (const id of nodes) if (scenario.nodes[id]!.isLater) late.set(id, 'never')
  if (late.size > 0)
    for (const { kind, node } of journal)
      if (kind === 'boot' && late.has(node!)) late.set(node!, 'later')
  return late
}

/**
 * Runs a simulation to its end, and returns the value of `measure` after boot and after each step.
 */
function sampleEachStep(simulation: Simulation, measure: () => number): number[] {
  boot(simulation)
  const steps = [measure()]
  while (simulation.step()) steps.push(measure())
  return steps
}

/** Starts all nodes without handling any event. */
export function boot(simulation: Simulation): void {
  simulation.runUntil(-1)
}

function toJournalColumns(
  journal: Journal,
  nodes: readonly NodeId[],
  intern: (detail: unknown) => number,
): JournalColumns {
  const events = [...journal]
  const indexes = mapToIndexes<string | null>(nodes)
  return {
    kinds: eventKinds,
    at: events.map(({ at }) => at),
    kind: events.map(({ kind }) => eventKinds.indexOf(kind)),
    node: events.map(({ node }) => indexes.get(node) ?? -1),
    peer: events.map(({ peer }) => indexes.get(peer) ?? -1),
    cause: events.map(({ cause }) => cause ?? -1),
    detail: events.map(({ detail }) => intern(detail)),
  }
}

function toSentColumns(
  messages: readonly SentMessage[],
  nodes: readonly NodeId[],
  intern: (detail: unknown) => number,
): SentColumns {
  const indexes = mapToIndexes(nodes)
  return {
    at: messages.map((message) => message.at),
    from: messages.map(({ from }) => indexes.get(from)!),
    to: messages.map(({ to }) => indexes.get(to)!),
    detail: messages.map(({ message }) => intern(message)),
    arrivals: messages.map(({ arrivals }) => arrivals),
    damage: Object.fromEntries(
      messages.flatMap(({ damage }, index) => (damage === undefined ? [] : [[index, damage]])),
    ),
  }
}

/** A bundled protocol view, loaded before the viewer's own script. */
export interface ProtocolScript {
  /** The node kinds that it displays. Pages without such nodes omit it. */
  readonly kinds: readonly string[]
  readonly script: string
}
