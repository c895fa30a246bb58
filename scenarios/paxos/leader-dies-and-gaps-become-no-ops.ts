import {
  cluster,
  everyOperationReturns,
  isolate,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type MultiPaxosNode,
  multiPaxos,
  multiPaxosInvariants,
  multiPaxosLeader,
} from 'lightcone/paxos'

const servers = ['n1', 'n2', 'n3'] as const

/**
 * Whether a pending proposal of this leader has reached another replica while the previous slot's
 * has reached none.
 */
function leavesGap({ role }: MultiPaxosNode, others: readonly MultiPaxosNode[]): boolean {
  const hasReached = (slot: number) => others.some(({ accepted }) => accepted[slot] !== undefined)
  return (
    role.type === 'leader' &&
    Object.keys(role.pending).some(
      (slot) => !hasReached(Number(slot)) && hasReached(Number(slot) + 1),
    )
  )
}

export default scenario({
  title:
    'The leader is cut off with proposals in flight: its successor adopts the accepted values and fills gaps with no-ops (§3)',
  nodes: {
    ...cluster(3, multiPaxos()),
    ...cluster(
      4,
      logClient({ servers, operations: 15, thinkTime: [0, ms(10)], timeout: ms(100) }),
      'c',
    ),
  },
  // Message loss makes consecutive proposals reach different replicas.
  network: { latency: uniform(ms(1), ms(30)), loss: percent(30) },
  faults: [
    {
      when: ({ n1, n2, n3 }) => leavesGap(n1, [n2, n3]),
      fault: isolate('n1', { lasts: seconds(1) }),
    },
    {
      when: ({ n1, n2, n3 }) => leavesGap(n2, [n1, n3]),
      fault: isolate('n2', { lasts: seconds(1) }),
    },
  ],
  healAt: seconds(6),
  until: seconds(16),
  holds: [
    ...multiPaxosInvariants(3),
    linearizable(keyValueModel()),
    multiPaxosLeader(),
    everyOperationReturns(),
  ],
  reaches: [sometimes('a gap is filled with a no-op'), sometimes('a leader is replaced')],
})
