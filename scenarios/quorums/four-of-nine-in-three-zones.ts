import {
  at,
  cluster,
  crash,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { hierarchical } from 'lightcone/quorums'
import { leadersHaveVotes, majoritiesCommit, raft, raftSafety } from 'lightcone/raft'

const zones = [
  ['a1', 'a2', 'a3'],
  ['b1', 'b2', 'b3'],
  ['c1', 'c2', 'c3'],
] as const
const quorums = hierarchical(zones)

export default scenario({
  title: 'One zone fails, then one server in each other zone: four of nine are still a quorum',
  nodes: {
    ...cluster(3, raft({ quorums }), 'a'),
    ...cluster(3, raft({ quorums }), 'b'),
    ...cluster(3, raft({ quorums }), 'c'),
    ...cluster(2, logClient({ servers: zones.flat(), thinkTime: [0, ms(100)] }), 'client'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    ...zones[0].map((server) => at(ms(500), crash(server))),
    at(ms(1_500), crash('b1')),
    at(ms(1_500), crash('c1')),
  ],
  until: seconds(5),
  holds: [
    ...raftSafety,
    leadersHaveVotes,
    majoritiesCommit,
    linearizable(keyValueModel()),
    everyOperationReturns(),
  ],
})
