import { clone } from '../../simulator/data/clone.ts'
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
    state: clone(instance.state),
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
export function createRewinder(scenario: Scenario, plan: Plan) {
  const cache = new Map<number, readonly NodeSnapshot[]>()
  const checkpoints = new Checkpoints<Simulation>(checkpointCount)

  /** The run that has advanced furthest. Only this one takes checkpoints. */
  const furthestRun = startRun()
  /** The run at the most recently requested step. */
  let cursor = furthestRun

  /** Returns all nodes after `steps` steps; 0 is right after boot. */
  function getSnapshots(steps: number): readonly NodeSnapshot[] {
    const cached = cache.get(steps)
    if (cached) return cached
    const snapshots = seek(steps).hosts.map(takeSnapshot)
    if (cache.size >= cacheSize) cache.delete(cache.keys().next().value!)
    cache.set(steps, snapshots)
    return snapshots
  }

  /**
   * Applies `select` to a node's live state after `steps` steps. It must not retain any part of the
   * state.
   */
  function peek<Result>(steps: number, node: number, select: (state: unknown) => Result): Result {
    return select(seek(steps).hosts[node]!.state)
  }

  function seek(steps: number): Simulation {
    if (furthestRun.steps <= steps) cursor = furthestRun
    else {
      const nearest = checkpoints.findLatest(({ position }) => position <= steps)
      const isCursorUnusable = cursor === furthestRun || cursor.steps > steps
      if (isCursorUnusable || (nearest !== null && nearest.position > cursor.steps))
        cursor =
          nearest === null ? startRun() : { simulation: nearest.resume(), steps: nearest.position }
    }
    for (;;) {
      const taken = cursor.simulation.steps(Math.min(checkpointCheckInterval, steps - cursor.steps))
      if (taken === 0) return cursor.simulation
      cursor.steps += taken
      if (cursor === furthestRun) checkpoints.takeIfDue(cursor.steps, cursor.simulation)
    }
  }

  function startRun(): PositionedRun {
    const simulation = new Simulation(scenario, { plan, rewindable: true })
    boot(simulation)
    return { simulation, steps: 0 }
  }

  return { getSnapshots, peek }
}

export type Rewinder = ReturnType<typeof createRewinder>

/** A run, and how many steps it has taken. */
interface PositionedRun {
  readonly simulation: Simulation
  steps: number
}
