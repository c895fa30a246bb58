import { getOriginalSeed } from '../../search/runs/run-name.ts'
import { fromKeys } from '../../simulator/data/collections.ts'
import { escapeControlCharacters } from '../../simulator/data/format.ts'
import { describeFault, describeTimedFault } from '../../simulator/faults/describe.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { TimerPin } from '../../simulator/simulation/scenario/timer-pins.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import { isOperationReference } from './generated-operations.ts'

/** In characters. One operation may hold a list of steps. */
const operationLength = 1_000

/**
 * The removable entries of a plan (the inputs of a run). A plan's script is its human-readable
 * listing, which numbers the entries of each kind from 1.
 */
export interface ScriptEntries {
  readonly operation: readonly { readonly node: string; readonly operation: unknown }[]
  /** Enabled conditional faults, by their index in the scenario's faults. */
  readonly condition: readonly number[]
  /** In order of time. */
  readonly fault: readonly TimedFault[]
  /** Messages with fixed arrival times. */
  readonly pin: readonly Pin[]
  /** Timers with fixed delays. */
  readonly timer: readonly TimerPin[]
}

/** Lists a plan's entries in script order: `fault#2` is the second element of `fault`. */
export function listScriptEntries(plan: Plan): ScriptEntries {
  const { operations, conditions, faults, network, pins = [], timers = [] } = plan
  return {
    operation: Object.entries(operations).flatMap(([node, all]) =>
      all.map((operation) => ({ node, operation })),
    ),
    condition: conditions,
    fault: sortByTime(faults),
    pin: network?.pins ?? pins,
    timer: timers,
  }
}

/** Formats a plan as human-readable lines. Removable entries are numbered. */
export function formatScript(scenario: Scenario, plan: Plan): string[] {
  return listScriptLines(scenario, plan).map(({ text }) => text)
}

export interface ScriptLine {
  readonly text: string
  /** For a removable entry: its kind, and its name, such as `fault#2`. */
  readonly kind?: keyof ScriptEntries
  readonly name?: string
}

export function listScriptLines(scenario: Scenario, plan: Plan): ScriptLine[] {
  // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
  scenario = selectVariant(scenario, plan)
  const specs = Object.entries(scenario.nodes)
  // The body of a test decides which of its later nodes start at all.
  const hasDriver = specs.some(([, { definition }]) => definition.isDriver)
  const allNodes = specs.flatMap(([id, { isLater }]) => (hasDriver && isLater ? [] : id))
  const nodes = (plan.nodes ?? plan.omittedNodes) ? listPlanNodes(scenario, plan) : allNodes
  const { network } = plan
  const { operation, condition, fault, pin, timer } = listScriptEntries(plan)
  const lines = [
    `nodes ${nodes.join(' ')}${nodes.length < allNodes.length ? ` (of ${allNodes.length})` : ''}`,
  ]
  const parameters = Object.entries(plan.parameters ?? {}).map(
    ([name, value]) => `${name}=${value}`,
  )
  if (parameters.length > 0) lines.push(`parameters ${parameters.join(' ')}`)
  if (network)
    lines.push(
      `every message takes ${formatTime(network.latency)}${network.keepsLinks ? ", or the median of its link's own latency" : ''}`,
    )
  else if (getOriginalSeed(plan.seed) !== plan.seed)
    lines.push("the scenario's random network, with new draws")
  else lines.push(`the scenario's random network, with seed ${plan.seed}`)
  // `chances` lists the times at which the random streams are reseeded.
  for (const { at, seed } of plan.chances ?? [])
    lines.push(`from ${formatTime(at)} on, random draws use seed ${seed}`)
  for (const [node, fields] of Object.entries(plan.initial ?? {}))
    lines.push(`${node} begins with ${shortJson(fields)}`)
  const number = (kind: keyof ScriptEntries, texts: readonly string[]) =>
    texts.map((text, index) => {
      const name = `${kind}#${index + 1}`
      return { kind, name, text: `${name}: ${text}` }
    })
  const describe = scenario.describeOperation ?? describeOperation
  const operations = operation.map((each) => `${each.node}: ${describe(each.operation)}`)
  const conditions = condition.map((index) => describeCondition(scenario, index))
  const pins = pin.map((entry) => describePin(entry))
  return [
    ...lines.map((text) => ({ text })),
    ...number('operation', operations),
    ...number('condition', conditions),
    ...number('fault', fault.map(describeTimedFault)),
    ...number('pin', pins),
    ...number('timer', timer.map(describeTimerPin)),
    ...(plan.until === undefined ? [] : [{ text: `end at ${formatTime(plan.until)}` }]),
  ]
}

/**
 * Describes a pinned message, such as `n2 → n3 #4 dropped` or `n1 → n2 #7 takes 40 ms`. `over`
 * names the message's connection. If `fails` is set, the pin instead fixes when that connection's
 * failure is detected.
 */
export function describePin(
  { from, to, nth, arrivals, damage, over, fails }: Pin,
  name = `#${nth}`,
): string {
  if (fails !== undefined)
    return arrivals.length === 0
      ? `${to} finds no failure of ${over}`
      : `${over} is ${fails} at ${to} after ${formatTime(arrivals[0]!)}`
  const message = `${from} → ${to} ${name}${over === undefined ? '' : ` over ${over}`}`
  if (arrivals.length === 0) return `${message} ${over === undefined ? 'dropped' : 'is held up'}`
  const damaged =
    damage === undefined ? '' : damage === 'detected' ? ', damaged' : ', silently damaged'
  const times = arrivals.map(formatTime).join(' and ')
  return `${message} ${arrivals.length > 1 ? 'is duplicated, arriving after' : 'takes'} ${times}${damaged}`
}

/** Describes a pinned timer, such as `n1: timer election #2 fires after 3 ms`. */
function describeTimerPin({ node, timer, key, nth, after }: TimerPin): string {
  return `${node}: timer ${timer}${key ? ` of ${escapeControlCharacters(key)}` : ''} #${nth} fires after ${formatTime(after)}`
}

function describeOperation(operation: unknown): string {
  if (isOperationReference(operation)) return operation.generatedAs
  const { after, input } = (operation ?? {}) as { after?: unknown; input?: unknown }
  if (typeof after !== 'number' || input === undefined) return shortJson(operation, operationLength)
  return `${after === 0 ? '' : `after ${formatTime(after)}, `}${shortJson(input)}`
}

export function describeCondition({ faults }: Scenario, index: number): string {
  const source = faults[index]
  if (source !== undefined && 'trigger' in source) return source.name
  if (source === undefined || !('when' in source))
    return `the fault ${index} of the scenario, which is not conditional`
  const { when, delay, fault } = source
  return `when ${collapseSource(String(when))}${delay ? `, ${formatTime(delay)} later` : ''}: ${describeFault(fault)}`
}

function collapseSource(source: string): string {
  return source
    .replace(/\s+/g, ' ')
    .replace(/^\((.*?)\) => /, (_, parameters: string) => `${parameters} => `)
}

/** Sets a plan's operations from script entries. A client without entries keeps an empty list. */
export function groupOperations(
  clients: readonly string[],
  entries: ScriptEntries['operation'],
): Plan['operations'] {
  const operations = fromKeys(clients, () => [] as unknown[])
  for (const { node, operation } of entries) operations[node]?.push(operation)
  return operations
}
