import {
  at,
  constant,
  crash,
  ms,
  type RaftServer,
  raft,
  rewind,
  scenario,
  seconds,
} from 'lightcone'
import { predict } from 'lightcone/course'

const server = (timeoutMs: number) =>
  raft({ electionTimeout: [ms(timeoutMs), ms(timeoutMs)], preVote: false, checkQuorum: false })

export default predict({
  world: scenario({
    title: 'Three servers with different election timeouts',
    nodes: { n1: server(150), n2: server(200), n3: server(300) },
    network: { latency: constant(ms(5)) },
    faults: [at(ms(500), crash('n1', { lasts: ms(500) }))],
    until: seconds(2),
  }),
  truth(run) {
    const leaderAt = (time: number) => {
      const states = Object.entries(rewind(run.trace!, time) as Record<string, RaftServer>)
      return states
        .filter(([, { role }]) => role.type === 'leader')
        .sort(([, a], [, b]) => b.currentTerm - a.currentTerm)[0]!
    }
    const [[first], [second, { currentTerm }], [last]] = [ms(490), ms(990), seconds(2)].map(
      leaderAt,
    ) as [[string, RaftServer], [string, RaftServer], [string, RaftServer]]
    return { first, second, term: currentTerm, last }
  },
})
