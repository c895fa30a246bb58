import { equal } from '../../simulator/data/equal.ts'
import { formatValue } from '../../simulator/data/format.ts'
import { drawLogUniform } from '../../simulator/faults/generator.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { cluster, defineNode, defineProgram } from '../../simulator/node/define-node.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import type { CheckResult, Property } from '../../simulator/properties/property.ts'
import { traceProperty } from '../../simulator/properties/trace-property.ts'
import type { Nodes, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { ConsensusRequest, ConsensusResponse } from '../problems/consensus.ts'
import { clientsMakeProgress } from './client-progress.ts'
import { createConsensusContests } from './consensus-contests.ts'
import {
  defineSuite,
  getProtocolKind,
  type VerifiableSuiteOptions,
  verifiableSuiteShape,
} from './suite.ts'

const checkOptions = is.options<VerifiableSuiteOptions>(verifiableSuiteShape)

/**
 * The conformance suite for agreement on one value, as in Paxos. Clients repeat
 * `{ type: 'propose', value }` to one server after another until one replies
 * `{ type: 'decided', value }`. A server outputs the same record when it learns the decision.
 * @param server Creates a server.
 * @throws UsageError for invalid arguments.
 * @example
 * export default consensusSuite(() => paxos({ values: [] }))
 */
export function consensusSuite(
  server: () => NodeSpec,
  options: VerifiableSuiteOptions = {},
): Scenario {
  checkOptions(options, 'consensusSuite()')
  const kind = getProtocolKind(server, server, 'the server of consensusSuite()')
  return defineSuite(
    {
      title: `${kind} implements consensus`,
      seeds: 4_000,
      servers: [3, 3, 3, 4, 5],
      // Faults are injected for this many protocol timeouts.
      faultTimeouts: 10,
      survivesMinority: true,
      build(variant) {
        const { servers, timeout, isRough } = variant
        return {
          nodes: createNodes(server, { servers, timeout, isRough }),
          holds: [
            agreement(),
            validity(),
            responsesMatchOutputs(),
            clientsMakeProgress(proposer, variant),
          ],
        }
      },
      contested: createConsensusContests(({ servers, timeout }) => ({
        nodes: createNodes(server, { servers, timeout, isRough: true, isContested: true }),
        holds: [agreement(), validity(), responsesMatchOutputs({ isPrefix: true })],
      })),
      // A small variant for the model checker.
      buildBounded: (servers) => ({
        nodes: {
          ...cluster(servers.length, server()),
          c1: boundedProposer({ server: servers[0]! }),
          c2: boundedProposer({ server: servers.at(-1)! }),
        },
        holds: [agreement(), validity(), responsesMatchOutputs()],
        ...(servers.length < 3 && { caveat: singleQuorumCaveat }),
      }),
    },
    options,
  )
}

/** Creates the servers, and a client for each. */
function createNodes(server: () => NodeSpec, options: Omit<ProposerOptions, 'first'>): Nodes {
  const { servers } = options
  const clients = servers.map((_, first) => [`c${first + 1}`, proposer({ ...options, first })])
  return { ...cluster(servers.length, server()), ...Object.fromEntries(clients) }
}

const singleQuorumCaveat =
  'With fewer than three servers, every majority is the whole cluster. So this cannot show a bug that needs two different majorities, such as a promise that is forgotten in a crash. Give the suite servers: [3], or use run.'

interface ProposerOptions {
  readonly servers: readonly NodeId[]
  /** The index of the server to ask first. */
  readonly first: number
  readonly timeout: Micros
  /** Whether it proposes at once and often, so that it competes with the other clients. */
  readonly isRough: boolean
  /** Whether some of its proposals are impatient. */
  readonly isContested?: true
}

/** A planned proposal, with the think time before it in µs. */
interface Proposal {
  readonly after: Micros
  readonly input: string
  /** Whether it goes to the first server, to which other clients then send different values. */
  readonly prefersFirstServer: boolean
  /** Whether it is repeated often, so that a server soon has a new value after a restart. */
  readonly isImpatient?: boolean
}

const impatientAttemptsPerTimeout = 6

function drawThinkTimes({ timeout, isRough }: ProposerOptions, random: Random): Micros[] {
  return isRough
    ? [timeout >> 3, timeout, 2 * timeout, 4 * timeout].map((max) => random.int(1, max))
    : [drawLogUniform(random, 1, 2 * timeout), random.int(1, 8 * timeout)]
}

/** Proposes values that no server could guess. Later proposals test that a decision lasts. */
const proposer = defineProgram<
  { over: number; planned: number },
  ConsensusRequest | ConsensusResponse,
  ProposerOptions
>('consensus-client', {
  client: true,
  initial: () => ({ over: 0, planned: 0 }),
  operations: (options, random, { self }) =>
    drawThinkTimes(options, random).map(
      (after): Proposal => ({
        after,
        input: `${self}-${random.int(1_000, 9_999)}`,
        prefersFirstServer: random.int(0, 1) === 0,
        ...(options.isContested && { isImpatient: random.chance(1, 2) }),
      }),
    ),
  *run(state, ctx) {
    const { servers, first, timeout } = ctx.options
    state.planned = ctx.operations.length
    for (const {
      after,
      input: value,
      prefersFirstServer,
      isImpatient,
    } of ctx.operations as readonly Proposal[]) {
      yield* ctx.sleep(after)
      const operation = ctx.invoke({ f: 'propose', value })
      let attempt = prefersFirstServer ? 0 : first
      const patience = isImpatient ? Math.ceil(timeout / impatientAttemptsPerTimeout) : timeout
      let decided: ConsensusResponse | null = null
      while (decided === null) {
        ctx.send(servers[attempt++ % servers.length]!, { type: 'propose', value })
        const retryAt = ctx.now + patience
        while (decided === null && ctx.now < retryAt) {
          const received = yield* ctx.receive(retryAt - ctx.now)
          if (received?.message.type === 'decided') decided = received.message
        }
      }
      ctx.complete(operation, decided.value)
      state.over++
    }
  },
})

/** The client for model checking: proposes one value, once. */
const boundedProposer = defineNode<
  { pending: number | null },
  ConsensusRequest | ConsensusResponse,
  { readonly server: NodeId }
>('consensus-bounded-client', {
  client: true,
  initial: () => ({ pending: null }),
  boot(state, ctx) {
    const value = `value of ${ctx.self}`
    state.pending = ctx.invoke({ f: 'propose', value })
    ctx.send(ctx.options.server, { type: 'propose', value })
  },
  on: {
    decided(state, { value }, ctx) {
      if (state.pending !== null) ctx.complete(state.pending, value)
      state.pending = null
    },
  },
})

/** All `decided` outputs name the same value, also across restarts. */
function agreement(): Property {
  return traceProperty('agreement', {
    memory: () => ({ first: null as { readonly value: unknown; readonly by: NodeId } | null }),
    onOutput(memory, { node, value: { type, value } }) {
      if (type !== 'decided') return null
      const first = (memory.first ??= { value, by: node })
      return (
        equal(first.value, value) ||
        `${node} decided ${formatValue(value)}, where ${first.by} had decided ${formatValue(first.value)}`
      )
    },
  })
}

/** The decided value is one that a client has proposed. */
function validity(): Property {
  return traceProperty('validity', {
    memory: () => new Map<unknown, NodeId>(),
    onOutput(decisions, { node, value: { type, value } }) {
      if (type === 'decided' && !decisions.has(value)) decisions.set(value, node)
      return null
    },
    atEnd(decisions, { history }) {
      const proposed = history.map(({ input }) => (input as { readonly value: string }).value)
      for (const [value, node] of decisions)
        if (!proposed.includes(value as string))
          return `${node} decided ${formatValue(value)}, which no client proposed`
      return decisions.size > 0 ? true : null
    },
  })
}

/**
 * A server's outputs are self-reported, so check that clients received only values among them. In a
 * prefix of an execution, the first output may still follow the responses, which must then agree.
 */
function responsesMatchOutputs({ isPrefix = false } = {}): Property {
  return traceProperty('responses match the decision', {
    memory: () => new Set<unknown>(),
    onOutput(decided, { value: { type, value } }) {
      if (type === 'decided') decided.add(value)
      return null
    },
    atEnd(decided, { history }): CheckResult | null {
      const completed = history.filter(({ outcome }) => outcome === 'ok')
      const [first] = completed
      if (isPrefix && decided.size === 0 && first !== undefined) {
        const other = completed.find(({ output }) => output !== first.output)
        return (
          other === undefined ||
          `${other.process} was told ${formatValue(other.output)}, and ${first.process} ${formatValue(first.output)}`
        )
      }
      for (const { process, output } of completed)
        if (!decided.has(output))
          return `${process} was told ${formatValue(output)}, which no server output as decided`
      return completed.length > 0 ? true : null
    },
  })
}
