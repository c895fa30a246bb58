import type { NodeSpec, PartDescriptor } from '../../node/definition.ts'
import type { NodeView, WatchedNodes } from '../property.ts'

/** One part of a node, which a property sees as it would a node of its own. */
export interface PartOfNode {
  readonly group: string
  readonly view: NodeView
}

/** The parts that are called the same in several nodes, as a property sees them: a node without one counts as down, and as new. */
interface Group {
  readonly nodes: WatchedNodes
  /** For each of a node's kinds of parts, by the node's index. */
  readonly views: readonly (readonly PartView[])[]
}

/** The groups of parts of some kinds that nodes hold, as they are met. */
export class Groups {
  private readonly kinds: readonly string[]
  private readonly specs: Readonly<Record<string, NodeSpec>>
  private readonly nodes: WatchedNodes
  private readonly met = new Map<string, Group>()
  /** By the node's index, its kinds of parts, with those that it has had by their names: they are asked for at every event. */
  private readonly kindsOfNodes: {
    readonly part: PartDescriptor
    readonly known: Map<string, PartOfNode>
  }[][] = []

  constructor(kinds: readonly string[], specs: Readonly<Record<string, NodeSpec>>, nodes: WatchedNodes) {
    this.kinds = kinds
    this.specs = specs
    this.nodes = nodes
  }

  /** The parts that a node holds now. */
  of(node: NodeView): PartOfNode[] {
    const found: PartOfNode[] = []
    const kinds = (this.kindsOfNodes[node.index] ??= partsOf(this.specs[node.id]!, this.kinds).map(
      (part) => ({
        part,
        known: new Map(),
      }),
    ))
    for (const [place, { part, known }] of kinds.entries())
      for (const id in part.of(node.state)) {
        let one = known.get(id)
        if (one === undefined) {
          const group = this.nameOf(part, id)
          one = { group, view: this.group(group, part, id, node).views[node.index]![place]! }
          known.set(id, one)
        }
        found.push(one)
      }
    return found
  }

  /** The groups that any node holds a part of now, with all nodes that could. */
  present(): [group: string, nodes: WatchedNodes][] {
    const names = new Set(this.nodes.flatMap((node) => this.of(node).map(({ group }) => group)))
    return [...names].map((name) => [name, this.nodesOf(name)])
  }

  /** All that a group consists of. */
  nodesOf(group: string): WatchedNodes {
    return this.met.get(group)!.nodes
  }

  /** Where a property reads several kinds, parts of one name belong together whatever their kinds are called. */
  private nameOf({ name }: PartDescriptor, id: string): string {
    if (this.kinds.length > 1) return id === '' ? 'parts' : id
    return id === '' ? name : `${name} ${id}`
  }

  private group(name: string, { name: part }: PartDescriptor, id: string, from: NodeView): Group {
    let group = this.met.get(name)
    if (group === undefined) {
      const views = this.nodes.map((node) => {
        const spec = this.specs[node.id]!
        return partsOf(spec, this.kinds).map(
          (kind) => new PartView(node, kind, spec, id, kind.name === part ? from : node),
        )
      })
      const members =
        this.kinds.length > 1
          ? [...this.nodes.filter(({ kind }) => this.kinds.includes(kind)), ...views.flat()]
          : views.flat().filter((view) => view.name === part)
      group = { views, nodes: members }
      this.met.set(name, group)
    }
    return group
  }
}

/** The parts of some kinds that nodes of a definition hold. */
export function partsOf({ definition }: NodeSpec, kinds: readonly string[]): PartDescriptor[] {
  return definition.holding?.kinds.filter(({ definition: { kind } }) => kinds.includes(kind)) ?? []
}

class PartView implements NodeView {
  readonly id: string
  readonly index: number
  readonly kind: string
  readonly name: string
  private readonly node: NodeView
  private readonly part: PartDescriptor
  private readonly partId: string
  /** As a node that has never had one would begin with it. */
  private readonly unborn: unknown

  /** @param from a node that holds one of the group */
  constructor(node: NodeView, part: PartDescriptor, { options }: NodeSpec, partId: string, from: NodeView) {
    this.id = node.id
    this.index = node.index
    this.kind = part.definition.kind
    this.name = part.name
    this.node = node
    this.part = part
    this.partId = partId
    const given = part.of(from.state)[partId]?.given
    this.unborn = part.unborn(partId, given, options, node.id).state
  }

  get up(): boolean {
    return this.node.up && this.part.of(this.node.state)[this.partId] !== undefined
  }

  get isThere(): boolean {
    return this.node.isThere !== false
  }

  get state(): unknown {
    return this.part.of(this.node.state)[this.partId]?.state ?? this.unborn
  }
}
