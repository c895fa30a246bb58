// A primary with two backups. The bug: a promoted backup never applies the rest of its log.
import { closeSync, fsyncSync, mkdirSync, openSync, renameSync, writeSync } from 'node:fs'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'

const self = process.env.HOSTNAME
const folder = fileURLToPath(new URL('data', import.meta.url))
const state = { currentView: 1, primaryName: 'n1', log: [], appliedCount: 0 }
function save() {
  const file = openSync(`${folder}/state.json.tmp`, 'w')
  writeSync(file, JSON.stringify(state))
  fsyncSync(file)
  closeSync(file)
  renameSync(`${folder}/state.json.tmp`, `${folder}/state.json`)
}
function broadcast(path, body) {
  const request = {
    method: 'POST',
    body: JSON.stringify({ view: state.currentView, sender: self, ...body }),
  }
  const ask = (peer) =>
    fetch(`http://${peer}${path}`, { ...request, signal: AbortSignal.timeout(100) })
  return Promise.all(['n1', 'n2', 'n3'].filter((peer) => peer !== self).map(ask))
}
const routes = {
  async '/put'(entry) {
    state.log.push(entry)
    save()
    await broadcast('/replicate', {
      position: state.log.length - 1,
      entries: [entry],
      applied: state.appliedCount,
    })
    state.appliedCount = state.log.length
    save()
  },
  '/replicate'({ position, entries, applied }) {
    state.log.splice(position, Infinity, ...entries)
    state.appliedCount = applied
    save()
  },
  async '/promote'() {
    routes['/view']({ view: state.currentView + 1, sender: self })
    await broadcast('/view', {})
    console.log(`primary of view ${state.currentView}`)
  },
  '/view'({ view, sender }) {
    state.currentView = view
    save()
    state.primaryName = sender
    save()
  },
  '/get': ({ key }) => ({
    value: state.log.slice(0, state.appliedCount).findLast((entry) => entry.key === key)?.value,
  }),
}
mkdirSync(folder, { recursive: true })
save()
createServer(async (request, response) => {
  response.end(JSON.stringify({ ok: true, ...(await routes[request.url](await json(request))) }))
}).listen(80, () => console.log('listening on port 80'))
