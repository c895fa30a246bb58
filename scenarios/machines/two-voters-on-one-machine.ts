import {
  at,
  cluster,
  crash,
  everyOperationReturns,
  logClient,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { raft, raftSafety } from 'lightcone/raft'

export default scenario({
  title: 'Two of three servers share a machine, so its failure takes down the majority',
  nodes: { ...cluster(3, raft()), client: logClient({ servers: ['n1', 'n2', 'n3'] }) },
  machines: { m1: { nodes: ['n1', 'n2'] }, m2: { nodes: ['n3'] } },
  faults: [at(seconds(1), crash({ machine: 'm1' }))],
  until: seconds(5),
  holds: raftSafety,
  violates: [everyOperationReturns()],
  reaches: [sometimes('an election is won')],
})
