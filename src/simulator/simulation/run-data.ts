// What a run reports when it has ended, and how that is collected from its components.

import type { History } from '../checkers/history.ts'
import type { CallFault, States, TimedFault } from '../faults/fault.ts'
import type { Diagnostic } from '../kernel/diagnostics.ts'
import type { Micros } from '../kernel/time.ts'
import type { Measures } from '../metrics/series.ts'
import type { LogCandidate } from '../node/instance/undeclared-logs.ts'
import type { Call } from '../trace/calls/call.ts'
import type { RunComponents } from './assemble.ts'
import type { FaultCoveragePoint } from './faults/fault-coverage.ts'
import { type AcceptedFailure, hasAcceptedViolation, type LoggedFault } from './faults/fault-log.ts'
import type { PropertyReport } from './properties/property-checker.ts'
import type { Violation } from './properties/violation.ts'
import { takeCallbackUses } from './recording/callback-uses.ts'
import { addOperationLatency } from './recording/operation-latency.ts'
import type { Statistics } from './recording/statistics.ts'
import type { Plan } from './scenario/plan.ts'
import type { Scenario } from './scenario/scenario.ts'
import type { SentMessage } from './transport/pinned-network.ts'

/** The result of a run, without its trace. */
export interface RunData {
  /**
   * `violated` if any property was violated. `undecided` if the run ended early (at the event limit
   * or on request) or a checker ran out of budget. Otherwise `passed`.
   */
  readonly verdict: 'passed' | 'violated' | 'undecided'
  /**
   * @internal Set if an expected violation has made the verdict `violated`, while some property
   * is undecided, in a scenario with `holds`.
   */
  readonly isUndecided?: true
  /** @internal Set if a long run has missed a goal that it meets with more time. */
  readonly isLate?: true
  /** The first violation of each property, in order of occurrence. */
  readonly violations: readonly Violation[]
  readonly properties: readonly PropertyReport[]
  /** How many events were handled. */
  readonly events: number
  /** Virtual time of the end, µs. */
  readonly endedAt: Micros
  /** The trace hash, as 16 hexadecimal digits. Equal hashes indicate identical runs. */
  readonly hash: string
  readonly stats: Statistics
  /** The metrics by name: those from `ctx.measure`, and the built-in ones if enabled. */
  readonly measures: Measures
  /** The history of client invocations and responses. */
  readonly history: History
  /** The state of each node at the end, by name. */
  readonly states: States
  /**
   * The run's inputs: faults, client operations and seed. Together with the scenario, it reproduces
   * the run.
   */
  readonly plan: Plan
  /**
   * With `recordSent`: every message in send order. Fixing their deliveries in a plan reproduces
   * the run without network randomness.
   */
  readonly sent?: readonly SentMessage[]
  /** @internal With `recordSent`: when `healAt` or an inline test healed the faults, in µs. */
  readonly healedAt?: Micros
  /** @internal With `recordCalls`: every call and one-way message, in the order of sending. */
  readonly calls?: readonly Call[]
  /** @internal The faults at calls that took effect. */
  readonly callFaults?: readonly CallFault[]
  /** @internal In an inline test: the faults of a failing run. */
  readonly loggedFaults?: readonly LoggedFault[]
  /** @internal The failures that an inline test has accepted for their faults; absent if none. */
  readonly acceptedFailures?: readonly AcceptedFailure[]
  /** @internal When an inline test ended the faults, in µs. */
  readonly callFaultsEndedAt?: Micros | undefined
  /** @internal Set if two sockets between the same nodes had data in flight at once. */
  readonly hasConcurrentSockets?: true
  /** @internal The persistent collections that each node might declare in `logs`. */
  readonly logCandidates?: readonly LogCandidate[]
  /** @internal The iterations so far of a long `setImmediate` loop that was running at the end. */
  readonly pollingIterations?: number
  /** @internal Set if a node exceeded the scenario's `continuations`. */
  readonly hasEndlessLoop?: true
  /** If the scenario has fault triggers or a script: the faults that they injected, in order. */
  readonly triggered?: readonly TimedFault[]
  /**
   * With the `perils` option: the run's fault coverage, that is, which situations that exercise
   * recovery code occurred.
   */
  readonly perils?: readonly FaultCoveragePoint[]
  /** @internal See `takeCallbackUses`. */
  readonly callbackUses?: Record<string, number>
  /** @internal What handlers and checkers emitted; absent if nothing. */
  readonly diagnostics?: readonly Diagnostic[]
}

/** What the final checks of a run have established. */
interface Ending {
  /** Whether the run has reached its end, and was not cut short. */
  readonly isComplete: boolean
  readonly hash: string
  readonly history: History
  /** Those that count. */
  readonly violations: readonly Violation[]
  /** Those that do not, because the run meets their goals with more time. */
  readonly late: readonly Violation[]
}

export function collectRunData(
  scenario: Scenario,
  plan: Plan,
  components: RunComponents,
  ending: Ending,
): RunData {
  const { recorder, eventList, instances, controls, faultCoverage } = components
  const { hash, history, violations, late } = ending
  const { faultLog } = components.clusterEvents
  const acceptedFailures = faultLog ? [...faultLog.accepted.values()] : []
  const { now } = eventList
  const { verdict, isUndecided } = decideVerdict(scenario, components, ending, acceptedFailures)
  // V8 is slow to add fields to a literal that begins with a spread, which short runs would notice.
  return {
    verdict,
    ...(isUndecided && { isUndecided }),
    ...(late.length > 0 && { isLate: true }),
    violations,
    properties: listPropertyReports(components, [...acceptedFailures, ...late]),
    events: recorder.events,
    endedAt: now,
    hash,
    stats: recorder.getStatistics(listInFlightTypes(components)),
    measures: addOperationLatency(recorder.measures, history, scenario.measures),
    history,
    states: Object.fromEntries(instances.map(({ id, state }) => [id, state])),
    plan,
    ...(controls && { triggered: controls.injected.filter(({ at }) => at <= now) }),
    callbackUses: takeCallbackUses(scenario, recorder.counters.matched),
    ...collectSearchInputs(components),
    ...(faultLog && violations.length > 0 && { loggedFaults: faultLog.entries }),
    ...(acceptedFailures.length > 0 && { acceptedFailures }),
    ...(faultCoverage && { perils: faultCoverage.getCoverage(instances) }),
  }
}

function decideVerdict(
  scenario: Scenario,
  { checker }: RunComponents,
  { isComplete, violations, late }: Ending,
  accepted: readonly AcceptedFailure[],
): { readonly verdict: RunData['verdict']; readonly isUndecided: boolean } {
  const isExcused = late.length > 0 || hasAcceptedViolation(accepted)
  const isDecided = (isComplete || isExcused) && !checker.undecided
  const hasFailed = checker.stopped && !checker.isCompletedEarly
  return {
    verdict: violations.length > 0 ? 'violated' : isDecided ? 'passed' : 'undecided',
    isUndecided: violations.length > 0 && scenario.holds.length > 0 && !isDecided && !hasFailed,
  }
}

/** @param excused The violations that do not count. */
function listPropertyReports(
  { checker, recorder }: RunComponents,
  excused: readonly (AcceptedFailure | Violation)[],
): PropertyReport[] {
  return checker
    .report(recorder.events)
    .map((report) =>
      excused.some(({ property }) => property === report.name)
        ? { ...report, violated: false }
        : report,
    )
}

/** Lists the type of each message that has been sent and has not yet arrived. */
function listInFlightTypes({ inFlight, delays, departures, traffic, connections }: RunComponents) {
  return [
    ...inFlight.listInFlightTypes(),
    ...delays.listInFlightTypes(),
    ...departures.listInFlightTypes(),
    ...(traffic?.listInFlightTypes() ?? []),
    ...connections.listInFlightTypes(),
  ]
}

/** Collects the observations from which searches, shrinking and advice proceed. */
function collectSearchInputs(components: RunComponents) {
  const { instances, eventList, connections, loops, callFaults } = components
  const { sent } = components.recorder
  const { healedAt } = components.clusterEvents
  const calls = components.calls?.listCalls()
  const pollingIterations = loops.countIterationsAt(eventList.now)
  const logCandidates = instances.flatMap(({ tracking }) => tracking?.logSampler.list() ?? [])
  return {
    ...(sent && { sent: sent.all }),
    ...(sent && healedAt !== null && { healedAt }),
    ...(calls && { calls }),
    ...(connections.transport.order.hasConcurrentSockets && { hasConcurrentSockets: true }),
    ...(logCandidates.length > 0 && { logCandidates }),
    ...(pollingIterations > 0 && { pollingIterations }),
    ...(loops.hasEndlessLoop && { hasEndlessLoop: true }),
    ...(callFaults && {
      callFaults: callFaults.effective,
      callFaultsEndedAt: callFaults.stoppedAt ?? undefined,
    }),
  } satisfies Partial<RunData>
}
