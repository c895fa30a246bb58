import { FingerprintSet } from '../../order/fingerprints.ts'
import { GrowingInts } from '../../order/growing-ints.ts'
import { none } from '../configurations.ts'
import { stepNextOffset } from '../node-steps.ts'
import { deltaHighOffset, deltaLowOffset, PairCache, resultOffset } from '../pair-cache.ts'
import type { TransitionSystem } from '../transition-system.ts'

/** The result of a step that violates a property. */
export const violated = -2
/** The cache entry of a step whose result depends on other nodes. */
const dependsOnOthers = -3

/**
 * Predicts how a step changes the memories (history variables) of all properties, with one lookup
 * for all of them. A tuple is the id of a combination of memories. Keys are sums of 64-bit hashes:
 * of the memories and the stepping node's next state or, if that is not enough, all nodes' states.
 */
export class MemoryUpdates {
  /** The fingerprint change of the last `predict` call. */
  high = 0
  low = 0
  /** Whether the last `predict` call depended only on the stepping node. */
  isLocal = true
  /** Scratch space for the state after a step. */
  readonly vector: Int32Array

  private readonly system: TransitionSystem
  private readonly cache = new PairCache()
  private readonly tuples = new FingerprintSet()
  /** The memory ids of all tuples, concatenated. */
  private readonly memoryIds = new GrowingInts()
  private readonly allNodes: Int32Array
  /** The current state, and the hash of its memories. */
  private chunk: Int32Array = new Int32Array(0)
  private start = 0
  private readonly memoriesHash = { high: 0, low: 0 }
  /** Scratch space for the hash of its nodes' states. */
  private readonly localsHash = { high: 0, low: 0 }

  constructor(system: TransitionSystem) {
    this.system = system
    this.vector = new Int32Array(system.length)
    this.allNodes = Int32Array.from(system.local.ids.keys())
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return this.cache.bytes + this.tuples.bytes + this.memoryIds.bytes
  }

  /** Sets the state whose steps are predicted. Its vector is in `chunk` at `start`. */
  enter(chunk: Int32Array, start: number): void {
    this.chunk = chunk
    this.start = start
    this.hashMemories(chunk, start, this.memoriesHash)
  }

  /** Returns the tuple after a node's step: `none` if no memory changes, or `violated`. */
  predict(node: number, step: number): number {
    const { high, low } = this.memoriesHash
    const { steps, local } = this.system
    const next = local.transitions.next(steps.getTransition(step))
    // Local states with nearby ids occur together, so let them share processor cache lines.
    const tuple = this.lookUp((high + next + 1) | 0, low, low ^ next, step, false)
    this.isLocal = tuple !== dependsOnOthers
    return tuple === dependsOnOthers ? this.predictFromAllNodes(node, step, next) : tuple
  }

  private predictFromAllNodes(node: number, step: number, next: number): number {
    const { memoriesHash, localsHash: sum } = this
    const { configurations, local } = this.system
    const before = this.chunk[this.start + node]!
    configurations.sumLocalHashes(this.chunk, this.start, this.allNodes, sum)
    const changeHigh = local.locals.high.items[next]! - configurations.localHigh(before)
    const changeLow = local.locals.low.items[next]! - configurations.localLow(before)
    const high = (memoriesHash.high + sum.high + changeHigh + node + 1) | 0
    const low = (memoriesHash.low + sum.low + changeLow) | 0
    return this.lookUp(high, low, low, step, true)
  }

  /** Writes a tuple into the vector in `vectors` at `start`. */
  write(tuple: number, vectors: Int32Array, start: number): void {
    const { firstMemorySlot, memories } = this.system
    for (let index = 0; index < memories.length; index++)
      vectors[start + firstMemorySlot + index] =
        this.memoryIds.items[tuple * memories.length + index]!
  }

  private lookUp(high: number, low: number, hash: number, step: number, isGlobal: boolean) {
    const { cache } = this
    let entry = cache.find(high, low, hash)
    if (entry < 0) entry = this.addEntry(high, low, hash, this.compute(step, isGlobal))
    this.high = cache.entries[entry + deltaHighOffset]!
    this.low = cache.entries[entry + deltaLowOffset]!
    return cache.entries[entry + resultOffset]!
  }

  private addEntry(high: number, low: number, hash: number, tuple: number): number {
    const { tuples, memoriesHash } = this
    const deltaHigh = tuple < 0 ? 0 : (tuples.getHigh(tuple) - memoriesHash.high) | 0
    const deltaLow = tuple < 0 ? 0 : (tuples.getLow(tuple) - memoriesHash.low) | 0
    return this.cache.add(high, low, hash, tuple, deltaHigh, deltaLow)
  }

  /** @param isGlobal Whether the result may depend on other nodes. */
  private compute(step: number, isGlobal: boolean): number {
    const { system, tuples, memoriesHash } = this
    const { memories, firstMemorySlot, steps } = system
    const node = steps.getNode(step)
    const { vector } = this
    for (let slot = 0; slot < vector.length; slot++) vector[slot] = this.chunk[this.start + slot]!
    vector[node] = steps.rows.items[step + stepNextOffset]!
    const local = system.configurations.getLocal(vector[node]!)
    for (let index = 0; index < memories.length; index++) {
      const memory = memories[index]!
      if (!memory.reads(node)) continue
      const slot = firstMemorySlot + index
      vector[slot] = memory.next(vector[slot]!, local, this)
      if (memory.isGlobalUpdate && !isGlobal) return dependsOnOthers
      if (memory.message !== null) return violated
    }
    const { high, low } = this.hashMemories(vector, 0, { high: 0, low: 0 })
    if (high === memoriesHash.high && low === memoriesHash.low) return none
    if (tuples.add(high, low))
      for (const index of memories.keys()) this.memoryIds.push(vector[firstMemorySlot + index]!)
    return tuples.find(high, low)
  }

  private hashMemories(vectors: Int32Array, start: number, sum: { high: number; low: number }) {
    const { memories, firstMemorySlot } = this.system
    sum.high = 0
    sum.low = 0
    for (let index = 0; index < memories.length; index++) {
      const { high, low } = memories[index]!.values
      const id = vectors[start + firstMemorySlot + index]!
      sum.high = (sum.high + high.items[id]!) | 0
      sum.low = (sum.low + low.items[id]!) | 0
    }
    return sum
  }
}
