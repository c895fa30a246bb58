import { alwaysWithMemory, cluster } from 'lightcone'
import { type ProgramOptions, program } from 'lightcone/host'

const state = { role: 'follower', term: 0 }

/** Three liferaft nodes. */
export const servers = (options?: ProgramOptions) =>
  cluster(3, program('./programs/raft-node.js', { ...options, state }))

export const oneLeaderPerTerm = alwaysWithMemory(
  'one leader a term',
  servers().n1,
  (): Record<number, string> => ({}),
  (leaders, { role, term }, { id }) => {
    if (role !== 'leader') return true
    leaders[term] ??= id
    return leaders[term] === id || `${leaders[term]} and ${id} both lead term ${term}`
  },
)
