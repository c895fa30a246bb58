// A SAT-style solver for graph acyclicity. Each choice is a Boolean variable whose two values each
// add a set of edges; the solver looks for an assignment that leaves the graph acyclic. Choices are
// added lazily, whenever the current topological order fails the caller's check.
//
// It first assigns every choice for which one value would close a cycle, then searches the rest by
// conflict-driven clause learning (Marques-Silva & Sakallah 1996), as serializability checkers have
// done since Cobra (Tan et al., OSDI 2020). The graph stays acyclic throughout: an edge that would
// close a cycle yields a conflict clause instead.

import type { SearchBudget } from '../graph/cycle-search.ts'
import { type ClosedCycle, type IncrementalOrder, PERMANENT } from './incremental-order.ts'

/** The edges added by value 0 and by value 1, each as a flat list of (source, target) pairs. */
export type Choice = readonly [readonly number[], readonly number[]]

/** A choice with a value, encoded as `2 * choice + value`. */
export type Literal = number

/** New constraints from the caller, for an order that is acyclic but still invalid. */
export interface Refinement {
  /** Choices to add to the problem. */
  readonly choices: readonly Choice[]
  /** Sets of literals that cannot all be true, each with the vertices involved. */
  readonly forbidden: readonly {
    readonly literals: readonly Literal[]
    readonly vertices: readonly number[]
  }[]
}

/** A disjunction of literals, with its derivation. */
interface Clause {
  readonly literals: Literal[]
  /** The vertices of the cycle that this clause prevents. */
  readonly vertices: readonly number[]
  /** For a learned clause: the clauses that it was derived from. */
  readonly sources: readonly Clause[]
}

interface SolverResult {
  /** Whether an acyclic assignment exists; `unknown` if the budget ran out. */
  readonly status: 'possible' | 'impossible' | 'unknown'
  /** If impossible: the vertices of the cycles that cannot all be avoided. */
  readonly vertices: ReadonlySet<number>
}

const UNASSIGNED = -1
const NO_PREFERENCE = -1
const POSSIBLE: SolverResult = { status: 'possible', vertices: new Set() }
const UNKNOWN: SolverResult = { status: 'unknown', vertices: new Set() }

export class ChoiceSolver {
  private readonly graph: IncrementalOrder
  private readonly choices: Choice[] = []
  private readonly values: number[] = []
  /** For each choice, its value before the last backtrack (phase saving), or `NO_PREFERENCE`. */
  private readonly savedValues: number[] = []
  private readonly levels: number[] = []
  private readonly reasons: (Clause | null)[] = []
  /** For each literal, the clauses that watch it. */
  private readonly watches: Clause[][] = []
  private readonly isInConflictAnalysis: boolean[] = []
  /** The true literals, in assignment order (the trail, in SAT terminology). */
  private readonly trail: Literal[] = []
  /** For each decision level, the index of its first literal in the trail. */
  private readonly levelStarts: number[] = []
  /** For each literal in the trail, the graph's edge count before its edges were added. */
  private readonly edgesBefore: number[] = []
  /**
   * The choices in decision order, which is their topological position when they were added.
   * Conflicting choices tend to be adjacent in this order, which keeps backjumps short.
   */
  private readonly queue: number[] = []
  private readonly graphPositions: number[] = []
  private readonly queueIndices: number[] = []
  /** All choices before this index in `queue` are assigned. */
  private cursor = 0
  /** The number of clauses and literals visited. */
  private work = 0
  /** The number of literals in `trail` whose consequences have been propagated. */
  private propagatedCount = 0

  constructor(graph: IncrementalOrder) {
    this.graph = graph
  }

  /**
   * @param checkOrder returns new constraints if the graph's current order is invalid, else `null`.
   */
  solve(checkOrder: () => Refinement | null, budget: SearchBudget): SolverResult {
    let chargedWork = 0
    const isBudgetSpent = () => {
      const work = this.graph.work + this.work
      budget.left -= work - chargedWork
      chargedWork = work
      return budget.left <= 0
    }
    for (let forcedCount = 1; forcedCount > 0;) {
      const refinement = checkOrder()
      if (refinement === null) return POSSIBLE
      let conflict = this.refine(refinement)
      forcedCount = 0
      for (let choice = 0; choice < this.choices.length && conflict === null; choice++) {
        const forced = this.values[choice] === UNASSIGNED ? this.findForcingClause(choice) : null
        if (forced === null) continue
        forcedCount++
        this.assign(forced.literals[0]!, forced)
        conflict = this.propagate()
      }
      if (conflict !== null) return this.explainConflict(conflict)
      if (isBudgetSpent()) return UNKNOWN
    }
    for (let conflict = this.propagate(); ;) {
      if (conflict !== null) {
        if (!this.learnFrom(conflict)) return this.explainConflict(conflict)
        if (isBudgetSpent()) return UNKNOWN
        conflict = this.propagate()
        continue
      }
      const choice = this.nextUnassigned()
      if (choice !== undefined) {
        this.levelStarts.push(this.trail.length)
        this.assign(choice * 2 + this.pickValue(choice), null)
        conflict = this.propagate()
        continue
      }
      const refinement = checkOrder()
      if (refinement === null) return POSSIBLE
      conflict = this.refine(refinement)
      if (isBudgetSpent()) return UNKNOWN
    }
  }

  /** Adds the new choices. Returns a conflict clause if the assignment contains a forbidden set. */
  private refine({ choices, forbidden }: Refinement): Clause | null {
    for (const choice of choices) this.add(choice)
    if (choices.length > 0) {
      if (this.levelStarts.length > 0) {
        this.backtrack(0)
        // Abandoned decisions leave vertices far from their natural positions, which causes more
        // and more conflicts, so sort again.
        this.graph.sort()
      }
      this.queue.sort((a, b) => this.graphPositions[a]! - this.graphPositions[b]! || a - b)
      for (const [index, choice] of this.queue.entries()) this.queueIndices[choice] = index
      this.cursor = 0
    }
    const found = forbidden.find(({ literals }) =>
      literals.every((literal) => this.isTrue(literal)),
    )
    if (found === undefined) return null
    const literals = [...new Set(found.literals)].map((literal) => literal ^ 1)
    return { literals, vertices: found.vertices, sources: [] }
  }

  private add(choice: Choice): void {
    this.queue.push(this.choices.length)
    this.graphPositions.push(this.graph.position[choice[0][0]!]!)
    this.choices.push(choice)
    this.values.push(UNASSIGNED)
    this.savedValues.push(NO_PREFERENCE)
    this.levels.push(0)
    this.reasons.push(null)
    this.watches.push([], [])
    this.isInConflictAnalysis.push(false)
  }

  /** If one value of the choice would close a cycle, returns a clause that forces the other. */
  private findForcingClause(choice: number): Clause | null {
    for (const value of [0, 1]) {
      const edges = this.choices[choice]![value]!
      for (let i = 0; i < edges.length; i += 2) {
        const cycle = this.graph.findCycleClosedBy(edges[i]!, edges[i + 1]!)
        if (cycle !== null) return this.forbidCycle(cycle, choice * 2 + value)
      }
    }
    return null
  }

  /** Builds the clause that forbids a cycle. */
  private forbidCycle({ reasons, vertices }: ClosedCycle, literal: Literal): Clause {
    const others = new Set(reasons)
    others.delete(literal)
    others.delete(PERMANENT)
    return {
      literals: [literal ^ 1, ...[...others].map((other) => other ^ 1)],
      vertices,
      sources: [],
    }
  }

  /** Picks the last value used (phase saving), or else the one that disturbs the order least. */
  private pickValue(choice: number): number {
    const known = this.savedValues[choice]!
    if (known !== NO_PREFERENCE) return known
    const { position } = this.graph
    const [first, second] = this.choices[choice]!.map((edges) => {
      let farthest = 0
      for (let i = 0; i < edges.length; i += 2)
        farthest = Math.max(farthest, position[edges[i]!]! - position[edges[i + 1]!]!)
      return farthest
    })
    return first! <= second! ? 0 : 1
  }

  private isTrue(literal: Literal): boolean {
    return this.values[literal >> 1] === (literal & 1)
  }

  private isFalse(literal: Literal): boolean {
    return this.values[literal >> 1] === 1 - (literal & 1)
  }

  private nextUnassigned(): number | undefined {
    while (this.cursor < this.queue.length && this.values[this.queue[this.cursor]!] !== UNASSIGNED)
      this.cursor++
    return this.queue[this.cursor]
  }

  private assign(literal: Literal, reason: Clause | null): void {
    const choice = literal >> 1
    this.values[choice] = literal & 1
    this.levels[choice] = this.levelStarts.length
    this.reasons[choice] = reason
    this.trail.push(literal)
  }

  /** Unit propagation. Returns a conflict clause, or `null`. */
  private propagate(): Clause | null {
    while (this.propagatedCount < this.trail.length) {
      const literal = this.trail[this.propagatedCount]!
      this.edgesBefore[this.propagatedCount++] = this.graph.size
      const conflict = this.propagateClauses(literal ^ 1) ?? this.addEdges(literal)
      if (conflict !== null) return conflict
    }
    return null
  }

  private addEdges(literal: Literal): Clause | null {
    const edges = this.choices[literal >> 1]![literal & 1]!
    for (let i = 0; i < edges.length; i += 2) {
      const cycle = this.graph.add(edges[i]!, edges[i + 1]!, literal)
      if (cycle !== null) return this.forbidCycle(cycle, literal)
    }
    return null
  }

  /**
   * Two-watched-literal scheme: a clause needs attention only when a watched literal becomes false.
   */
  private propagateClauses(falsified: Literal): Clause | null {
    const watching = this.watches[falsified]!
    this.work += watching.length + 1
    let keptCount = 0
    for (let i = 0; i < watching.length; i++) {
      const clause = watching[i]!
      const { literals } = clause
      if (literals[0] === falsified) [literals[0], literals[1]] = [literals[1]!, falsified]
      const first = literals[0]!
      const other = this.isTrue(first)
        ? -1
        : literals.findIndex((literal, index) => index > 1 && !this.isFalse(literal))
      if (other > 1) {
        literals[1] = literals[other]!
        literals[other] = falsified
        this.watches[literals[1]]!.push(clause)
        continue
      }
      watching[keptCount++] = clause
      if (this.isTrue(first)) continue
      if (this.isFalse(first)) {
        while (++i < watching.length) watching[keptCount++] = watching[i]!
        watching.length = keptCount
        return clause
      }
      this.assign(first, clause)
    }
    watching.length = keptCount
    return null
  }

  /**
   * Learns the first-UIP (unique implication point) clause and backjumps to the level where it
   * becomes unit. Returns false for a conflict at level 0.
   */
  private learnFrom(conflict: Clause): boolean {
    const level = Math.max(0, ...conflict.literals.map((literal) => this.levels[literal >> 1]!))
    if (level === 0) return false
    this.backtrack(level)
    const learned: Literal[] = []
    const sources: Clause[] = []
    const involved: number[] = []
    let index = this.trail.length - 1
    let unresolved = 0
    let reason = conflict
    let implicationPoint: Literal
    for (;;) {
      sources.push(reason)
      for (const literal of reason.literals) {
        const choice = literal >> 1
        if (this.isInConflictAnalysis[choice] || this.levels[choice] === 0) continue
        this.isInConflictAnalysis[choice] = true
        involved.push(choice)
        if (this.levels[choice] === level) unresolved++
        else learned.push(literal)
      }
      while (!this.isInConflictAnalysis[this.trail[index]! >> 1]) index--
      implicationPoint = this.trail[index--]!
      if (--unresolved === 0) break
      reason = this.reasons[implicationPoint >> 1]!
    }
    learned.sort((a, b) => this.levels[b >> 1]! - this.levels[a >> 1]!)
    const backjumpLevel = learned.length === 0 ? 0 : this.levels[learned[0]! >> 1]!
    learned.unshift(implicationPoint ^ 1)
    const clause: Clause = { literals: learned, vertices: [], sources }
    for (const choice of involved) this.isInConflictAnalysis[choice] = false
    this.backtrack(backjumpLevel)
    if (learned.length > 1)
      for (const literal of learned.slice(0, 2)) this.watches[literal]!.push(clause)
    this.assign(learned[0]!, clause)
    return true
  }

  /** Traces a level-0 conflict back to the cycles that caused it (the unsatisfiable core). */
  private explainConflict(conflict: Clause): SolverResult {
    const core = new Set([conflict])
    for (const { literals, sources } of core) {
      for (const source of sources) core.add(source)
      for (const literal of literals) {
        const reason = this.levels[literal >> 1] === 0 ? this.reasons[literal >> 1] : null
        if (reason) core.add(reason)
      }
    }
    return {
      status: 'impossible',
      vertices: new Set([...core].flatMap(({ vertices }) => vertices)),
    }
  }

  /** Undoes all decision levels above `level`. */
  private backtrack(level: number): void {
    const length = this.levelStarts[level]
    if (length === undefined) return
    for (let i = length; i < this.trail.length; i++) {
      const literal = this.trail[i]!
      this.savedValues[literal >> 1] = literal & 1
      this.values[literal >> 1] = UNASSIGNED
      this.cursor = Math.min(this.cursor, this.queueIndices[literal >> 1]!)
    }
    if (this.propagatedCount > length) this.graph.truncate(this.edgesBefore[length]!)
    this.propagatedCount = Math.min(this.propagatedCount, length)
    this.trail.length = length
    this.levelStarts.length = level
  }
}
