import type { NodeView } from '../../checkers/property.ts'
import { stateFingerprint } from '../../data/fingerprint.ts'
import { mapped } from '../../kernel/mapped.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import { describeLayout, Layouts } from '../audit/layouts.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { actions } from './action.ts'
import { mayPass } from './clock.ts'
import { isOfDisk } from './files.ts'
import { Interned } from './interned.ts'
import type { LocalRules, LocalState } from './local-state.ts'
import { breakTimer } from './searched-connections.ts'
import { readTimer } from './set-timer.ts'
import type { SharingAnalysis } from './sharing.ts'

/** Numbers the labels of timers. */
export class TimerTable extends Interned<string> {
  /** By timer, what it is when it fires, as in actions: a timeout, or something that a disk does. */
  readonly types: number[] = []

  intern(label: string): number {
    const id = this.id(label, () => label)
    if (id === this.types.length) this.types.push(isOfDisk(label) ? actions.disk : actions.timeout)
    return id
  }
}

/** Numbers the distinct states of single nodes, and stores what the search reads of each in columns. */
export class LocalStateTable extends Interned<LocalState> {
  /** By local state, 1 if the node is up, else 0. */
  readonly isUp = new GrowingInts()
  /** By local state, the numbers of the timers that are set. */
  readonly timersOf: (readonly number[])[] = []
  /** By local state, for how long each of them is set at least, µs; 0 where any timer may fire at any moment. */
  readonly waitsOf: (readonly Micros[])[] = []
  /** By local state, 1 if time can pass there. */
  readonly mayPass = new GrowingInts()
  readonly layouts = new Layouts<LocalState>(({ state }) => state)
  private readonly nodeIds: readonly NodeId[]
  private readonly rules: LocalRules
  private readonly sharing: SharingAnalysis
  private readonly timers: TimerTable

  constructor(nodeIds: readonly NodeId[], rules: LocalRules, sharing: SharingAnalysis, timers: TimerTable) {
    super()
    this.nodeIds = nodeIds
    this.rules = rules
    this.sharing = sharing
    this.timers = timers
  }

  /**
   * The number of a local state.
   * @param isReal False for a renamed state, whose layout need not occur in any execution.
   */
  intern(local: LocalState, isReal = true): number {
    const id = this.id(this.toText(local), () => ({ ...local, timers: [...local.timers].sort() }))
    if ((isReal || id === this.timersOf.length) && this.layouts.add(id, local))
      this.sharing.addResult(local.state)
    if (id === this.timersOf.length) {
      const { clock } = this.rules
      const timers = mapped(this.values[id]!.timers, readTimer)
      this.isUp.push(local.up ? 1 : 0)
      this.timersOf.push(mapped(timers, ([label]) => this.timers.intern(label)))
      this.waitsOf.push(mapped(timers, ([, [least]]) => least))
      this.mayPass.push(clock !== undefined && mayPass(local, clock) ? 1 : 0)
    }
    return id
  }

  /** The text by which local states are told apart. */
  toText(local: LocalState): string {
    const { node, up, state, timers, invoked, now, files, ends } = local
    const text = stateFingerprint(state, () => `the state of ${this.nodeIds[node]}`)
    const time = now === undefined ? '' : `${now} `
    const disk =
      files === undefined ? '' : ` ${stateFingerprint(files, () => `the files of ${this.nodeIds[node]}`)}`
    const connections = ends === undefined ? '' : ` ${stateFingerprint(ends, () => 'connections')}`
    const layout = this.rules.keepsLayouts ? describeLayout(state, local) : ''
    const labels =
      timers.length === 0 ? '[]' : JSON.stringify(timers.length === 1 ? timers : timers.toSorted())
    return `${time}${node} ${up} ${invoked} ${labels} ${text}${disk}${connections}${layout}`
  }

  /** For how long a timer is set that is set in a local state, µs. */
  waitOf(local: number, timer: number): Micros {
    return this.waitsOf[local]![this.timersOf[local]!.indexOf(timer)]!
  }

  /** What a property sees of a node in this state. */
  viewOf(local: number): NodeView {
    const { node, up, state } = this.values[local]!
    return { id: this.nodeIds[node]!, index: node, up, state }
  }

  /** The connections that can break at a node, as timers. */
  breaksOf(local: number): number[] {
    const open = Object.keys(this.values[local]!.ends?.open ?? {})
    return open.sort().map((connection) => this.timers.intern(`${breakTimer}\n${connection}`))
  }
}
