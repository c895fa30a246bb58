import { describeNonData, findUnsupported } from '../data/validate.ts'
import type { GeneratorTape } from '../node/generator/generator-tape.ts'
import { replayGenerator } from '../node/generator/replay-generator.ts'
import type { NodeInstance } from '../node/instance/node-instance.ts'

/** The subset of `Simulation` that checkpoints use, declared here to avoid an import cycle. */
interface Copyable<Sim> {
  readonly now: number
  /** The run's nodes. */
  readonly hosts: readonly NodeInstance[]
  /** Returns a deep copy, and the number of objects that were copied. */
  copy(earlier?: Sim, eventsMax?: number): { readonly copy: Sim; readonly objects: number }
}

/**
 * The recorded inputs (tape) of a node written as a generator function, and how many had been
 * consumed. Generators cannot be copied, so they are recreated by replaying these inputs.
 */
interface ReplayPosition {
  readonly tape: GeneratorTape
  readonly inputCount: number
}

/** A saved copy of a run, which can be resumed any number of times. */
export class Checkpoint<Sim extends Copyable<Sim>> {
  /** The position in the run, in the caller's unit (events or steps). */
  readonly position: number
  /** Number of objects that were copied. */
  readonly objectCount: number
  private readonly saved: Sim
  private readonly replayPositions: readonly (ReplayPosition | null)[]

  /**
   * Saves a simulation between two events; it must have been created with `rewindable`, which
   * records generator inputs. Returns `null` if a generator has used its disk, a Node.js program or
   * inline test (a driver node) is running, or a state holds more than data.
   * @param earlier A previous checkpoint to share unchanged objects with.
   */
  static tryCreate<Sim extends Copyable<Sim>>(
    position: number,
    simulation: Sim,
    earlier?: Checkpoint<Sim>,
  ): Checkpoint<Sim> | null {
    const isCopyable = simulation.hosts.every(
      ({ generator, disk, state, spec }) =>
        !spec.definition.isDriver &&
        !generator?.tape?.usesDisk &&
        disk.mounted === null &&
        // Besides JSON, an external node has only its tape of inputs, which a copy may share.
        (spec.definition.isExternal || findUnsupported(state, describeNonData) === null),
    )
    return isCopyable ? new Checkpoint(position, simulation, earlier) : null
  }

  private constructor(position: number, simulation: Sim, earlier?: Checkpoint<Sim>) {
    this.position = position
    const { copy, objects } = simulation.copy(earlier?.saved)
    this.saved = copy
    this.objectCount = objects
    this.replayPositions = simulation.hosts.map(({ generator }) =>
      generator === null
        ? null
        : { tape: generator.tape!, inputCount: generator.tape!.inputs.length },
    )
  }

  /** Simulation time in µs. */
  get now(): number {
    return this.saved.now
  }

  /**
   * Returns an independent simulation that continues from here, up to `eventsMax` events in total.
   * It checks no properties.
   */
  resume(eventsMax?: number): Sim {
    const simulation = this.saved.copy(undefined, eventsMax).copy
    for (const [index, replayPosition] of this.replayPositions.entries())
      if (replayPosition !== null)
        replayGenerator(simulation.hosts[index]!, replayPosition.tape, replayPosition.inputCount)
    return simulation
  }
}

/**
 * The checkpoints of a run. Their spacing grows with the run's length and with the cost of a copy.
 */
export class Checkpoints<Sim extends Copyable<Sim>> {
  private readonly checkpoints: Checkpoint<Sim>[] = []
  private readonly gapDivisor: number
  /** The position at which to take the next checkpoint. */
  private nextDue = intervalMin

  /**
   * @param gapDivisor The gap after a checkpoint is at least its position divided by this.
   */
  constructor(gapDivisor: number) {
    this.gapDivisor = gapDivisor
  }

  takeIfDue(position: number, simulation: Sim): void {
    if (position >= this.nextDue) this.take(position, simulation)
  }

  /**
   * Returns the last checkpoint that satisfies `condition`, which must also hold for all earlier
   * ones; otherwise `null`.
   */
  findLatest(condition: (checkpoint: Checkpoint<Sim>) => boolean): Checkpoint<Sim> | null {
    return this.checkpoints.findLast(condition) ?? null
  }

  private take(position: number, simulation: Sim): void {
    const checkpoint = Checkpoint.tryCreate(position, simulation, this.checkpoints.at(-1))
    const gapMin =
      checkpoint === null
        ? intervalMin
        : Math.max(intervalMin, checkpoint.objectCount / objectsPerEvent)
    this.nextDue = position + Math.max(gapMin, position / this.gapDivisor)
    if (checkpoint !== null) this.checkpoints.push(checkpoint)
  }
}

/** Minimum number of events between checkpoints. */
const intervalMin = 1536
/** Copying about this many objects costs as much as one event. */
const objectsPerEvent = 4
