import { clone } from '../../simulator/data/clone.ts'
import { withDeclaredContents } from '../../simulator/data/hidden-state.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { Checkpoints } from '../../simulator/simulation/checkpoints.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import { boot } from './recording.ts'

/** A node's status, clocks and state at one step of a run. */
export interface NodeSnapshot {
  readonly id: NodeId
  readonly up: boolean
  readonly paused: boolean
  /** Its wall clock, in µs. */
  readonly now: Micros
  /** Its monotonic clock, in µs. */
  readonly steadyNow: Micros
  /** A copy that the caller may keep. */
  readonly state: unknown
}

export function takeSnapshot(instance: NodeInstance): NodeSnapshot {
  return {
    id: instance.id,
    up: instance.up,
    paused: instance.paused,
    now: instance.localNow,
    steadyNow: instance.environment.steadyNow(instance),
    state: withDeclaredContents(clone(instance.state)),
  }
}

/** Number of steps whose snapshots are cached. */
const cacheSize = 64
/** A seek re-executes at most 1/64 of the run. */
const checkpointCount = 64
/** Steps between checks for whether a checkpoint is due. */
const checkpointCheckInterval = 512

/**
 * Gives the states of all nodes after any step of a run, by re-executing from the nearest
 * checkpoint.
 */
export class Rewinder {
  private readonly scenario: Scenario
  private readonly plan: Plan
  private readonly cache = new Map<number, readonly NodeSnapshot[]>()
  private readonly checkpoints = new Checkpoints<Simulation>(checkpointCount)
  /** The run that has advanced furthest. Only this one takes checkpoints. */
  private readonly furthestRun: PositionedRun
  /** The run at the most recently requested step. */
  private cursor: PositionedRun

  constructor(scenario: Scenario, plan: Plan) {
    this.scenario = scenario
    this.plan = plan
    this.furthestRun = this.startRun()
    this.cursor = this.furthestRun
  }

  /** Returns all nodes after `steps` steps; 0 is right after boot. */
  getSnapshots(steps: number): readonly NodeSnapshot[] {
    const cached = this.cache.get(steps)
    if (cached) return cached
    const snapshots = this.seek(steps).hosts.map(takeSnapshot)
    if (this.cache.size >= cacheSize) this.cache.delete(this.cache.keys().next().value!)
    this.cache.set(steps, snapshots)
    return snapshots
  }

  /**
   * Applies `select` to a node's live state after `steps` steps. It must not retain any part of the
   * state.
   */
  peek<Result>(steps: number, node: number, select: (state: unknown) => Result): Result {
    return select(this.seek(steps).hosts[node]!.state)
  }

  private seek(steps: number): Simulation {
    if (this.furthestRun.steps <= steps) this.cursor = this.furthestRun
    else {
      const nearest = this.checkpoints.findLatest(({ position }) => position <= steps)
      const isCursorUnusable = this.cursor === this.furthestRun || this.cursor.steps > steps
      if (isCursorUnusable || (nearest !== null && nearest.position > this.cursor.steps))
        this.cursor =
          nearest === null
            ? this.startRun()
            : { simulation: nearest.resume(), steps: nearest.position }
    }
    for (;;) {
      const taken = this.cursor.simulation.steps(
        Math.min(checkpointCheckInterval, steps - this.cursor.steps),
      )
      if (taken === 0) return this.cursor.simulation
      this.cursor.steps += taken
      if (this.cursor === this.furthestRun)
        this.checkpoints.takeIfDue(this.cursor.steps, this.cursor.simulation)
    }
  }

  private startRun(): PositionedRun {
    const simulation = new Simulation(this.scenario, { plan: this.plan, rewindable: true })
    boot(simulation)
    return { simulation, steps: 0 }
  }
}

/** A run, and how many steps it has taken. */
interface PositionedRun {
  readonly simulation: Simulation
  steps: number
}
