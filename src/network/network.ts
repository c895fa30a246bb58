import { UsageError } from '../kernel/errors.ts'
import { us } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import { withoutUndefined } from '../options/defaults.ts'
import { invalid } from '../options/messages.ts'
import { type ConnectionTimeouts, checkTimeouts, usualTimeouts } from './connection-timeouts.ts'
import { type Distance, Distances } from './distances.ts'
import { constant } from './latency.ts'
import { checkLink, defaultLink, Link, linkShape } from './link.ts'
import { LinkBehaviour, type LinkOptions } from './link-behaviour.ts'
import { LinkDraws } from './link-draws.ts'
import { cutPairs, type PartitionShape } from './partition.ts'
import { type Location, type Topology, validateTopology } from './topology.ts'

/** How the network of a scenario behaves; plain data, all of it optional. */
export interface NetworkOptions extends Partial<LinkOptions> {
  /** Latencies by where the nodes stand; `latency` is then left out. */
  readonly topology?: Topology
  /** What differs on single links, by `from>to`, such as `{ 'n1>n2': { loss: percent(50) } }`. */
  readonly links?: Readonly<Record<string, Partial<LinkOptions>>>
  /** What a partition does to messages under way when it starts: they are `lost` (the default), or it `passes` them. */
  readonly inFlight?: 'lost' | 'passes'
  /** After how long connections find out that they are broken. */
  readonly connections?: Partial<ConnectionTimeouts>
}

/** A node's messages to itself: no network in between, but time passes. */
const loopback = new LinkBehaviour({ ...defaultLink, latency: constant(us(1)) })

/** Between nodes of one machine nothing is lost, cut or held. */
const sameMachine = new LinkBehaviour({ ...defaultLink, latency: constant(us(5)) })

interface Degradation {
  readonly from: ReadonlySet<number> | null
  readonly to: ReadonlySet<number> | null
  readonly change: Partial<LinkOptions>
}

/** The links of a run, what each makes of its messages, and what cuts, holds or degrades them now. */
export class Network {
  /** Nothing is cut, and all links do the usual. */
  isUniform = false
  readonly draws: LinkDraws
  /** By `from · nodes + to`; `null` as long as none has anything to remember. */
  private links: (Link | null)[] | null = null
  private readonly indexes = new Map<string, number>()
  private readonly partitions = new Map<number, PartitionShape>()
  private readonly clogs = new Map<number, readonly [from: number, to: number][]>()
  private readonly degradations = new Map<number, Degradation>()
  /** By `from · nodes + to`; `null` while nothing is cut, so that the hot path has one test. */
  private blocked: Uint8Array | null = null
  private clogged: Uint8Array | null = null
  private readonly nodes: readonly string[]
  private readonly width: number
  private readonly options: NetworkOptions
  /** What links do of which nothing else is said. */
  readonly usual: LinkBehaviour
  /** What each link does, by `from · nodes + to`, as it is asked for; `null` while all do the usual. */
  private single: (LinkBehaviour | null)[] | null = null
  /** What links do while nothing degrades them, by the names of their distances. */
  private readonly byDistance = new Map<string, LinkBehaviour>()
  private readonly distances: Distances

  /**
   * @param label what the labels of the streams begin with
   * @param locations where each node stands, if the scenario tells machines
   */
  constructor(
    nodes: readonly string[],
    options: NetworkOptions,
    label: string,
    locations: readonly Location[] | null = null,
  ) {
    this.nodes = nodes
    this.distances = new Distances(nodes, options.topology ?? null, locations)
    this.options = options
    this.width = nodes.length
    this.draws = new LinkDraws(nodes, label)
    for (const [index, node] of nodes.entries()) this.indexes.set(node, index)
    this.usual = new LinkBehaviour(this.optionsOver(null))
    this.reconfigure()
  }

  /** Has the links draw other streams from now on. */
  drawFrom(label: string): void {
    this.draws.drawFrom(label)
  }

  /** The draw that decides over the next message of a link, a signed word. */
  draw(from: number, to: number): number {
    return this.draws.draw(from, to)
  }

  /** What a link makes of a draw, as things are now. */
  behaviour(from: number, to: number): LinkBehaviour {
    if (this.single !== null) return this.single[from * this.width + to] ?? this.findBehaviour(from, to)
    return from === to ? loopback : this.usual
  }

  link(from: number, to: number): Link {
    this.links ??= new Array<Link | null>(this.width * this.width).fill(null)
    const at = from * this.width + to
    const link = this.links[at] ?? new Link()
    this.links[at] = link
    return link
  }

  /** Whether messages from a node to another leave its machine. */
  crosses(from: number, to: number): boolean {
    return from !== to && !this.distances.areNeighbours(from, to)
  }

  isBlocked(from: number, to: number): boolean {
    return this.blocked !== null && this.blocked[from * this.width + to] === 1
  }

  isClogged(from: number, to: number): boolean {
    return this.clogged !== null && this.clogged[from * this.width + to] === 1
  }

  get hasClogs(): boolean {
    return this.clogged !== null
  }

  get isWhole(): boolean {
    return this.blocked === null && this.clogged === null && this.degradations.size === 0
  }

  /** After how long connections find out that they are broken. */
  get timeouts(): ConnectionTimeouts {
    return { ...usualTimeouts, ...withoutUndefined(this.options.connections) }
  }

  /** Messages in flight are lost when a partition starts. */
  get cutsInFlight(): boolean {
    return this.options.inFlight !== 'passes'
  }

  partition(id: number, shape: PartitionShape): void {
    this.partitions.set(id, shape)
    this.recut()
  }

  clog(id: number, from: readonly string[], to: readonly string[]): void {
    const pairs = from.flatMap((a) =>
      to.filter((b) => b !== a).map((b): [number, number] => [this.index(a), this.index(b)]),
    )
    this.clogs.set(id, pairs)
    this.reclog()
  }

  degrade(
    id: number,
    from: readonly string[] | null,
    to: readonly string[] | null,
    change: Partial<LinkOptions>,
  ): void {
    const indexes = (ids: readonly string[] | null) => ids && new Set(ids.map((node) => this.index(node)))
    this.degradations.set(id, { from: indexes(from), to: indexes(to), change })
    this.reconfigure()
  }

  /** Ends the partition, clog or degradation of that id; false if it had ended. */
  end(id: number): boolean {
    if (this.partitions.delete(id)) {
      this.recut()
      return true
    }
    if (this.clogs.delete(id)) {
      this.reclog()
      return true
    }
    if (this.degradations.delete(id)) {
      this.reconfigure()
      return true
    }
    return false
  }

  /** Ends all partitions and clogs, and degradations too if asked. */
  heal(degradationsToo: boolean): void {
    this.partitions.clear()
    this.recut()
    this.clogs.clear()
    this.reclog()
    if (!degradationsToo) return
    this.degradations.clear()
    this.reconfigure()
  }

  private index(node: string): number {
    const index = this.indexes.get(node)
    if (index === undefined)
      throw new UsageError(
        `Expected the name of a node (one of ${this.nodes.join(', ')}), got ${JSON.stringify(node)}.`,
      )
    return index
  }

  private recut(): void {
    this.blocked = this.partitions.size === 0 ? null : new Uint8Array(this.nodes.length * this.nodes.length)
    this.isUniform = this.blocked === null && this.single === null
    for (const shape of this.partitions.values())
      for (const [a, b] of cutPairs(shape, this.nodes)) {
        const [from, to] = [this.index(a), this.index(b)]
        if (!this.distances.areNeighbours(from, to)) this.blocked![from * this.nodes.length + to] = 1
      }
  }

  private reclog(): void {
    this.clogged = this.clogs.size === 0 ? null : new Uint8Array(this.nodes.length * this.nodes.length)
    for (const pairs of this.clogs.values())
      for (const [from, to] of pairs)
        if (!this.distances.areNeighbours(from, to)) this.clogged![from * this.nodes.length + to] = 1
  }

  private reconfigure(): void {
    this.single = this.noneYet()
    this.isUniform = this.blocked === null && this.single === null
  }

  /** Room for what single links do, if they are not all the same. */
  private noneYet(): (LinkBehaviour | null)[] | null {
    const { topology, links } = this.options
    if (!topology && !links && !this.distances.hasNeighbours && this.degradations.size === 0) return null
    return new Array<LinkBehaviour | null>(this.width * this.width).fill(null)
  }

  private findBehaviour(from: number, to: number): LinkBehaviour {
    const behaviour = this.behaviourBetween(from, to)
    this.single![from * this.width + to] = behaviour
    return behaviour
  }

  private behaviourBetween(from: number, to: number): LinkBehaviour {
    if (from === to) return loopback
    const { distances } = this
    if (distances.areNeighbours(from, to)) return sameMachine
    const own = this.options.links?.[`${this.nodes[from]}>${this.nodes[to]}`]
    const distance = distances.between(from, to)
    const degradations = [...this.degradations.values()].filter(
      ({ from: froms, to: tos }) => (froms === null || froms.has(from)) && (tos === null || tos.has(to)),
    )
    if (own || degradations.length > 0)
      return new LinkBehaviour(
        Object.assign(
          this.optionsOver(distance),
          ...[own, ...degradations.map(({ change }) => change)].map(withoutUndefined),
        ),
      )
    return distance === null ? this.usual : this.behaviourOver(distance)
  }

  private behaviourOver(distance: Distance): LinkBehaviour {
    let behaviour = this.byDistance.get(distance.name)
    if (behaviour === undefined) {
      behaviour = new LinkBehaviour(this.optionsOver(distance))
      this.byDistance.set(distance.name, behaviour)
    }
    return behaviour
  }

  /** What links over a distance do, unless something is said of a single one. */
  private optionsOver(distance: Distance | null): LinkOptions {
    const {
      topology: _topology,
      links: _links,
      inFlight: _inFlight,
      connections: _connections,
      ...everywhere
    } = this.options
    const options = { ...defaultLink, ...withoutUndefined(everywhere) }
    return distance === null ? options : { ...options, latency: distance.latency }
  }
}

/** @throws UsageError when an option makes no sense or names a link that does not exist. */
export function validateNetwork(options: NetworkOptions, nodes: readonly string[]): void {
  is.options<NetworkOptions>({
    ...linkShape,
    topology: (topology) => validateTopology(topology as Topology, nodes),
    links: is.record(checkLink),
    inFlight: is.oneOf(['lost', 'passes']),
    connections: checkTimeouts,
  })(options, 'network')
  if (options.topology && options.latency)
    throw invalid(
      'Expected network.latency or network.topology, got both; for single links use network.links.',
    )
  for (const name of Object.keys(options.links ?? {})) {
    const [from, to, ...rest] = name.split('>')
    if (
      from === undefined ||
      to === undefined ||
      rest.length > 0 ||
      from === to ||
      !nodes.includes(from) ||
      !nodes.includes(to)
    )
      throw invalid(
        `Expected network.links to be named 'from>to' with two nodes of the scenario (${nodes.join(', ')}), got '${name}'.`,
      )
  }
}
