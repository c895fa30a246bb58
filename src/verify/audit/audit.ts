/**
 * Checks the assumptions under which a search has merged states, before its verdict is believed.
 *
 * 1. Handlers are functions of their arguments, as each ran once for a state and an input. A sample
 *    of them is run again; a different result is refused.
 * 2. Layout does not matter (see `layouts.ts`). Every transition that the search took is taken from
 *    every layout of its state and its message, and must have an equal result. That can turn up
 *    further layouts, so it is repeated until there are none. By induction over its steps, every
 *    execution then passes through known layouts only, and does what the search did. Properties
 *    must agree on all combinations of layouts too.
 *    Orders of keys are many, so this is first done for one order of each shape. That is enough
 *    if no handler and no property lists the keys of a record there (see `order-probe.ts`): by the
 *    same induction, no execution can then tell one order from another.
 * 3. Properties and bounds treat the nodes of a symmetry alike.
 * 4. Nothing compares shared objects by identity (see `identity.ts`), which is refused.
 *
 * If 2 or 3 fails, the search is repeated without that reduction. So a false alarm here, from a
 * combination that cannot occur, costs time and never changes a verdict.
 */
import { equal } from '../../data/equal.ts'
import { UsageError } from '../../kernel/errors.ts'
import { withoutAmbient } from '../../simulation/ambient-guard.ts'
import type { JudgedSystem } from '../states/judged-system.ts'
import type { Envelope, LocalState } from '../states/local-state.ts'
import type { LocalStates } from '../states/local-states.ts'
import type { Outcome, Stimulus } from '../states/node-runner.ts'
import type { Call, CallLog } from './calls.ts'
import type { Gap } from './gaps.ts'
import { checkIdentity } from './identity.ts'
import { hasKeyOrder, OrderProbe } from './order-probe.ts'

/** A reduction that was not valid for a scenario. */
export interface Unsound {
  readonly reduction: 'layout' | 'symmetry'
  /** Why, for people. */
  readonly reason: string
}

/** Layouts that one thread has met, as data that `structuredClone` preserves. */
export interface LayoutBatch {
  readonly locals: readonly LocalState[]
  readonly envelopes: readonly Envelope[]
  /** Every order of keys must be tried, because code elsewhere in the search may read it. */
  readonly needsOrders?: boolean
  /** What properties remember, each with the index of its property; checkpoints have none. */
  readonly memories?: readonly (readonly [property: number, memory: object])[]
}

/** What the audit of a whole search has found. */
export interface AuditResult {
  readonly unsound: Unsound | null
  readonly gaps: readonly Gap[]
}

/** Of the transitions of each handler, the first and then one in so many are run a second time. */
const sampleInterval = 32

/** Beyond so many combinations of the nodes' layouts, a property gets each layout in fewer. */
const combinationsMax = 256

/** By transition, how many variants of its state and of its message have been paired. */
type Coverage = [states: number, stimuli: number][]

const keepNames = <Value>(value: Value) => value

export class Audit {
  private readonly judged: JudgedSystem
  private readonly local: LocalStates
  /** Whether transitions are taken from all layouts, or from one of each shape. */
  private variants: 'layouts' | 'shapes' = 'shapes'
  /** The pairs of variants that have been compared with the search, and that have been probed. */
  private compared: Coverage = []
  private readonly probed: Coverage = []
  private readonly exported = { locals: 0, envelopes: 0, memories: [] as number[], needsOrders: false }
  private hasSkippedCombinations = false
  private hasCheckedIdentity = false
  private hasSampled = false

  constructor(judged: JudgedSystem) {
    this.judged = judged
    this.local = judged.system.local
  }

  /**
   * Checks all that the search has done so far; `null` if its reductions were valid.
   * @throws UsageError if a handler is not a function of its arguments.
   */
  run(): Unsound | null {
    // Such a search merges nothing, and follows one whose handlers were sampled.
    if (this.local.rules.keepsLayouts) return null
    const { runner } = this.local
    const { runs } = runner
    const unsound = withoutAmbient(() => {
      this.sampleHandlers()
      const found = this.checkLayouts()
      if (found !== null) return found
      if (!this.hasCheckedIdentity) checkIdentity(this.judged, this.isSame.bind(this))
      this.hasCheckedIdentity = true
      return this.checkSymmetry()
    })
    runner.runs = runs
    return unsound
  }

  /** What the search, or `run`, has left out. */
  get gaps(): Gap[] {
    const { configurations, memories } = this.judged.system
    const envelopeLayouts = this.local.envelopes.layouts
    const localLayouts = this.local.locals.layouts
    const isPartial =
      [localLayouts, envelopeLayouts].some(({ skipped }) => skipped[this.variants]) ||
      memories.some(({ layouts }) => layouts.skipped.layouts)
    const gaps: Gap[] = configurations.hasSkippedLoopback ? ['loopback'] : []
    if (this.hasSkippedCombinations || isPartial) gaps.push('layouts')
    return gaps
  }

  /** The layouts that have been met since the last call, for other threads or a checkpoint. */
  exportLayouts(): LayoutBatch {
    const { exported, local } = this
    const locals = local.locals.layouts.all.slice(exported.locals)
    const envelopes = local.envelopes.layouts.all.slice(exported.envelopes)
    exported.locals += locals.length
    exported.envelopes += envelopes.length
    const needsOrders = this.variants === 'layouts' && !exported.needsOrders
    exported.needsOrders ||= needsOrders
    const memories = this.judged.system.memories.flatMap(({ layouts }, index) => {
      const added = layouts.all.slice(exported.memories[index])
      exported.memories[index] = layouts.all.length
      return added.map(({ memory }) => [index, memory] as const)
    })
    return { locals, envelopes, memories, needsOrders }
  }

  importLayouts({ locals, envelopes, memories = [], needsOrders }: LayoutBatch): void {
    for (const [index, memory] of memories) this.judged.system.memories[index]!.id(memory)
    if (needsOrders) this.includeOrders()
    for (const state of locals) this.local.locals.intern(state)
    for (const envelope of envelopes) this.local.envelopes.intern(envelope)
  }

  private includeOrders(): void {
    if (this.variants === 'shapes') this.compared = []
    this.variants = 'layouts'
  }

  private sampleHandlers(): void {
    if (this.hasSampled) return
    this.hasSampled = true
    const { local } = this
    const counts = new Map<string, number>()
    for (let transition = 0; transition < local.transitions.size; transition++) {
      const before = local.locals.values[local.sources.items[transition]!]!
      const input = local.inputs.items[transition]!
      const stimulus = local.stimulusOf(input)
      const { kind } = local.specOf(before.node)
      const handler = `${kind} ${stimulus.type === 'deliver' ? stimulus.envelope.message.type : input}`
      const count = counts.get(handler) ?? 0
      counts.set(handler, count + 1)
      if (count % sampleInterval !== 0) continue
      if (this.isSame(transition, local.runner.run(before, stimulus))) continue
      throw new UsageError(
        `Expected the handlers of '${kind}' to depend only on their state, message and options when they are verified, but ${local.ids[before.node]} did something else the second time on ${local.describeInput(input)}; does a handler write to a module variable or to ctx.options? Keep that in the state.`,
      )
    }
  }

  private checkLayouts(): Unsound | null {
    let subject = this.findHandler()
    if (subject === null && this.variants === 'shapes' && this.mayReadOrder()) {
      this.includeOrders()
      subject = this.findHandler()
    }
    subject ??= this.findProperty() ?? this.findOtherArgument()
    if (subject === null) return null
    return { reduction: 'layout', reason: `${subject} depends on the order of keys or on shared objects` }
  }

  /** The first handler whose result depends on a layout. */
  private findHandler(): string | null {
    const { local } = this
    const count = () => local.locals.layouts.all.length + local.envelopes.layouts.all.length
    for (let known = -1; known < count(); ) {
      known = count()
      for (let transition = 0; transition < local.transitions.size; transition++) {
        if (this.agreesOnLayouts(transition)) continue
        const { node } = local.locals.values[local.sources.items[transition]!]!
        return `what ${local.ids[node]} does on ${local.describeInput(local.inputs.items[transition]!)}`
      }
    }
    return null
  }

  private agreesOnLayouts(transition: number): boolean {
    // The search itself has taken the first pair.
    this.compared[transition] ??= [1, 1]
    return this.checkPairs(transition, this.compared, (state, stimulus) =>
      this.agreesOn(transition, state, stimulus),
    )
  }

  /** Checks the pairs of a variant of a transition's state and of its message not covered yet. */
  private checkPairs(
    transition: number,
    coverage: Coverage,
    check: (state: LocalState, stimulus: Stimulus) => boolean,
  ): boolean {
    const { local, variants } = this
    const source = local.sources.items[transition]!
    const states =
      variants === 'shapes' ? local.locals.layouts.shapesOf(source) : local.locals.layouts.of(source)
    const stimuli = local.stimuliOf(local.inputs.items[transition]!, variants)
    const [rowsCovered, columnsCovered] = coverage[transition] ?? [0, 0]
    // A check may add to `states`.
    const rows = states.length
    coverage[transition] = [rows, stimuli.length]
    for (let row = 0; row < rows; row++)
      for (let column = row < rowsCovered ? columnsCovered : 0; column < stimuli.length; column++)
        if (!check(states[row]!, stimuli[column]!)) return false
    return true
  }

  /** False if no value has two orders of keys, or if no code could tell them apart. */
  private mayReadOrder(): boolean {
    const envelopeLayouts = this.local.envelopes.layouts
    const localLayouts = this.local.locals.layouts
    if (!localLayouts.hasSeveralOrders() && !envelopeLayouts.hasSeveralOrders()) return false
    // The probe does not watch the message that a guard gets.
    if (this.local.rules.receives !== undefined) return true
    try {
      return this.handlersListKeys() || this.propertiesListKeys()
    } catch {
      // Perhaps because of a proxy. If not, trying every order meets the error again.
      return true
    }
  }

  private handlersListKeys(): boolean {
    const { transitions, runner } = this.local
    const probe = new OrderProbe()
    const ignoresOrder = (state: LocalState, stimulus: Stimulus) =>
      runner.runInstrumented(state, stimulus, (value) => probe.watch(value)) && !probe.hasFired
    for (let transition = 0; transition < transitions.size; transition++)
      if (!this.checkPairs(transition, this.probed, ignoresOrder)) return true
    return false
  }

  private propertiesListKeys(): boolean {
    const { locals } = this.local
    const localLayouts = this.local.locals.layouts
    const probe = new OrderProbe()
    const isOrdered = locals.values.map((_, id) =>
      localLayouts.shapesOf(id).some(({ state }) => hasKeyOrder(state)),
    )
    const watched: LocalState[][] = []
    const watch = (id: number) => {
      watched[id] ??= localLayouts
        .shapesOf(id)
        .map((shape) => ({ ...shape, state: probe.watch(shape.state) }))
      return watched[id]
    }
    const ignoresOrder = (call: Call) => {
      if (call.locals.some((id) => isOrdered[id]))
        for (const states of combine(call.locals.map(watch))) call.repeat(states, keepNames)
      return !probe.hasFired
    }
    return this.findCall(ignoresOrder) !== null
  }

  private agreesOn(transition: number, state: LocalState, stimulus: Stimulus): boolean {
    return passes(() => this.isSame(transition, this.local.runner.run(state, stimulus)))
  }

  /** Whether an outcome equals that of a transition. Its layouts are recorded on the way. */
  private isSame(transition: number, { next, sent, effects, breaches }: Outcome): boolean {
    const { local } = this
    const expected = local.consequences[transition]!
    const names = (all: Outcome['breaches']) => all.map(({ property }) => property)
    const envelopes = sent.map((envelope) => local.envelopes.intern(envelope))
    return (
      local.locals.intern(next) === local.transitions.next(transition) &&
      local.historyId(next.node, effects.history) === local.transitions.history(transition) &&
      equal(local.envelopes.inDeliveryOrder(envelopes), local.envelopes.inDeliveryOrder(expected.sent)) &&
      equal(names(breaches), names(expected.breaches))
    )
  }

  /** The first property or condition whose result depends on a layout. */
  private findProperty(): string | null {
    const { locals } = this.local
    const localLayouts = this.local.locals.layouts
    const varies = locals.values.map((_, id) => localLayouts.structuresOf(id).length > 1)
    if (!varies.includes(true)) return null
    const hasShapes = (id: number) => localLayouts.shapesOf(id).length > 1
    return this.findCall((call) => {
      if (!call.locals.some((id) => varies[id])) return true
      const layouts = call.locals.map((id) => localLayouts.structuresOf(id))
      // Orders that no code reads need not be combined.
      if (hasTooManyCombinations(layouts) && (this.variants === 'layouts' || call.locals.some(hasShapes)))
        this.hasSkippedCombinations = true
      const [first, ...others] = combine(layouts)
      const expected = call.repeat(first!, keepNames)
      return others.every((states) => equal(call.repeat(states, keepNames), expected))
    })
  }

  /** The first property that depends on the layout of its memory, or guard on that of a message. */
  private findOtherArgument(): string | null {
    const logs = [...this.judged.system.memories, this.local.guards]
    const found = logs.find((log) => !passes(() => log.agreesOnLayouts()))
    return found === undefined ? null : `'${found.name}'`
  }

  private checkSymmetry(): Unsound | null {
    const { symmetry } = this.judged
    if (symmetry === null) return null
    const subject = symmetry.asymmetry ?? this.findCall((call) => symmetry.isInvariant(call))
    if (subject === null) return null
    return { reduction: 'symmetry', reason: `${subject} tells symmetric nodes apart` }
  }

  private findCall(isValid: (call: Call) => boolean): string | null {
    const isValidLog = (log: CallLog) => {
      for (const call of log.calls()) {
        this.local.beat()
        if (!isValid(call)) return false
      }
      return true
    }
    const log = this.judged.callLogs.find((one) => !passes(() => isValidLog(one)))
    return log === undefined ? null : `'${log.name}'`
  }
}

/**
 * A check fails if the user's code throws in it, as that did not in the search. A search without
 * the reduction meets the error again, if the arguments can occur.
 */
function passes(check: () => boolean): boolean {
  try {
    return check()
  } catch (error) {
    if (error instanceof UsageError) return false
    throw error
  }
}

function hasTooManyCombinations(lists: readonly (readonly unknown[])[]): boolean {
  return lists.reduce((count, { length }) => count * length, 1) > combinationsMax
}

/** All choices of one item of each list or, if those are too many, some in which each item occurs. */
function combine<Item>(lists: readonly (readonly Item[])[]): Item[][] {
  if (!hasTooManyCombinations(lists))
    return lists.reduce<Item[][]>(
      (choices, list) => choices.flatMap((choice) => list.map((item) => [...choice, item])),
      [[]],
    )
  const first = lists.map((list) => list[0] as Item)
  return lists.flatMap((list, index) => list.map((item) => first.with(index, item)))
}
