import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../simulator/node/context.ts'
import type { HandlerTypes, NodeFactory } from '../../simulator/node/definition.ts'
import type { NodeParts } from '../../simulator/node/definition-fields.ts'
import { withParsedOptions } from '../../simulator/node/parsed-options.ts'
import type { WithReplacedRules } from '../../simulator/node/variants/named-rules.ts'
import * as is from '../../simulator/options/checks.ts'
import { listSameKindNodes } from '../problems/node-lists.ts'
import {
  isQuorum,
  listQuorumServers,
  type QuorumPhase,
  type Quorums,
} from '../problems/quorums/quorums.ts'
import { validateQuorums } from '../problems/quorums/validation.ts'
import { selectRules } from './bugs.ts'
import type { PaxosMessage, Value } from './messages.ts'
import type { Rules } from './rules.ts'

/** The options of single-decree Paxos. Each role defaults to all nodes of the node's own kind. */
export interface PaxosOptions {
  readonly proposers?: readonly NodeId[]
  readonly acceptors?: readonly NodeId[]
  readonly learners?: readonly NodeId[]
  /** The quorums, which also name the acceptors. @defaultValue majorities of the acceptors */
  readonly quorums?: Quorums
  /**
   * The values that a proposer may propose; it picks one at each start. With none, a `paxos` node
   * waits for a client's `propose` request.
   * @defaultValue its own name
   */
  readonly values?: readonly Value[]
  /**
   * The range of the random backoff before each ballot, in µs. Proposers with equal backoffs can
   * livelock (Lamport 2001, §2.4).
   * @defaultValue 50 to 250 ms
   */
  readonly backOff?: readonly [min: Micros, max: Micros]
  /** How often an undecided learner asks the acceptors, µs. @defaultValue 200 ms */
  readonly inquireEvery?: Micros
  /** A planted bug, by its name in `paxosBugs`. */
  readonly bug?: string
}

/** `propose` starts a ballot, and `inquire` makes a learner poll the acceptors. */
export type Timeout = 'propose' | 'inquire'

export type Ctx = Context<PaxosMessage, PaxosOptions, Timeout>

/** The handlers of some message types, to be spread into the node's `on`. */
export type Handlers<State> = NodeParts<State, PaxosMessage, PaxosOptions, Timeout, never>['on']

interface PaxosSettings {
  readonly proposers: readonly string[]
  readonly acceptors: readonly string[]
  readonly quorums: Quorums | undefined
  readonly learners: readonly string[]
  readonly values: readonly Value[]
  readonly backOff: readonly [min: number, max: number]
  readonly inquireEvery: number
  readonly rules: Rules
}

/** Returns a node's options with the defaults filled in. */
export function resolvePaxosOptions(ctx: Ctx): PaxosSettings {
  const options: WithReplacedRules<PaxosOptions, Rules> = ctx.options
  const rules = selectRules(options.bug)
  const sameKindNodes = listSameKindNodes(ctx)
  return {
    proposers: options.proposers ?? sameKindNodes,
    acceptors:
      options.acceptors ?? (options.quorums ? listQuorumServers(options.quorums) : sameKindNodes),
    quorums: options.quorums,
    learners: options.learners ?? sameKindNodes,
    values: options.values ?? [ctx.self],
    backOff: options.backOff ?? ([ms(50), ms(250)] as const),
    inquireEvery: options.inquireEvery ?? ms(200),
    rules: options.rules ? { ...rules, ...options.rules } : rules,
  }
}

/** Returns whether `members` form a quorum of promises (phase 1) or of acceptances (phase 2). */
export function isPhaseQuorum(
  { quorums, acceptors, rules }: ReturnType<typeof resolvePaxosOptions>,
  phase: QuorumPhase,
  members: readonly NodeId[],
): boolean {
  return quorums === undefined
    ? rules.isMajority(members.length, acceptors.length)
    : isQuorum(quorums, phase, members)
}

const optionChecks: is.Shape<PaxosOptions> = {
  proposers: is.names([]),
  acceptors: is.names(),
  learners: is.names([]),
  quorums: (value, option) => validateQuorums(value as Quorums, { option }),
  // `null` stands for "nothing decided", so it cannot be proposed.
  values: is.list(is.satisfying('plain data other than null', () => true)),
  backOff: is.range({ example: '[ms(50), ms(250)]', min: 0 }),
  inquireEvery: is.time(),
  bug: (value) => selectRules(value as string),
}

type Role = 'proposers' | 'acceptors' | 'learners'

/**
 * Makes a node factory validate its options. A standalone role must name the `required` roles that
 * it talks to; `quorums` also names the acceptors.
 */
export function withCheckedOptions<State, Types extends HandlerTypes>(
  node: NodeFactory<State, PaxosOptions, Types>,
  ...required: Role[]
): NodeFactory<State, PaxosOptions, Types> {
  const { kind } = node
  return withParsedOptions(node, (options: PaxosOptions) => {
    const { quorums, acceptors } = is.options(optionChecks)(options, `${kind}()`)
    for (const role of required)
      if (role !== 'acceptors' || quorums === undefined)
        is.names()(options[role], `${kind}({ ${role} })`)
    if (quorums !== undefined && acceptors !== undefined) {
      const servers = listQuorumServers(quorums)
      is.ensure(
        servers.every((server) => acceptors.includes(server)),
        `Expected ${kind}({ quorums }) to name the acceptors ${acceptors.join(', ')}, got ${servers.join(', ')}; leave acceptors out, as quorums name them.`,
      )
    }
    return options
  })
}
