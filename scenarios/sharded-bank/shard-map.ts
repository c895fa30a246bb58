import type { StateMachine } from 'lightcone'
import { hashRing } from 'lightcone/consistent-hashing'

export const openingBalances = { ann: 10, bob: 10, cat: 10, fay: 10 }
export const accounts = Object.keys(openingBalances)
export const firstShards = ['A', 'B']
export const newShard = 'C'
export const mapServers = ['m1', 'm2', 'm3']

type MapCommand = { type: 'get' } | { type: 'add'; shard: string }

/** The list of shards, which Multi-Paxos replicates. */
export const mapMachine: StateMachine<{ shards: string[] }, MapCommand, string[]> = {
  name: 'shard map',
  initial: () => ({ shards: [...firstShards] }),
  apply({ shards }, command) {
    if (command.type === 'add' && !shards.includes(command.shard)) shards.push(command.shard)
    return [...shards]
  },
  read: ({ shards }) => [...shards],
}

export function findOwner(shards: readonly string[], account: string): string {
  return hashRing(shards.map((id) => ({ id }))).place(account, 1)[0]!
}

export function listHosts(shard: string): string[] {
  return [1, 2, 3].map((number) => `${shard.toLowerCase()}${number}`)
}
