// Reruns the plan of a report, to name the methods of its steps and to stop a debugger at one.

import { basename } from 'node:path'
import { findCurrentEvent } from '../../../failures/explain/causal-trace.ts'
import { findHandler } from '../../../failures/explain/event-handler.ts'
import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { prepareReport } from '../../../simulator/kernel/report-runs.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { Interceptor } from '../../../simulator/simulation/interceptor.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import { isDebugging } from '../../processes/debugging.ts'
import { createSourceLocator } from '../loader/function-locations.ts'
import { DebugSession } from './debug-session.ts'
import { MethodFinder, type Site } from './method-finder.ts'
import { runForDebugger, withBreakpoints } from './muting.ts'

type Method = NonNullable<SummaryStep['method']>

export interface MethodOptions {
  /** The number of the step at which a debugger stops. */
  readonly step?: number | undefined
  /** Whether to name the methods of programs too, which are costly to rerun. */
  readonly includesPrograms?: boolean | undefined
  /** The scripts with the classes of async nodes. Without any, their steps get no methods. */
  readonly classScripts?: ReadonlySet<string>
}

export interface LocatedSteps {
  readonly steps: readonly SummaryStep[]
  /** The code of the requested step, if that exists and runs any of the user's. */
  readonly stop?: Method | undefined
}

interface Finding {
  readonly event: number
  readonly site: Site | undefined
  /** For a node with handlers, which may be those of a built-in protocol or a package. */
  readonly handler: unknown
  /** The simulation's count of events, with this one. */
  readonly eventCount: number
}

/** Adds their methods to the steps of real code. If breakpoints are muted, this run hits them. */
export function locateSteps(
  scenario: Scenario,
  plan: Plan,
  steps: readonly SummaryStep[],
  options: MethodOptions,
): LocatedSteps {
  try {
    return prepareReport(() => rerunWithFinder(scenario, plan, steps, options))
  } catch (error) {
    if (options.step !== undefined) throw error
    // Names that nobody has requested must not cost the report.
    return { steps }
  }
}

function rerunWithFinder(
  scenario: Scenario,
  plan: Plan,
  steps: readonly SummaryStep[],
  options: MethodOptions,
): LocatedSteps {
  const { step: number, classScripts } = options
  const { nodes } = selectVariant(scenario, plan)
  const named = steps.filter((step) => needsMethod(step, nodes, options))
  const target = number === undefined ? undefined : steps[number - 1]
  const targetEvents = target ? listCodeEvents(target) : []
  const events = new Set([
    ...named.flatMap((step) => listCodeEvents(step)[0] ?? []),
    ...targetEvents,
  ])
  if (events.size === 0) {
    runForDebugger(scenario, plan)
    return { steps }
  }
  // By default, the cost of a report does not grow with the rest of the project.
  const watchesAll =
    target !== undefined ||
    named.some((step) => !needsMethod(step, nodes, { ...options, includesPrograms: false }))
  const finder = new MethodFinder(
    (path, scriptId) =>
      watchesAll ||
      classScripts?.has(scriptId) ||
      named.some(({ source }) => source?.startsWith(`${basename(path)}:`)),
  )
  try {
    const findings = findMethods(finder, scenario, plan, events, targetEvents)
    const stop = targetEvents
      .map((event) => findings.get(event))
      .find((it) => it?.site ?? it?.handler)
    if (stop && isDebugging() && (stop.site?.isGlue !== false || stop.event !== targetEvents[0]))
      stopInRerun(finder, scenario, plan, stop)
    const methods = new Map<Site, Method>()
    const addMethod = (step: SummaryStep): SummaryStep => {
      const site = named.includes(step) && findings.get(listCodeEvents(step)[0]!)?.site
      if (!site || !isWorthNaming(site)) return step
      return { ...step, method: getOrCreate(methods, site, () => toMethod(site)) }
    }
    return {
      steps: steps.map(addMethod),
      stop: stop && (stop.site ? toMethod(stop.site) : locateHandler(stop.handler)),
    }
  } finally {
    finder.close()
  }
}

/** A handler has its own location already, and the call of a fake that of its caller. */
function needsMethod(
  { kind, node, arrows: [arrow] }: SummaryStep,
  nodes: Scenario['nodes'],
  { includesPrograms = false, classScripts }: MethodOptions,
): boolean {
  const definition = nodes[arrow?.to ?? node ?? '']?.definition
  if (!definition?.isReal || definition.isDriver || definition.isFake) return false
  return definition.isInline ? kind === 'step' && Boolean(classScripts?.size) : includesPrograms
}

/** The row of a continuation already has the line of its `await`. */
function isWorthNaming({ kind, name, isGlue }: Site): boolean {
  return name === '' ? kind === 'branch' && !isGlue : kind !== 'resumption'
}

function toMethod({ name, script, offset }: Site): Method {
  return { name, source: script.formatSource(offset), path: script.path }
}

function locateHandler(handler: unknown): Method {
  const locator = createSourceLocator()
  try {
    return { name: '', source: locator.locate(handler) ?? 'its handler' }
  } finally {
    locator.close()
  }
}

/** Lists the events that may have a step's code, by preference: a call's recipient, then its caller. */
function listCodeEvents({ kind, event, arrows: [arrow] }: SummaryStep): number[] {
  if (kind === 'fault' || kind === 'step' || arrow === undefined) return [event]
  return arrow.ended && !arrow.isLost ? [arrow.ended.event, arrow.sent.event] : [arrow.sent.event]
}

/** A debugger stops at the method of the first of `targetEvents`. */
function findMethods(
  finder: MethodFinder,
  scenario: Scenario,
  plan: Plan,
  events: ReadonlySet<number>,
  targetEvents: readonly number[],
): Map<number, Finding> {
  const findings = new Map<number, Finding>()
  const simulation = createSimulation(scenario, plan, (event, proceed, { spec }) => {
    if (!events.has(event) || findings.get(event)?.site) return proceed()
    const shouldStop = ({ isGlue }: Site) => event === targetEvents[0] && !isGlue && isDebugging()
    finder.beginEvent(targetEvents.includes(event) ? shouldStop : undefined)
    try {
      proceed()
    } finally {
      const site = finder.endEvent()
      const handler = findHandler(spec.definition, simulation.journal!.at(event)!)
      findings.set(event, { event, site, handler, eventCount: simulation.events })
    }
  })
  withBreakpoints(simulation, () => simulation.run())
  return findings
}

/** Only the end of an event shows that it has no better place to stop than glue, or a library's handler. */
function stopInRerun(finder: MethodFinder, scenario: Scenario, plan: Plan, stop: Finding): void {
  let hitCount = 0
  let isOver = false
  const simulation = createSimulation(scenario, plan, (event, proceed) => {
    if (event !== stop.event) return proceed()
    finder.beginEvent((site) => site === stop.site && hitCount++ === 0)
    const session = stop.site ? undefined : new DebugSession()
    session?.watchCalls(Object(stop.handler), 'true')
    try {
      proceed()
    } finally {
      isOver = true
      finder.endEvent()
      session?.close()
    }
  })
  // The first boots take place together.
  if (stop.eventCount > simulation.hosts.length) {
    simulation.steps(0)
    simulation.steps(stop.eventCount - simulation.events - 1)
  }
  withBreakpoints(simulation, () => {
    simulation.steps(0)
    while (!isOver && simulation.step());
  })
  simulation.run()
}

/** @param onEvent Gets the index of each event that runs a node's code. */
function createSimulation(
  scenario: Scenario,
  plan: Plan,
  onEvent: (event: number, proceed: () => void, instance: NodeInstance) => void,
): Simulation {
  const intercept = (instance: NodeInstance, proceed: () => void) =>
    onEvent(findCurrentEvent(simulation.journal!, instance.id).index, proceed, instance)
  const interceptor: Interceptor = {
    boot: intercept,
    handle: (instance, _event, proceed) => intercept(instance, proceed),
    send: (_from, _to, _name, message) => message,
  }
  const simulation = new Simulation(scenario, {
    plan,
    record: true,
    recordCalls: true,
    interceptor,
  })
  return simulation
}
