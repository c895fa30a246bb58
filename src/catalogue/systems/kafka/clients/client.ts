import { fromKeys } from '../../../../simulator/data/collections.ts'
import { defineNode } from '../../../../simulator/node/define-node.ts'
import type { HandlerTypes, NodeFactory } from '../../../../simulator/node/definition.ts'
import type { NodeParts } from '../../../../simulator/node/definition-fields.ts'
import { shareAmongParts } from '../../../../simulator/node/parts/shared-messages.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { invalid } from '../../../../simulator/options/messages.ts'
import type { Message, Messages } from '../messages.ts'
import { listPartitions } from '../partitions.ts'
import {
  anyBroker,
  type Client,
  type Ctx,
  createCallHandlers,
  findClusterNodes,
  type KafkaClientOptions,
  type ResponseHandler,
  sendRequest,
} from './calls.ts'

export const commonClientShape = {
  startAt: is.time({ min: 0 }),
  requestTimeout: is.time(),
  retryBackoff: is.time(),
}

interface ClientDefinition<State, Options, Settings>
  extends NodeParts<State, Message, Settings, string, never> {
  /** Validates the options and fills in defaults. */
  readonly settings: (options: Options) => Settings
  /** Runs once the client has the topic metadata. */
  readonly ready: (state: State, ctx: Ctx<Settings>) => void
  /** Handles the final response to a request, after any retries. */
  readonly answered: ResponseHandler<State, Settings>
}

/** Defines a client node type with leader discovery and retries built in. */
export function defineClient<
  State extends Client,
  Options,
  Settings extends KafkaClientOptions = Options & KafkaClientOptions,
  Operation = unknown,
>(
  kind: string,
  { settings, ready, answered, ...parts }: ClientDefinition<State, Options, Settings>,
): NodeFactory<State, Options, HandlerTypes, Operation> {
  const { response, leaderFound, disconnected, timeout } = createCallHandlers<State, Settings>(
    (state, pending, reply, ctx) => {
      if (reply.type === 'topics') {
        const { partitionCounts, fetchWait, heartbeatInterval } = reply
        state.cluster = { partitionCounts, fetchWait, heartbeatInterval }
        ready(state, ctx)
      } else answered(state, pending, reply, ctx)
    },
  )
  // A node may embed several clients as parts (nested protocols). Responses go to all of them, and
  // each ignores the correlation ids of the others.
  shareAmongParts(
    response,
    (message) => (message as Partial<Messages['done']>).header?.slot !== undefined,
  )
  shareAmongParts(leaderFound, () => true)
  const responseTypes = [
    'done',
    'refused',
    'topics',
    'producerId',
    'produced',
    'fetched',
    'truncated',
    'offsetRange',
    'txnEnded',
    'offsets',
    'joined',
    'assigned',
  ]
  const { definition } = defineNode<State, Message, Settings, string>(kind, {
    client: true,
    ...parts,
    boot(state, ctx) {
      state.brokers = findClusterNodes(/^b\d+$/, ctx)
      // Start at a random id, so that a response from before a crash cannot match a new call.
      state.correlation = ctx.random.int(0, 1_000_000_000)
      const { startAt = ctx.now } = ctx.options
      ctx.after(Math.max(0, startAt - ctx.now), 'start')
    },
    on: {
      ...fromKeys(responseTypes, () => response),
      leaderFound,
      disconnected,
      ...parts.on,
    },
    timeout: {
      // `'topics'` names the call, so that its response can be matched to it.
      start: (state, ctx) =>
        sendRequest(state, anyBroker, 'topics', { type: 'describeTopics' }, ctx),
      call: timeout,
      ...parts.timeout,
    },
    // These timers run on the monotonic clock.
    steady: ['start', 'call', ...Object.keys(parts.timeout ?? {})],
  })
  const createSpec = (options: Options) => ({ kind, definition, options: settings(options) })
  const factory = Object.assign(createSpec, { kind, definition })
  return factory as NodeFactory<State, Options, HandlerTypes, Operation>
}

/** @throws UsageError if the cluster has no such topic. */
export function getPartitionCount({ cluster }: Client, topic: string, ctx: Ctx): number {
  const count = cluster!.partitionCounts[topic]
  if (count === undefined)
    throw invalid(
      `Expected ${ctx.self} to name a topic of the cluster (${Object.keys(cluster!.partitionCounts).join(', ')}), got '${topic}'.`,
    )
  return count
}

export function listTopicPartitions(client: Client, topics: readonly string[], ctx: Ctx): string[] {
  return topics.flatMap((topic) => listPartitions(topic, getPartitionCount(client, topic, ctx)))
}
