import {
  chaos,
  cluster,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
} from 'lightcone'
import { hierarchical } from 'lightcone/quorums'
import { leadersHaveVotes, majoritiesCommit, raft, raftSafety } from 'lightcone/raft'

const zones = [
  ['n1', 'n2', 'n3'],
  ['n4', 'n5', 'n6'],
  ['n7', 'n8', 'n9'],
] as const

export default scenario({
  title:
    'Hierarchical quorums as small as four of nine always intersect, and stay safe under chaos',
  nodes: {
    ...cluster(9, raft({ quorums: hierarchical(zones) })),
    ...cluster(
      2,
      logClient({ servers: zones.flat(), operations: 10, thinkTime: [0, ms(200)] }),
      'c',
    ),
  },
  faults: [chaos({ every: ms(150) })],
  healAt: seconds(2),
  until: seconds(6),
  holds: [
    ...raftSafety,
    leadersHaveVotes,
    majoritiesCommit,
    linearizable(keyValueModel()),
    everyOperationReturns(),
  ],
})
