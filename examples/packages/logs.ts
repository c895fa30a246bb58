import { alwaysWithMemory, cluster, sometimes } from 'lightcone'
import { program } from 'lightcone/host'

const state = { role: 'follower', term: 0, committed: {} as Record<number, string> }

/** Three liferaft nodes with logs. The leader receives `batchSize` commands at a time. */
export const servers = (batchSize = 1) =>
  cluster(3, program('./programs/raft-log-node.js', { env: { AT_ONCE: `${batchSize}` }, state }))

const server = servers().n1

export const oneCommandPerIndex = alwaysWithMemory(
  'one command is committed at an index',
  server,
  (): Record<string, string> => ({}),
  (known, { committed }, { id }) => {
    for (const [index, command] of Object.entries(committed)) {
      known[index] ??= command
      if (known[index] !== command)
        return `${id} commits "${command}" at ${index}, where "${known[index]}" was committed`
    }
    return true
  },
)

export const allCommit = sometimes('all commit three commands', server, (all) =>
  all.every(({ committed }) => 3 in committed),
)
