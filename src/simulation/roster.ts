import { UsageError } from '../kernel/errors.ts'
import type { Micros } from '../kernel/time.ts'
import type { NodeKind } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import { type Place, places } from '../node/place.ts'
import { type EventList, entryKinds } from './event-list.ts'
import type { RunRecord } from './run-record.ts'
import type { Scenario } from './scenario.ts'

/** Who is there in a run, who is on the way, and who has gone. */
export class Roster {
  private readonly scenario: Scenario
  private readonly hosts: readonly Host[]
  private readonly list: EventList
  private readonly record: RunRecord
  /** Those on their way, by their indexes, each with the number of its call. */
  private readonly awaited = new Map<number, number>()
  /** Those who have gone, and whether their disks are kept. */
  private readonly gone = new Map<number, boolean>()
  private calls = 0
  /** What who starts now knows of the others, by index; `null` until it is asked for, as it is after each change. */
  private places: readonly (Place | null)[] | null = null
  /** Whether everybody is there who is declared, and always was. */
  private isWhole: boolean

  constructor(scenario: Scenario, hosts: readonly Host[], list: EventList, record: RunRecord) {
    this.scenario = scenario
    this.hosts = hosts
    this.list = list
    this.record = record
    this.isWhole = hosts.every(({ isThere }) => isThere)
  }

  /** Tells a node that starts who is there. */
  introduce(host: Host): void {
    if (this.isWhole) return
    this.places ??= this.placesNow()
    host.ctx.settle(this.places[host.index]!)
  }

  /** Has a node come after a delay, µs, as another one wants it; its index, or −1 when it is there or on its way. */
  call(by: Host, { index, isThere }: Host, delay: Micros): number {
    if (isThere || this.awaited.has(index)) return -1
    const { list, record } = this
    const call = ++this.calls
    this.awaited.set(index, call)
    list.add(list.now + delay, entryKinds.come, index, by.index, call, record.current, null)
    return index
  }

  /**
   * The first node of a kind that has never been there; `null` when there is none left.
   * @throws UsageError when the scenario declares none that may come
   */
  fresh(from: Host, { kind }: NodeKind<unknown>): Host | null {
    const { nodes } = this.scenario
    const mayCome = (id: string) => nodes[id]!.isLater === true && nodes[id]!.kind === kind
    for (const host of this.hosts) {
      const { id, index, isThere } = host
      if (!isThere && !this.gone.has(index) && !this.awaited.has(index) && mayCome(id)) return host
    }
    // A plan may have left them out.
    if (!Object.keys(nodes).some(mayCome))
      throw new UsageError(
        `Expected the scenario to declare nodes of the kind '${kind}' that may come, as ${from.id} calls ctx.addNode(${kind}); write nodes: { …, ...cluster(9, later(${kind}()), 'w') }.`,
      )
    return null
  }

  /** Has a node go as soon as what happens now is over. */
  dismiss(by: Host, { index }: Host, keepsDisk: boolean): void {
    const { list, record } = this
    list.add(list.now, entryKinds.go, index, by.index, keepsDisk ? 1 : 0, record.current, null)
  }

  /** Whether a call still counts: the node may have come by another way, or have been dismissed. */
  isAwaited(index: number, call: number): boolean {
    return this.awaited.get(index) === call
  }

  /** A node comes; one that comes again finds its disk as it was, or an empty one. */
  enter(host: Host): void {
    const { index } = host
    const keepsDisk = this.gone.get(index)
    if (keepsDisk === true) host.crash()
    else if (keepsDisk === false) host.wipe()
    this.gone.delete(index)
    host.isThere = true
    this.change(index)
  }

  /** A node goes, or no longer comes. */
  leave(host: Host, keepsDisk: boolean): void {
    if (host.isThere) this.gone.set(host.index, keepsDisk)
    host.leave()
    this.change(host.index)
  }

  private change(index: number): void {
    this.awaited.delete(index)
    this.places = null
    this.isWhole = false
  }

  private placesNow(): (Place | null)[] {
    const present = this.hosts.filter(({ isThere }) => isThere)
    const ids = present.map(({ id }) => id)
    const found = places(ids, (id) => this.scenario.nodes[id]!.kind)
    const all = new Array<Place | null>(this.hosts.length).fill(null)
    for (const [at, { index }] of present.entries()) all[index] = found[at]!
    return all
  }
}
