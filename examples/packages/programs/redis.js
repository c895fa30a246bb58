// The subset of Redis that redlock needs: RESP, expiring keys and its two scripts. In memory only.
import { createServer } from 'node:net'

const keys = new Map()

function answer([command, script, _count, key, value, ttl]) {
  if (command === 'evalsha') return '-NOSCRIPT'
  if (command !== 'eval') return '+OK'
  if (keys.get(key)?.until <= Date.now()) keys.delete(key)
  if (script.includes('"del"'))
    return keys.get(key)?.value === value && keys.delete(key) ? ':1' : ':0'
  if (keys.has(key)) return ':0'
  keys.set(key, { value, until: Date.now() + Number(ttl) })
  return ':1'
}

createServer((socket) => {
  let unread = []
  socket.on('error', () => {})
  socket.on('data', (bytes) => {
    unread = (unread.join('\r\n') + bytes).split('\r\n')
    // A command is *count, and then $length and the text of each word.
    const lines = () => 1 + 2 * Number(unread[0].slice(1))
    while (unread.length > lines()) {
      const words = unread.splice(0, lines()).filter((_, at) => at > 0 && at % 2 === 0)
      socket.write(`${answer(words)}\r\n`)
    }
  })
}).listen(6379)
