/**
 * Checks the assumptions under which the model checker's search merged states, before its verdict
 * is accepted.
 *
 * 1. Handlers are pure, because each ran only once per state and input. A sample is run again, and
 *    a different result is an error.
 *
 * 2. Key order, `undefined` fields and aliasing do not matter (see `layout-audit.ts`).
 *
 * 3. Properties and bounds treat symmetric nodes equally.
 *
 * 4. No code compares shared objects by identity (see `identity.ts`). That is an error.
 *
 * If 2 or 3 fails, the search is repeated without that reduction. A false alarm, from a combination
 * that cannot occur, therefore costs time but never changes a verdict.
 */

import { increment } from '../../../simulator/data/collections.ts'
import { withDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import type { CheckedModel } from '../states/checked-model.ts'
import type { Envelope, LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { Gap } from './calls.ts'
import { checkIdentity } from './identity.ts'
import { type ExactSearch, LayoutAudit } from './layout-audit.ts'
import { findInvalidCall, isSameOutcome } from './repetition.ts'

/** A reduction that was not valid for a scenario. */
export interface UnsoundReduction {
  readonly reduction: 'layout' | 'symmetry'
  /** A human-readable explanation. */
  readonly reason: string
}

/** Layouts that one thread has seen, as data that survives `structuredClone`. */
export interface LayoutBatch {
  /** Per-node states. */
  readonly locals: readonly LocalState[]
  /** Messages with their senders and receivers. */
  readonly envelopes: readonly Envelope[]
  /** Every order of keys must be tried, because code elsewhere in the search may read it. */
  readonly needsOrders?: boolean
  /**
   * The history variables of properties, each with the index of its property. Absent in
   * older checkpoints.
   */
  readonly memories?: readonly (readonly [property: number, memory: object])[]
}

/** The result of auditing a whole search. */
export interface AuditResult {
  readonly unsound: UnsoundReduction | null
  readonly gaps: readonly Gap[]
}

/** Each handler's first transition is run again, and then one in this many. */
const sampleInterval = 32

/**
 * How often the first transition of a `loop` is run again. Its states recur, so the search runs few
 * rounds, and a module variable that counts them may have had no effect yet.
 */
const loopRepetitions = 100

export class Audit {
  /**
   * Searches without merging, if that is likely to cost less than this many handler executions.
   * Returns whether that search confirms the verdict.
   */
  searchExactly: ExactSearch = null

  private readonly model: CheckedModel
  /** The interned per-node states (`locals`), messages (`envelopes`) and memoized transitions. */
  private readonly local: LocalStates
  private readonly layoutAudit: LayoutAudit
  /** How much `exportLayouts` has already returned. */
  private readonly exported = {
    locals: 0,
    envelopes: 0,
    memories: [] as number[],
    needsOrders: false,
  }
  /** The number of transitions when they were last sampled. */
  private sampledCount = -1

  constructor(model: CheckedModel) {
    this.model = model
    this.local = model.system.local
    this.layoutAudit = new LayoutAudit(model)
  }

  /**
   * Audits the search so far. Returns `null` if its reductions were valid.
   * @throws UsageError if a handler is not a function of its arguments.
   */
  run(): UnsoundReduction | null {
    const { runner, rules, transitions } = this.local
    const hasNewTransitions = this.sampledCount < transitions.size
    this.sampledCount = transitions.size
    // The audit's handler executions must not count towards the search's.
    const { runs } = runner
    const unsound = withDeterminismGuard(() =>
      rules.keepsLayouts
        ? this.auditExactSearch(hasNewTransitions)
        : this.auditMergingSearch(hasNewTransitions),
    )
    runner.runs = runs
    return unsound
  }

  private auditMergingSearch(hasNewTransitions: boolean): UnsoundReduction | null {
    // This cannot be left to a second search, in which a module variable may have stopped changing.
    if (hasNewTransitions) this.sampleHandlers()
    if (this.local.runner.sharing.hasHiddenParts)
      return {
        reduction: 'layout',
        reason:
          'a state or message has a seal, an accessor, a field such as log.owner, or a typed array that shares its buffer',
      }
    const found = this.checkLayouts()
    if (found !== null) return found
    if (hasNewTransitions) checkIdentity(this.model)
    return this.checkSymmetry()
  }

  /**
   * The search before this one has sampled the handlers. It has not checked identities if it was
   * given up, whereas it will if the two are linked (`identify`). That check merges objects with
   * equal contents, which hidden parts can tell apart.
   */
  private auditExactSearch(hasNewTransitions: boolean): null {
    const { runner, locals } = this.local
    if (hasNewTransitions && locals.identify === null && !runner.sharing.hasHiddenParts)
      checkIdentity(this.model)
    return null
  }

  /** The cases that the search or the audit did not cover. */
  get gaps(): Gap[] {
    const { configurations, memories } = this.model.system
    const { locals, envelopes } = this.local
    const isPartial =
      [locals, envelopes].some(({ layouts }) => layouts.skipped[this.layoutAudit.variants]) ||
      memories.some(({ layouts }) => layouts.skipped.layouts)
    const gaps: Gap[] = configurations.hasSkippedLoopback ? ['loopback'] : []
    if (this.local.rules.keepsLayouts || this.layoutAudit.isConfirmed) return gaps
    if (this.layoutAudit.hasSkippedCombinations || isPartial) gaps.push('layouts')
    if (this.allLayouts.some((layouts) => layouts.hasSealedValueChanged)) gaps.push('resumed')
    return gaps
  }

  private get allLayouts() {
    const { locals, envelopes } = this.local
    return [locals, envelopes, ...this.model.system.memories].map(({ layouts }) => layouts)
  }

  /**
   * Continues the audit of a checkpoint. The steps before it are not stored, but were audited in
   * all of these layouts. That stays sufficient until one of their values gets a new layout.
   */
  resume(saved: LayoutBatch): void {
    this.importLayouts({ ...saved, needsOrders: true })
    for (const layouts of this.allLayouts) layouts.seal()
  }

  /** Returns the layouts seen since the previous call, for other threads or a checkpoint. */
  exportLayouts(): LayoutBatch {
    const { exported, local } = this
    const locals = local.locals.layouts.all.slice(exported.locals)
    const envelopes = local.envelopes.layouts.all.slice(exported.envelopes)
    exported.locals += locals.length
    exported.envelopes += envelopes.length
    const needsOrders = this.layoutAudit.variants === 'layouts' && !exported.needsOrders
    exported.needsOrders ||= needsOrders
    const memories = this.model.system.memories.flatMap(({ layouts }, index) => {
      const added = layouts.all.slice(exported.memories[index])
      exported.memories[index] = layouts.all.length
      return added.map(({ memory }) => [index, memory] as const)
    })
    return { locals, envelopes, memories, needsOrders }
  }

  importLayouts({ locals, envelopes, memories = [], needsOrders }: LayoutBatch): void {
    for (const [index, memory] of memories) this.model.system.memories[index]!.internMemory(memory)
    if (needsOrders) this.layoutAudit.enableAllKeyOrders()
    for (const state of locals) this.local.locals.intern(state)
    for (const envelope of envelopes) this.local.envelopes.intern(envelope)
  }

  private sampleHandlers(): void {
    const { local } = this
    const counts = new Map<string, number>()
    for (let transition = 0; transition < local.transitions.size; transition++) {
      const source = local.sources.items[transition]!
      const before = local.locals.values[source]!
      const input = local.inputs.items[transition]!
      const stimulus = local.repeatChoices(transition, local.decodeInput(input))
      const { kind, definition } = local.getSpec(before.node)
      const handler = `${kind} ${stimulus.type === 'deliver' ? stimulus.envelope.message.type : input}`
      const count = increment(counts, handler) - 1
      if (count % sampleInterval !== 0) continue
      for (let left = definition.loops && count === 0 ? loopRepetitions : 1; left > 0; left--)
        if (!isSameOutcome(local, transition, local.runner.run(before, stimulus)))
          throw local.createImpurityError(source, input)
    }
  }

  private checkLayouts(): UnsoundReduction | null {
    const subject = this.layoutAudit.findDependentCode(this.searchExactly)
    if (subject === null) return null
    return {
      reduction: 'layout',
      reason: `${subject} depends on the order of keys or on shared objects`,
    }
  }

  private checkSymmetry(): UnsoundReduction | null {
    const { symmetry } = this.model
    if (symmetry === null) return null
    const subject =
      symmetry.asymmetry ?? findInvalidCall(this.model, (call) => symmetry.isInvariant(call))
    if (subject === null) return null
    return { reduction: 'symmetry', reason: `${subject} tells symmetric nodes apart` }
  }
}
