// liferaft with its own log. The leader receives AT_ONCE commands every 200 ms.
import Raft from '@markwylde/liferaft'
import Log from '@markwylde/liferaft/log.js'
import { expose } from 'lightcone/probe'
import { entries, store } from './level-store.js'
import { start } from './raft-over-tcp.js'

const raft = start({ Log, adapter: store })
let given = 0

raft.on('commit', () => {
  const committed = [...entries.values()]
    .map((text) => JSON.parse(text))
    .filter((entry) => entry.committed)
  expose({ committed: Object.fromEntries(committed.map((entry) => [entry.index, entry.command])) })
})

setInterval(() => {
  if (raft.state !== Raft.LEADER) return
  for (let count = 0; count < Number(process.env.AT_ONCE); count++)
    raft.command(`${raft.address}'s ${++given}`)
}, 200)
