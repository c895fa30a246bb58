/** Random runs of whole Raft clusters, checked by their messages and their clients' history. */
import {
  chaos,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  type NodeId,
  type Property,
  percent,
  Random,
  type Scenario,
  scenario,
  seconds,
  traceProperty,
  uniform,
} from 'lightcone'
import { fillIn, type Test } from 'lightcone/course'
import { drawNames, varyBySeed } from '../scripted-test.ts'
import type { RaftAnswer } from './peers.ts'

/** Whoever sends AppendEntries acts as the leader, and needs the votes to do so (§5.2). */
export function leaderHasMajority(size: number): Property {
  return traceProperty('a term has one leader, elected by a majority', {
    memory: () => ({
      leaders: new Map<unknown, NodeId>(),
      /** The nodes that voted for each candidate, by its name and term. */
      voters: new Map<string, Set<NodeId>>(),
    }),
    onSend({ leaders, voters }, { from, to, message: { type, term, voteGranted } }) {
      if (type === 'requestVoteResult' && voteGranted)
        voters.set(`${to} ${term}`, new Set(voters.get(`${to} ${term}`)).add(from))
      if (type !== 'appendEntries') return null
      const leader = leaders.get(term) ?? from
      leaders.set(term, leader)
      if (leader !== from) return `both ${leader} and ${from} lead term ${term}`
      const votes = 1 + (voters.get(`${from} ${term}`)?.size ?? 0)
      return votes * 2 > size || `${from} leads term ${term} with ${votes} of ${size} votes`
    },
  })
}

/** Three to five servers with two clients, under crashes, partitions and reordering. */
export function createCluster({ raft }: RaftAnswer): Scenario {
  return varyBySeed((label) => {
    const random = new Random(label)
    const servers = drawNames(random, random.int(3, 5))
    const client = logClient({ servers, operations: 6, thinkTime: [0, ms(400)], reads: 'command' })
    return scenario({
      title: 'Whatever fails, clients see one store',
      nodes: { ...Object.fromEntries(servers.map((id) => [id, raft()])), c1: client, c2: client },
      network: { latency: uniform(ms(1), ms(20)), duplication: percent(5) },
      faults: [chaos()],
      healAt: seconds(2),
      until: seconds(10),
      holds: [
        leaderHasMajority(servers.length),
        linearizable(keyValueModel()),
        everyOperationReturns(),
      ],
    })
  })
}

/**
 * An exercise about one role of a server. After the directed `tests`, `createRandomRun` tests that
 * role with random input. An answer that serves clients is a whole server, as some students' saved
 * answers are, and is also run as a cluster.
 */
export function createRoleExercise(
  tests: readonly Test<RaftAnswer>[],
  createRandomRun: (answer: RaftAnswer) => Scenario,
  harms: readonly Test<RaftAnswer>[],
) {
  return fillIn<RaftAnswer>({
    tests,
    harms,
    seeds: 12,
    world: (answer) =>
      answer.raft().definition.on.has('command') ? createCluster(answer) : createRandomRun(answer),
  })
}
