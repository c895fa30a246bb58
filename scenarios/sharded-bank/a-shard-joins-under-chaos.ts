import {
  always,
  chaos,
  cluster,
  committedState,
  eventually,
  lateMessages,
  linearizable,
  scenario,
  seconds,
  sometimes,
  UsageError,
} from 'lightcone'
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'
import { raft, raftInvariants } from 'lightcone/raft'
import { bankModel } from 'lightcone/ranges'
import { coordinator } from 'lightcone/two-phase-commit'
import { customer, gateway, host, mover } from './bank-nodes.ts'
import { type Bug, bugs } from './planted-bugs.ts'
import { shardMachine } from './shard-machine.ts'
import { firstShards, listHosts, mapMachine, newShard, openingBalances } from './shard-map.ts'

const shardIds = [...firstShards, newShard]
const shards = committedState(raft, shardMachine())
const sum = (balances: object) => Object.values(balances).reduce((a, b) => a + b, 0)

const properties = [
  ...raftInvariants,
  ...multiPaxosInvariants(3),
  linearizable(bankModel(openingBalances)),
  always('no overdraft', shards, (all) =>
    all.every(({ balances }) => Object.values(balances).every((balance) => balance >= 0)),
  ),
  always('an account has one owner', shards, (all) => {
    const owned = all.flatMap(({ balances }) => Object.keys(balances))
    return new Set(owned).size === owned.length || `the shards own ${owned.join(', ')}`
  }),
  eventually('it settles with all the money', { shards, mover, customer }, (states) => {
    if (![...states.mover, ...states.customer].every(({ isDone }) => isDone))
      return 'the mover or a customer has not finished'
    const inDoubt = states.shards.flatMap(({ prepared }) => Object.keys(prepared))
    if (inDoubt.length > 0) return `still prepared: ${inDoubt.join(', ')}`
    const total = sum(states.shards.map(({ balances }) => sum(balances)))
    return total === sum(openingBalances) || `the shards have ${total}`
  }),
]

// docs/composing.md builds this system step by step. `--param bug=early-ack` plants a bug.
export default scenario({ bug: 'none' as Bug }, ({ bug }) => {
  if (bug !== 'none' && !bugs.includes(bug))
    throw new UsageError(`Expected the parameter bug to be one of ${bugs.join(', ')}, got ${bug}.`)
  return {
    title: 'A bank on Raft shards, a Paxos map and two-phase commit gains a shard',
    nodes: {
      ...cluster(3, multiPaxos({ machine: mapMachine }), 'm'),
      ...Object.fromEntries(
        shardIds.flatMap((shard) => listHosts(shard).map((id) => [id, host({ shard, bug })])),
      ),
      ...Object.fromEntries(shardIds.map((shard) => [`gw${shard}`, gateway({ shard, bug })])),
      coord: coordinator(),
      mover: mover(),
      ...cluster(2, customer(), 'u'),
    },
    faults: [chaos(), lateMessages()],
    healAt: seconds(3),
    until: seconds(8),
    holds: properties,
    reaches: [sometimes('commits in the old map'), sometimes('commits in the new map')],
  }
})
