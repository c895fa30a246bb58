// A composed system has replicated groups, and glue between them: a gateway, a coordinator, a mover
// of keys. The groups take nearly all steps, and so draw nearly all faults that follow a step. This
// module finds the glue in the messages of a run, and sorts its steps into kinds that can be aimed at.

import { countBy, groupBy, sortBy, sumBy } from '../../../simulator/data/collections.ts'
import { isRecord } from '../../../simulator/data/kind.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import type { NodeDefinition } from '../../../simulator/node/definition.ts'
import { mayHaveReplicas } from '../../../simulator/node/service.ts'
import { isSuite } from '../../../simulator/simulation/scenario/rough-runs.ts'
import type { SentMessage } from '../../../simulator/simulation/transport/pinned-network.ts'
import type { FaultModel } from '../../fault-model/fault-model.ts'

/** The steps in which one kind of server sends one kind of message. */
export interface StepKind {
  readonly nodeKind: string
  /** See `nameMessage`. */
  readonly messageName: string
  /** How many such messages a run had. */
  readonly count: number
}

/** The messages of one kind of glue node. */
export interface GlueTraffic {
  readonly nodeKind: string
  readonly messages: readonly SentMessage[]
  /**
   * Beside a shipped log, the bugs are in the glue however busy it is. Beside other groups, only
   * diluted glue is worth the runs that it takes from them.
   */
  readonly needsAim: boolean
}

/** Glue is diluted if the groups send at least this many times as many messages. */
const dilutionMin = 4

/** A command may be wrapped in a request, an envelope of the user's, and that of a part. */
const nestingMax = 4

const word = /^[A-Za-z][A-Za-z_.:-]+$/

/**
 * Whether the system has handlers or generators of several kinds, and the user has written one.
 * Real code has systematic runs instead, and a suite has too few guided runs to spare.
 */
export function mayHaveGlue(faultModel: FaultModel): boolean {
  const { scenario } = faultModel
  const definitions = [...findSystemNodes(faultModel).values()]
  return (
    new Set(definitions.map(({ kind }) => kind)).size > 1 &&
    definitions.some(({ isUserKind }) => isUserKind) &&
    !Object.values(scenario.nodes).some(({ definition }) => definition.isReal) &&
    !isSuite(scenario)
  )
}

/**
 * A kind of node is a group if it has replicas of a shipped log, or if most of its messages go to
 * its own kind. Any other is glue, provided that there is a group. The kind with the fewest messages
 * comes first.
 */
export function findGlue(faultModel: FaultModel, sent: readonly SentMessage[]): GlueTraffic[] {
  const system = findSystemNodes(faultModel)
  const getKind = (id: string) => faultModel.scenario.nodes[id]!.definition.kind
  const ofSystem = sent.filter(({ from, to }) => from !== to && system.has(from))
  const kinds = [...groupBy(ofSystem, ({ from }) => getKind(from))].map(([nodeKind, messages]) => {
    const isLog = mayHaveReplicas(system.get(messages[0]!.from)!)
    const internal = messages.filter(({ to }) => getKind(to) === nodeKind)
    return { nodeKind, messages, isLog, isGroup: isLog || 2 * internal.length > messages.length }
  })
  const hasLog = kinds.some(({ isLog }) => isLog)
  const groupMessages = sumBy(kinds, ({ isGroup, messages }) => (isGroup ? messages.length : 0))
  const glue = kinds.filter(({ isGroup }) => !isGroup && groupMessages > 0)
  return sortBy(glue, ({ messages }) => messages.length).map(({ nodeKind, messages }) => ({
    nodeKind,
    messages,
    needsAim: hasLog || groupMessages >= dilutionMin * messages.length,
  }))
}

/** The servers, and the user's clients that may crash, such as one that drives a transaction. */
function findSystemNodes({ scenario, templates }: FaultModel): Map<string, NodeDefinition> {
  const mayCrash = templates.listTargets('crash')
  return new Map(
    Object.entries(scenario.nodes)
      .map(([id, { definition }]) => [id, definition] as const)
      .filter(([id, { client, isUserKind }]) => !client || (isUserKind && mayCrash.includes(id))),
  )
}

/** Lists the kinds of step of one kind of glue node, in the order in which they first occur. */
export function listStepKinds({ nodeKind, messages }: GlueTraffic): StepKind[] {
  const counts = countBy(messages, ({ message }) => nameMessage(message))
  return [...counts].map(([messageName, count]) => ({ nodeKind, messageName, count }))
}

/**
 * Names a message by its type and the tags of the records in it, such as `route command install`,
 * since all commands for a log share one type. A tag is a record's `type`, or else its first word.
 * A poor name costs only aim: a run is as valid whichever messages it hits.
 */
export function nameMessage(message: AnyMessage): string {
  return listTags(message, nestingMax).join(' ')
}

function listTags(record: object, depth: number): string[] {
  const values = Object.values(record)
  const tag = [(record as { type?: unknown }).type, ...values].find(
    (value, index): value is string =>
      typeof value === 'string' && (index === 0 || word.test(value)),
  )
  const inner = depth > 1 ? values.find(isRecord) : undefined
  return [...(tag === undefined ? [] : [tag]), ...(inner ? listTags(inner, depth - 1) : [])]
}
