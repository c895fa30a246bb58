import { listDelays } from '../../search/fault-model/link-table.ts'
import { getClientName, type Operation } from '../../simulator/checkers/history.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Parameters, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { explain } from '../explain/explain.ts'
import type { FailureRecord } from '../replay/failure-record.ts'
import { narrateFailure } from './bug-story.ts'
import { createFailureRecord, type FailureSource } from './create-failure-record.ts'
import { toExplainedFailure } from './explained-failure.ts'
import { findLastStep, type NodeStep } from './last-step.ts'
import { type LiveScenario, liveScenario } from './live-scenario.ts'
import type { Action, Edit } from './plan-edits.ts'
import { PlaySession } from './play-session.ts'
import type { Recording } from './recording.ts'
import type { ExplainedFailure } from './report-origin.ts'
import type { BugFailure, Story } from './story.ts'

/** An action with the text of its button. */
export interface Offer {
  readonly label: string
  readonly action: Action
  /** Why the action would have no effect now. The button then only says so. */
  readonly refusal?: string
}

type ListedOperation = Pick<Operation, 'process' | 'input' | 'returned'> & Partial<Operation>

/** What a scenario's file exports as `lecture`. Its parameter `bug` plants a bug. */
interface Lecture {
  readonly name: string
  readonly introduction: string
  readonly bugs?: Readonly<Record<string, { readonly brokenRule: string }>>
  /** A shrunk failing run of each bug that can show in this cluster. Only these are offered. */
  readonly failures?: Readonly<Record<string, unknown>>
  /** Whether an event is part of the routine start-up, which "Show me" does not narrate. */
  readonly isStartUp?: (event: TraceEvent) => boolean
  /** The parameters of new sessions. A link holds its own, so older links keep their runs. */
  readonly parameters?: Parameters
  /**
   * The requests on offer.
   * @param count Numbers the user's requests, to make written values unique.
   * @param requests Those so far, some of which may not have taken effect yet.
   */
  offers?(states: never, count: number, requests: never): readonly Offer[]
  /** Sentences on what the picture does not explain, such as a refused request. */
  remarks?(states: never): readonly string[]
  readonly stories: readonly Story[]
}

/** The choices that determine a session's plan before any edit. */
export interface Setup {
  readonly seed: string
  readonly bug?: string
  /** Whether the scenario's own faults are injected. */
  readonly hasFaults?: boolean
  readonly parameters?: Parameters
  /** The plan to play, instead of the one that the other fields give. */
  readonly plan?: Plan
}

/** Everything that the playground's page needs of the engine, bundled with a scenario's code. */
export class PlayableScenario {
  private readonly scenario: Scenario
  readonly lecture: Lecture | undefined
  readonly source: FailureSource
  readonly live: LiveScenario

  constructor(scenario: Scenario, lecture: Lecture | undefined, source: FailureSource) {
    this.scenario = scenario
    this.lecture = lecture
    this.source = source
    this.live = liveScenario(scenario, null)
  }

  start(setup: Setup, edits: readonly Edit[] = []): PlaySession {
    return new PlaySession(this.scenario, setup.plan ?? this.createPlan(setup), edits)
  }

  private createPlan({ seed, bug, hasFaults, parameters }: Setup): Plan {
    return {
      ...planOf(this.scenario, seed),
      ...(!hasFaults && { faults: [], conditions: [] }),
      // The clients of a lecture wait for the user.
      ...(this.lecture && { operations: {} }),
      ...(parameters && { parameters }),
      ...(bug !== undefined && { parameters: { ...parameters, bug } }),
    }
  }

  /** Narrates a bug's stored failure with the lines of its summary. */
  createBugStory(bug: string): Story {
    const failure = this.lecture!.failures![bug] as BugFailure
    const narration = narrateFailure(this.scenario, failure, this.lecture!.isStartUp)
    return { title: `Show me: ${bug}`, bug, ...narration }
  }

  /** Returns the story of a link, unless this version lacks it or narrates another run. */
  findStory(title: string, { bug, plan }: Setup): Story | undefined {
    if (!plan) return this.lecture?.stories.find((story) => story.title === title)
    if (!bug || !this.lecture?.failures?.[bug]) return undefined
    const story = this.createBugStory(bug)
    return serialize(story.plan) === serialize(plan) ? story : undefined
  }

  findLastStep(session: PlaySession, node: NodeId): NodeStep | null {
    return findLastStep(session.scenario, session.getPlan(), node)
  }

  /** The median delay in µs of the first messages of a seed, to two digits; 10 ms without any. */
  measureLatency(): Micros {
    const simulation = new Simulation(this.scenario, {
      seed: 1,
      recordSent: true,
      messages: 'trusted',
    })
    simulation.steps(200)
    const delays = listDelays(simulation.components.recorder.sent!.all)
    return Number((delays[delays.length >> 1] || ms(10)).toPrecision(2))
  }

  listOffers(session: PlaySession): readonly Offer[] {
    const { states, nodes } = session.run.simulation
    if (!this.lecture) return nodes.flatMap((node) => offerNextOperation(session, node))
    const count = session.edits.filter(({ request }) => request).length + 1
    return (
      this.lecture.offers?.(states as never, count, session.listRequests() as never) ?? []
    ).filter(
      ({ action }) =>
        action.type !== 'fire' ||
        session.run.listTimers(action.node).some(({ timer }) => timer === action.timer),
    )
  }

  /** Lists the clients' operations, and last the requests that a client has yet to begin. */
  listOperations(session: PlaySession): ListedOperation[] {
    const { history, plan, scenario } = session.run.simulation
    const requests = session.listRequests()
    const waiting = requests.filter((request, index) => {
      const { node, operation } = request
      const begun = history.filter(({ process }) => getClientName(process) === node).length
      // The user's own client may record no operations.
      if (!('input' in operation) || (begun === 0 && scenario.nodes[node]!.definition.isUserKind))
        return false
      const remaining = requests.slice(index).filter((other) => other.node === node).length
      return plan.operations[node]!.length - remaining >= begun
    })
    return [
      ...history,
      ...waiting.map(({ node, operation }) => ({
        process: node,
        input: operation.input,
        returned: null,
      })),
    ]
  }

  /** A shipped workload has one operation at a time, and a timer while it waits for the result. */
  isAbandoned({ run }: PlaySession, { process, invoked }: ListedOperation): boolean {
    const { history, plan, scenario } = run.simulation
    const node = getClientName(process)
    if (!plan.operations[node]?.length || scenario.nodes[node]!.definition.isUserKind) return false
    const latest = history.findLast((other) => getClientName(other.process) === node)
    return invoked !== undefined && (invoked < latest!.invoked || run.listTimers(node).length === 0)
  }

  createRecord(plan: Plan, property: string): FailureRecord {
    return createFailureRecord(this.scenario, plan, property, this.source)
  }

  /** Records a plan for the trace viewer and, given a violated property, shrinks and explains it. */
  createTrace(
    session: PlaySession,
    plan: Plan,
    property: string | null,
    stop: () => boolean,
  ): {
    origin: {
      commands: never[]
      notLive: null
      explained: ExplainedFailure | null
      engine: string
      scenario: string
    }
    recording: Recording
    shrunk: Recording | null
    live: LiveScenario
  } {
    const checked = liveScenario(property === null ? session.scenario : this.scenario, property)
    const recording = checked.record(plan)
    const explained =
      property === null
        ? null
        : toExplainedFailure(explain(this.scenario, plan, property, { stop }), recording)
    return {
      origin: { ...this.source, commands: [], notLive: null, explained },
      recording,
      shrunk: explained?.plan ? checked.record(explained.plan) : null,
      live: checked,
    }
  }
}

/** Offers one more operation from a client's generator, if its operations have a start time. */
function offerNextOperation({ scenario, run }: PlaySession, node: NodeId): Offer[] {
  const { definition, options } = scenario.nodes[node]!
  const { plan, nodes } = run.simulation
  const count = plan.operations[node]?.length ?? 0
  const generated =
    definition.operations?.(
      { ...(options as object), operations: count + 1 },
      new Random(`${plan.seed}/requests/${node}`),
      { self: node, nodes, until: scenario.until },
    ) ?? []
  const operation = generated[count % generated.length] as Record<string, unknown> | undefined
  if (typeof (operation?.after ?? operation?.at) !== 'number') return []
  const action = { type: 'request', node, operation: operation! } as const
  return [{ label: `Request from ${node}`, action }]
}
