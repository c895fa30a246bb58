import { GrowingInts } from '../order/growing-ints.ts'
import { type Action, actions, isMessageStep } from '../states/action.ts'
import type { NextState } from '../states/next-state.ts'
import { findTransition } from '../states/node-steps.ts'
import type { TransitionSystem } from '../states/transition-system.ts'

/**
 * A step's effect on property memories (history variables). `memoryDependsOnOthers` means that the
 * effect depends on more than the step's own node.
 */
const memoryUnchanged = 0
const memoryChanged = 1
const memoryDependsOnOthers = 2
const effectUnknown = 3

/** Marks a transition that has not been computed yet. */
const transitionUnknown = -2

/**
 * Decides which enabled steps of a state commute (Godefroid 1996, §3.4: valid conditional
 * dependency): each stays enabled after the other, both orders lead to the same state, and none of
 * the four steps causes a violation through a property memory or the client history.
 *
 * - Steps of the same node never commute. Steps of different nodes commute on nodes and messages:
 *   each consumes its own input and sends messages that no other node can send. In a FIFO link, one
 *   takes the head and the other appends.
 * - A message loss belongs to no node. It commutes with everything except other steps on that
 *   message and, if the network is a set, resending it.
 * - Steps that draw on the same bound commute while it allows both.
 * - For property memories and the client history, both orders are computed and compared.
 */
export class Independence {
  /** Whether commutativity depends on the steps' effects, and not only on their nodes. */
  readonly needsEffects: boolean
  private readonly system: TransitionSystem
  /** Whether the network is a set of messages, in which delivery does not consume a message. */
  private readonly isNetworkSet: boolean
  /** Whether steps of different nodes always commute. */
  private readonly commutesAcrossNodes: boolean
  private readonly types = new GrowingInts(64)
  /** The node that takes each step; -1 for a message loss. */
  private readonly actors = new GrowingInts(64)
  /** Per step: the id of its message or timer. */
  private readonly details = new GrowingInts(64)
  private readonly transitions = new GrowingInts(64)
  private readonly effects = new GrowingInts(64)
  private size = 0
  private vector: Int32Array = new Int32Array(0)
  private start = 0
  /**
   * Scratch space: each node's configuration (its local state plus the messages in flight to it)
   * after hypothetical steps.
   */
  private readonly scratchState: { readonly vector: Int32Array }

  constructor(system: TransitionSystem) {
    const { memories, histories, budgets, consumes, local } = system
    this.system = system
    this.isNetworkSet = !consumes
    this.needsEffects =
      memories.length > 0 || histories !== null || (this.isNetworkSet && budgets.dropsSlot >= 0)
    this.commutesAcrossNodes = !this.needsEffects && !budgets.areShared
    this.scratchState = { vector: new Int32Array(local.ids.length) }
  }

  /**
   * Starts on the state whose vector is in `vector` at `start`. A vector is a global state encoded
   * as integers.
   */
  reset(vector: Int32Array, start: number): void {
    this.vector = vector
    this.start = start
    this.size = 0
  }

  /** Adds the step that the system has just taken, which leads to `next`. */
  addTaken({ type, node, detail }: Action, next: NextState): void {
    const { memories, firstMemorySlot, isGlobalUpdate, transition } = this.system
    let effect = isGlobalUpdate ? memoryDependsOnOthers : memoryUnchanged
    for (
      let slot = firstMemorySlot;
      slot < firstMemorySlot + memories.length && effect === memoryUnchanged;
      slot++
    )
      if (next.vector[slot] !== this.vector[this.start + slot])
        effect = this.classifyChange(node, this.system.configurations.getLocal(next.vector[node]!))
    this.add(type, node, detail, transition, effect)
  }

  /** Adds a step from the sleep set, with its `encodeCache` value (0 if there is none). */
  addSleeping({ type, node, detail }: Action, cache: number): void {
    // The inverse of `encodeCache`.
    const transition = cache === 0 ? transitionUnknown : (cache >> 1) - 3
    this.add(
      type,
      node,
      detail,
      transition,
      (cache & 1) === 1 || !this.needsEffects ? memoryUnchanged : effectUnknown,
    )
  }

  /**
   * Packs what is known about `step` into a positive number, for reuse in the state after `other`,
   * which commutes with it. Node names may be permuted in that state.
   */
  encodeCache(step: number, other: number, isRenamed: boolean): number {
    const areMemoriesUnchanged =
      this.effects.items[step] === memoryUnchanged && this.effects.items[other] === memoryUnchanged
    const transition = isRenamed ? transitionUnknown : this.transitions.items[step]!
    // Adding 3 makes the least value, `transitionUnknown`, positive.
    return 2 * (transition + 3) + (areMemoriesUnchanged ? 1 : 0)
  }

  /** Whether two different steps commute. Steps are numbered from 0 in the order added. */
  commute(a: number, b: number): boolean {
    const actorA = this.actors.items[a]!
    const actorB = this.actors.items[b]!
    if (this.commutesAcrossNodes) return actorA !== actorB
    if (actorA === actorB && actorA >= 0) return false
    const type = this.types.items[a]!
    if (
      type === this.types.items[b]! &&
      !this.system.budgets.allowsTwo(type, this.vector, this.start)
    )
      return false
    if (actorA < 0 && !this.commutesWithLoss(a, b)) return false
    if (actorB < 0 && !this.commutesWithLoss(b, a)) return false
    return !this.needsEffects || (this.memoriesCommute(a, b) && this.historiesCommute(a, b))
  }

  private add(
    type: number,
    node: number,
    detail: number,
    transition: number,
    effect: number,
  ): void {
    const step = this.size++
    const { types, actors, details, transitions, effects } = this
    if (step === types.items.length)
      for (const list of [types, actors, details, transitions, effects]) list.grow(step + 1)
    types.items[step] = type
    actors.items[step] = type === actions.drop ? -1 : node
    details.items[step] = detail
    transitions.items[step] = transition
    effects.items[step] = effect
  }

  /** Returns the local transition of the step's node, or -1 if it makes none. */
  private getTransition(step: number): number {
    const { items } = this.transitions
    if (items[step] === transitionUnknown) items[step] = this.computeTransition(step)
    return items[step]!
  }

  private computeTransition(step: number): number {
    const node = this.actors.items[step]!
    if (node < 0) return -1
    const { types, details } = this
    return findTransition(
      this.system.local,
      this.getLocal(node),
      types.items[step]!,
      details.items[step]!,
    )
  }

  /** Whether the loss of a message commutes with a step of a node, or with another loss. */
  private commutesWithLoss(loss: number, other: number): boolean {
    const envelope = this.details.items[loss]!
    const type = this.types.items[other]!
    if (isMessageStep(type) && this.details.items[other] === envelope) return false
    if (!this.isNetworkSet) return true
    const transition = this.getTransition(other)
    if (transition < 0) return true
    const { transitions } = this.system.local
    const end = transitions.sendsEnd(transition)
    for (let offset = transitions.sendsFrom(transition); offset < end; offset++)
      if (transitions.sends.items[offset] === envelope) return false
    return true
  }

  private memoriesCommute(a: number, b: number): boolean {
    const { memories, firstMemorySlot } = this.system
    if (memories.length === 0) return true
    const effectA = this.getEffect(a)
    const effectB = this.getEffect(b)
    if (effectA === memoryUnchanged && effectB === memoryUnchanged) return true
    // Properties do not observe lost messages.
    if (this.getTransition(a) < 0 || this.getTransition(b) < 0) return true
    const nodeA = this.actors.items[a]!
    const nodeB = this.actors.items[b]!
    if (effectA === memoryDependsOnOthers || effectB === memoryDependsOnOthers) return false
    const localA = this.getNextLocal(a)
    const localB = this.getNextLocal(b)
    for (let index = 0; index < memories.length; index++) {
      if (!memories[index]!.reads(nodeA) || !memories[index]!.reads(nodeB)) continue
      const memory = this.vector[this.start + firstMemorySlot + index]!
      const afterA = this.updateMemory(index, memory, localA, nodeA, localA, -1, 0)
      const afterB = this.updateMemory(index, memory, localB, nodeB, localB, -1, 0)
      if (afterA === memory && afterB === memory) continue
      const both = this.updateMemory(index, afterA, localB, nodeA, localA, nodeB, localB)
      if (
        both < 0 ||
        both !== this.updateMemory(index, afterB, localA, nodeA, localA, nodeB, localB)
      )
        return false
    }
    return true
  }

  private getEffect(step: number): number {
    if (this.effects.items[step] === effectUnknown) this.effects.items[step] = this.findEffect(step)
    return this.effects.items[step]!
  }

  private findEffect(step: number): number {
    const { memories, firstMemorySlot } = this.system
    if (this.getTransition(step) < 0) return memoryUnchanged
    const node = this.actors.items[step]!
    const next = this.getNextLocal(step)
    let effect = memoryUnchanged
    for (let index = 0; index < memories.length; index++) {
      if (!memories[index]!.reads(node)) continue
      const memory = this.vector[this.start + firstMemorySlot + index]!
      const after = this.updateMemory(index, memory, next, node, next, -1, 0)
      if (after < 0) return memoryDependsOnOthers
      if (after !== memory) effect = this.classifyChange(node, next)
    }
    return effect
  }

  /**
   * Classifies a step that changes a memory. If the node's state is unchanged, whether the message
   * is delivered at all depends on that memory.
   */
  private classifyChange(node: number, next: number): number {
    return next === this.getLocal(node) ? memoryDependsOnOthers : memoryChanged
  }

  /**
   * Returns a node's local state in the current state. It is an id in `system.local`, the tables of
   * per-node states and transitions.
   */
  private getLocal(node: number): number {
    return this.system.configurations.getLocal(this.vector[this.start + node]!)
  }

  private getNextLocal(step: number): number {
    return this.system.local.transitions.next(this.getTransition(step))
  }

  /**
   * Returns a memory after it observes `local`, with one or two nodes changed; -1 if that depends
   * on other nodes.
   */
  private updateMemory(
    index: number,
    memory: number,
    local: number,
    nodeA: number,
    localA: number,
    nodeB: number,
    localB: number,
  ): number {
    const memories = this.system.memories[index]!
    const known = memories.getCached(memory, local)
    if (known !== null) return known
    const { scratchState, vector, start } = this
    const after = scratchState.vector
    for (let node = 0; node < after.length; node++) after[node] = vector[start + node]!
    // Pending messages can be omitted, because properties do not see them.
    const { configurations } = this.system
    after[nodeA] = configurations.internWith(localA)
    if (nodeB >= 0) after[nodeB] = configurations.internWith(localB)
    memories.next(memory, local, scratchState)
    return memories.getCached(memory, local)!
  }

  private historiesCommute(a: number, b: number): boolean {
    const { histories, historySlot, local } = this.system
    if (histories === null) return true
    const transitionA = this.getTransition(a)
    const transitionB = this.getTransition(b)
    if (transitionA < 0 || transitionB < 0) return true
    const stepsA = local.transitions.history(transitionA)
    const stepsB = local.transitions.history(transitionB)
    if (stepsA === 0 || stepsB === 0) return true
    const nodeA = this.actors.items[a]!
    const nodeB = this.actors.items[b]!
    const history = this.vector[this.start + historySlot]!
    const afterA = histories.next(history, nodeA, stepsA)
    const afterB = histories.next(history, nodeB, stepsB)
    const both = histories.next(afterA, nodeB, stepsB)
    if (both !== histories.next(afterB, nodeA, stepsA)) return false
    return [afterA, afterB, both].every((id) => histories.getViolations(id).length === 0)
  }
}
