// n1 takes writes, and sends its value with each heartbeat. The bug: the others answer reads.
import { closeSync, fsyncSync, openSync, renameSync, writeSync } from 'node:fs'
import { createServer } from 'node:http'

let value = ''
function save() {
  const file = openSync('replica-state.json.tmp', 'w')
  writeSync(file, JSON.stringify({ currentTerm: 1, votedFor: 'n1', value }))
  fsyncSync(file)
  closeSync(file)
  renameSync('replica-state.json.tmp', 'replica-state.json')
}
save()
createServer(({ method, url }, response) => {
  if (method === 'PUT') {
    value = url.slice(1)
    save()
  }
  response.end(value)
}).listen(80)
if (process.env.HOSTNAME === 'n1')
  setInterval(
    () => ['n2', 'n3'].map((peer) => fetch(`http://${peer}/${value}`, { method: 'PUT' })),
    100,
  )
