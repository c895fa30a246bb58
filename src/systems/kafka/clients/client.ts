import { defineNode } from '../../../node/define-node.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import type { NodeParts } from '../../../node/definition-fields.ts'
import * as is from '../../../options/checks.ts'
import { invalid } from '../../../options/messages.ts'
import type { Message } from '../messages.ts'
import { partitionsOf } from '../partitions.ts'
import {
  type Answered,
  anyBroker,
  type Client,
  type Ctx,
  call,
  callHandlers,
  type KafkaClientOptions,
  nodesOfCluster,
} from './calls.ts'

export const ofEveryClient = {
  startAt: is.time(undefined, 0),
  requestTimeout: is.time(),
  retryBackoff: is.time(),
}

interface ClientParts<State, Options, Settings> extends NodeParts<State, Message, Settings, string, never> {
  readonly settings: (options: Options) => Settings
  /** Runs once it knows the topics. */
  readonly ready: (state: State, ctx: Ctx<Settings>) => void
  readonly answered: Answered<State, Settings>
}

/** A kind of client, with all that it takes to find leaders and to try again. */
export function defineClient<
  State extends Client,
  Options,
  Settings extends KafkaClientOptions = Options & KafkaClientOptions,
>(
  kind: string,
  { settings, ready, answered, ...parts }: ClientParts<State, Options, Settings>,
): NodeFactory<State, Options> {
  const { response, leaderFound, disconnected, timeout } = callHandlers<State, Settings>(
    (state, made, answer, ctx) => {
      if (answer.type === 'topics') {
        const { partitionCounts, fetchWait, heartbeatInterval } = answer
        state.cluster = { partitionCounts, fetchWait, heartbeatInterval }
        ready(state, ctx)
      } else answered(state, made, answer, ctx)
    },
  )
  const responses = [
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
      state.brokers = nodesOfCluster(/^b\d+$/, ctx)
      // From anywhere, so that no answer from before a crash fits a call after it.
      state.correlation = ctx.random.int(0, 1_000_000_000)
      ctx.after(Math.max(0, (ctx.options.startAt ?? 0) - ctx.now), 'start')
    },
    on: {
      ...Object.fromEntries(responses.map((type) => [type, response])),
      leaderFound,
      disconnected,
      ...parts.on,
    },
    timeout: {
      start: (state, ctx) => call(state, anyBroker, 'topics', { type: 'describeTopics' }, ctx),
      call: timeout,
      ...parts.timeout,
    },
    steady: ['call', ...Object.keys(parts.timeout ?? {})],
  })
  const make = (options: Options) => ({ kind, definition, options: settings(options) })
  return Object.assign(make, { kind }) as NodeFactory<State, Options>
}

/** @throws UsageError for a topic that the cluster has not. */
export function partitionCount({ cluster }: Client, topic: string, ctx: Ctx): number {
  const count = cluster!.partitionCounts[topic]
  if (count === undefined)
    throw invalid(
      `Expected ${ctx.self} to name a topic of the cluster (${Object.keys(cluster!.partitionCounts).join(', ')}), got '${topic}'.`,
    )
  return count
}

export function partitionsOfAll(client: Client, topics: readonly string[], ctx: Ctx): string[] {
  return topics.flatMap((topic) => partitionsOf(topic, partitionCount(client, topic, ctx)))
}
