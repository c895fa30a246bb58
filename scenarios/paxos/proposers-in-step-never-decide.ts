import { constant, ms, scenario, seconds } from 'lightcone'
import {
  everyPaxosNodeDecides,
  oneValueChosenByPaxos,
  paxos,
  paxosAgreement,
} from 'lightcone/paxos'

export default scenario({
  title:
    'Two proposers in lockstep never decide: without random backoff, Paxos is safe but can livelock (§2.4)',
  nodes: {
    n1: paxos({ proposers: ['n1', 'n2'], backOff: [ms(30), ms(30)] }),
    n2: paxos({ proposers: ['n1', 'n2'], backOff: [ms(30), ms(30)] }),
    n3: paxos({ proposers: ['n1', 'n2'] }),
  },
  // With a 24 ms round trip, each proposer prepares again between the other's two phases.
  network: {
    latency: constant(ms(12)),
    links: { 'n2>n1': { latency: constant(ms(20)) }, 'n2>n3': { latency: constant(ms(20)) } },
  },
  until: seconds(5),
  holds: [paxosAgreement, oneValueChosenByPaxos(3)],
  violates: [everyPaxosNodeDecides()],
})
