import type { Fingerprint } from './order/fingerprints.ts'
import { type Action, isOfMessage, isOfTimer } from './states/action.ts'
import type { JudgedSystem } from './states/judged-system.ts'
import { type Breach, bootInput } from './states/local-state.ts'
import type { NextState, Successors } from './states/next-state.ts'
import { isFailure } from './states/segments.ts'
import type { Beginning, TransitionSystem } from './states/transition-system.ts'
import { type Happening, happeningOf, type Step } from './step.ts'

/** A way to what was found. */
export interface Path {
  /** First each node's boot. */
  readonly steps: readonly Step[]
  /** The state at its end, and what the last step violates. */
  readonly vector: Int32Array
  readonly breaches: readonly Breach[]
}

/** The way through states to what was found in the step to the last. */
export function pathTo(judged: JudgedSystem, states: readonly Fingerprint[], property: string): Path {
  const finder = new PathFinder(judged)
  finder.follow(states, property)
  return finder
}

/** A run that goes on for ever: its steps, the first of those that it repeats, and its state then. */
export interface LassoPath {
  readonly steps: readonly Step[]
  /** `null` where nothing more has to happen. */
  readonly cycle: number | null
  readonly vector: Int32Array
  /** Every state that it passes through. */
  readonly vectors: readonly Int32Array[]
}

/** The steps that lead through states, and then on by what is done, first once and then over and over. */
export function pathOf(
  judged: JudgedSystem,
  states: readonly Fingerprint[],
  stem: readonly Action[],
  cycle: readonly Action[],
): LassoPath {
  const finder = new PathFinder(judged)
  finder.follow(states, null)
  for (const action of stem) finder.do(action)
  const { vector } = finder
  const repeatsFrom = finder.steps.length
  for (const action of cycle) finder.do(action)
  return {
    steps: finder.steps,
    cycle: cycle.length > 0 ? repeatsFrom : null,
    vector,
    vectors: finder.vectors,
  }
}

interface Chosen {
  readonly rank: string
  readonly breaches: readonly Breach[]
  readonly action: Action
  readonly transition: number
  /** Of a beginning: which. */
  readonly beginning: Beginning
  readonly vector: Int32Array
  readonly high: number
  readonly low: number
}

const nothingDone = { sent: [], settings: [] }

class PathFinder implements Successors {
  private readonly judged: JudgedSystem
  private readonly system: TransitionSystem
  readonly steps: Step[] = []
  readonly vectors: Int32Array[] = []
  vector: Int32Array = new Int32Array(0)
  breaches: readonly Breach[] = []
  private high = 0
  private low = 0
  /** Where the next step leads, and what it has to violate, if anything. */
  private target: Fingerprint = { high: 0, low: 0 }
  private property: string | null = null
  /** What it has to do; `null` if that is told by where it leads. */
  private action: Action | null = null
  /** Of the steps that lead there, the first by what they do: their order in the system depends on its history. */
  private chosen: Chosen | null = null

  constructor(judged: JudgedSystem) {
    this.judged = judged
    this.system = judged.system
  }

  follow(states: readonly Fingerprint[], property: string | null): void {
    this.target = states[0]!
    this.system.initial(this)
    this.begin(this.chosen!.beginning)
    this.take()
    for (const [index, state] of states.entries()) {
      if (index === 0) continue
      // Of the last steps that lead to the same state, perhaps only one violates the property.
      const isLast = index === states.length - 1
      if (!isLast || !this.move(state, property)) this.move(state, null)
    }
  }

  private begin(beginning: Beginning): void {
    const { local } = this.system
    for (const [node, id] of local.ids.entries()) {
      const initial = beginning[id]
      const unborn = local.unborn(node, initial)
      const happening = { type: 'begin', node: id, ...(initial && { initial }) } as const
      this.add(happening, unborn, local.transition(unborn, bootInput))
    }
  }

  do(action: Action): void {
    this.action = action
    this.move(this.target, null)
  }

  private move(target: Fingerprint, property: string | null): boolean {
    this.target = target
    this.property = property
    const { vector, high, low } = this
    this.system.expand(vector, 0, high, low, this)
    return this.take()
  }

  /** A shortest path never stays. */
  stayed(): void {}

  found(next: NextState): void {
    const { judged, target, property, system, chosen, action: wanted } = this
    judged.fingerprint(next)
    if (wanted !== null) {
      const { type, node, detail } = system.action
      if (type !== wanted.type || node !== wanted.node || detail !== wanted.detail) return
    } else if (judged.high !== target.high || judged.low !== target.low) return
    if (property !== null && system.breaches.every((breach) => breach.property !== property)) return
    const { action, transition, beginning } = system
    const rank = this.rankOf(action)
    if (chosen !== null && chosen.rank <= rank) return
    const { high, low } = next
    const vector = next.vector.slice()
    const breaches = [...system.breaches]
    this.chosen = { rank, breaches, action: { ...action }, transition, beginning, vector, high, low }
  }

  private rankOf({ type, node, detail }: Action): string {
    const { local } = this.system
    const text = isOfMessage(type)
      ? local.envelopes.toText(local.envelopes.values[detail]!)
      : isOfTimer(type)
        ? local.timers.values[detail]!
        : ''
    return `${type} ${String(node).padStart(4)} ${text}`
  }

  /** Takes the step that was chosen; false when there was none. */
  private take(): boolean {
    const { chosen } = this
    this.chosen = null
    if (chosen === null) return false
    const { action, transition, vector, high, low } = chosen
    const { local, configurations } = this.system
    if (action.node >= 0) {
      const before = configurations.localOf(this.vector[action.node]!)
      this.add(happeningOf(local, action), before, transition)
    } else if (this.vector.length > 0)
      this.steps.push({ ...happeningOf(local, action), before: null, after: null, ...nothingDone })
    this.vector = vector
    this.vectors.push(vector)
    this.breaches = chosen.breaches
    this.high = high
    this.low = low
    return true
  }

  private add(happening: Happening, before: number, transition: number): void {
    const { local } = this.system
    const after = transition < 0 ? before : local.transitions.next(transition)
    const { sent, settings } = transition < 0 ? nothingDone : local.consequences[transition]!
    const isArrival = happening.type === 'deliver' || happening.type === 'accept'
    this.steps.push({
      ...happening,
      ...(isArrival && !local.locals.viewOf(before).up && { isLost: true as const }),
      before: local.locals.viewOf(before).state,
      after: local.locals.viewOf(after).state,
      sent: sent
        .map((id) => local.envelopes.values[id]!)
        .filter((envelope) => !isFailure(envelope))
        .map(({ to, message, over }) => ({
          to: local.ids[to]!,
          message,
          ...(over !== undefined && { over }),
        })),
      settings,
    })
  }
}
