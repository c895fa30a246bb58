import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { isQuorum, type QuorumPhase, type Quorums, serversOfQuorums } from '../../problems/quorums/quorums.ts'
import { validateQuorums } from '../../problems/quorums/validation.ts'
import { selectRules } from './bugs.ts'
import type { PaxosMessage, Value } from './messages.ts'

/** The options of single-decree Paxos. Each role defaults to all nodes of the node's own kind. */
export interface PaxosOptions {
  readonly proposers?: readonly NodeId[]
  readonly acceptors?: readonly NodeId[]
  readonly learners?: readonly NodeId[]
  /** The quorums, which also name the acceptors. @defaultValue majorities of the acceptors */
  readonly quorums?: Quorums
  /** The values that a proposer may propose; it picks one at each start. @defaultValue its own name */
  readonly values?: readonly Value[]
  /**
   * The range from which each wait before a ballot is drawn, µs. Proposers with equal waits can
   * keep each other from ever succeeding (Lamport 2001, §2.4).
   * @defaultValue 50 to 250 ms
   */
  readonly backOff?: readonly [min: Micros, max: Micros]
  /** How often an undecided learner asks the acceptors, µs. @defaultValue 200 ms */
  readonly inquireEvery?: Micros
  /** A planted bug, by its name in `paxosBugs`. */
  readonly bug?: string
}

export type Timeout = 'propose' | 'inquire'

export type Ctx = Context<PaxosMessage, PaxosOptions, Timeout>

/** The settings of a node, with nothing left open. */
export function resolvePaxosOptions(ctx: Ctx) {
  const { options, nodes, peers, self } = ctx
  const own = nodes.filter((node) => node === self || peers.includes(node))
  return {
    proposers: options.proposers ?? own,
    acceptors: options.acceptors ?? (options.quorums ? serversOfQuorums(options.quorums) : own),
    quorums: options.quorums,
    learners: options.learners ?? own,
    values: options.values ?? [self],
    backOff: options.backOff ?? ([ms(50), ms(250)] as const),
    inquireEvery: options.inquireEvery ?? ms(200),
    rules: selectRules(options.bug),
  }
}

/** Whether these acceptors may decide for all: whose value is proposed (phase 1), or what is chosen (phase 2). */
export function mayDecide(
  { quorums, acceptors, rules }: ReturnType<typeof resolvePaxosOptions>,
  phase: QuorumPhase,
  members: readonly NodeId[],
): boolean {
  return quorums === undefined
    ? rules.isMajority(members.length, acceptors.length)
    : isQuorum(quorums, phase, members)
}

const shape: is.Shape<PaxosOptions> = {
  proposers: is.names([]),
  acceptors: is.names(),
  learners: is.names([]),
  quorums: (given, option) => validateQuorums(given as Quorums, { option }),
  // `null` stands for "nothing decided", so it cannot be proposed.
  values: is.list(
    is.satisfying('plain data other than null', () => true),
    { min: 1 },
  ),
  backOff: is.range('[ms(50), ms(250)]', 0),
  inquireEvery: is.time(),
  bug: (given) => selectRules(given as string),
}

type Role = 'proposers' | 'acceptors' | 'learners'

/**
 * Makes a node factory validate its options. A role that stands alone must name the `required`
 * roles that it talks to; quorums name the acceptors too.
 */
export function withCheckedOptions<State>(
  node: NodeFactory<State, PaxosOptions>,
  ...required: Role[]
): NodeFactory<State, PaxosOptions> {
  const { kind } = node
  return configured(node, (options: PaxosOptions) => {
    const { quorums, acceptors } = is.options(shape)(options, `${kind}()`)
    for (const role of required)
      if (role !== 'acceptors' || quorums === undefined) is.names()(options[role], `${kind}({ ${role} })`)
    if (quorums !== undefined && acceptors !== undefined) {
      const servers = serversOfQuorums(quorums)
      is.ensure(
        servers.every((server) => acceptors.includes(server)),
        `Expected ${kind}({ quorums }) to name the acceptors ${acceptors.join(', ')}, got ${servers.join(', ')}; leave acceptors out, as quorums name them.`,
      )
    }
    return options
  })
}
