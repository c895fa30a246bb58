// liferaft's leader election. With LOG, it has an empty log in a file.
import { readFile } from 'node:fs/promises'
import { start } from './raft-over-tcp.js'

// The package's own log also reads this asynchronously from its database.
class Log {
  committedIndex = 0
  getLastInfo = async () => JSON.parse(await readFile(process.env.LOG, 'utf8'))
}

start({ Log: process.env.LOG && Log, 'election max': process.env.ELECTION_MAX })
