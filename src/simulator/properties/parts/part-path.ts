import type { AnyMessage } from '../../node/context.ts'
import type { NodeDefinition, PartDescriptor, PartInstance } from '../../node/definition.ts'
import type { PartMessage } from '../../node/parts/part-context.ts'
import type { NodeView } from '../property.ts'

const singletonIds: readonly string[] = ['']

/**
 * The location of a nested protocol in a kind of node: the parts that lead to it, outermost first.
 * An instance's id joins the ids of the named instances on the way with slashes, and so is `''` if
 * each part is a singleton.
 */
export class PartPath {
  /** The names of the parts, such as `lock/session`. */
  readonly name: string
  readonly definition: NodeDefinition
  /** The kind of the node or part that directly contains the protocol. */
  readonly hostKind: string
  /** Whether each node has exactly one instance. */
  readonly isSingle: boolean
  private readonly steps: readonly PartDescriptor[]

  constructor(steps: readonly PartDescriptor[], hostKind: string) {
    this.name = steps.map(({ name }) => name).join('/')
    this.definition = steps.at(-1)!.definition
    this.hostKind = hostKind
    this.isSingle = steps.every(({ isSingle }) => isSingle)
    this.steps = steps
  }

  /** Lists the ids of the instances in a node's state. */
  listIds(state: unknown, depth = 0): readonly string[] {
    if (this.isSingle) return singletonIds
    const instances = this.steps[depth]!.of(state)
    const ids = Object.keys(instances)
    if (depth === this.steps.length - 1) return ids
    return ids.flatMap((id) =>
      this.listIds(instances[id]!.state, depth + 1).map((inner) => joinIds(id, inner)),
    )
  }

  /** Splits an instance's id into one id for each part on the path. */
  splitId(id: string): string[] {
    const names = id.split('/')
    return this.steps.map(({ isSingle }) => (isSingle ? '' : (names.shift() ?? '')))
  }

  /** Returns the instance with these ids, following the first `depth` parts. */
  find(
    state: unknown,
    ids: readonly string[],
    depth = this.steps.length,
  ): PartInstance | undefined {
    let instance = this.steps[0]!.of(state)[ids[0]!]
    for (let i = 1; i < depth && instance !== undefined; i++)
      instance = this.steps[i]!.of(instance.state)[ids[i]!]
    return instance
  }

  /** Computes an instance's options from its node's, and from its creation arguments at `owner`. */
  resolveOptions(nodeOptions: unknown, ids: readonly string[], owner: NodeView): unknown {
    return this.steps.reduce((options, step, i) => {
      const given = step.isSingle ? undefined : this.find(owner.state, ids, i + 1)?.given
      return step.resolveOptions(ids[i]!, given, options)
    }, nodeOptions)
  }

  /**
   * Matches the origin of an effect (see `Output.part`), such as `ranges/a-m/log`. Returns the
   * instance's id and the origin within that instance, or `null` if the origin is elsewhere.
   */
  match(origin: string): { readonly id: string; readonly innerOrigin: string } | null {
    const segments = origin.split('/')
    let id = ''
    for (const { name, isSingle } of this.steps) {
      if (segments.shift() !== name) return null
      if (!isSingle) id = joinIds(id, segments.shift()!)
    }
    return { id, innerOrigin: segments.join('/') }
  }

  /**
   * Returns the instance that a message is addressed to, in the form of an origin; `null` if its
   * envelopes are not those of this path.
   */
  findAddressee(sent: AnyMessage): string | null {
    const segments: string[] = []
    let envelope = sent as Partial<PartMessage>
    for (const { name, isSingle } of this.steps) {
      if (envelope.type !== `${name}.${envelope.message?.type}`) return null
      segments.push(name, ...(isSingle ? [] : [envelope.part ?? '']))
      envelope = envelope.message!
    }
    return segments.join('/')
  }

  /** Returns an instance's message without the envelopes that the parts on the path have added. */
  unwrap<Message extends AnyMessage>(sent: Message): Message {
    return this.steps.reduce((message, { name }) => {
      const inner = (message as Partial<PartMessage>).message
      return message.type === `${name}.${inner?.type}` ? (inner as Message) : message
    }, sent)
  }
}

const joinIds = (outer: string, inner: string): string =>
  outer === '' || inner === '' ? outer + inner : `${outer}/${inner}`

/** Lists the protocols nested in a kind of node at any depth, each after those that it contains. */
export function listPartPaths(
  { kind, holding }: NodeDefinition,
  outerSteps: readonly PartDescriptor[] = [],
): PartPath[] {
  return (holding?.kinds ?? []).flatMap((part) => {
    const steps = [...outerSteps, part]
    return [...listPartPaths(part.definition, steps), new PartPath(steps, kind)]
  })
}
