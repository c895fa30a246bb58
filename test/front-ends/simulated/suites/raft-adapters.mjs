import { program } from 'lightcone/host'
import { RaftLog } from './raft-log.mjs'

export function createInlineRaft(bug) {
  return {
    start(node, { peers }) {
      const call = (peer, method, request) => node.call(peer, { method, ...request })
      const save = (state) => node.save('state', state)
      const log = new RaftLog({ id: node.name, peers, call, save, saved: node.load('state'), bug })
      node.onMessage((request) => log[request.method](request))
      return log
    },
    submit: (log, item) => log.submit(item),
    read: (log) => log.read(),
  }
}

/** Needs a shared localhost. */
export function createRaftPrograms(bug = '') {
  const request =
    (method) =>
    async (host, item = null) => {
      const url = `http://${host}:300${host.slice(1)}/${method}`
      return (await fetch(url, { method: 'POST', body: JSON.stringify(item) })).json()
    }
  return {
    program: ({ nodes }) =>
      program('./raft-server.mjs', { env: { NODES: nodes.join(), BUG: bug } }),
    submit: request('submit'),
    read: request('read'),
  }
}
