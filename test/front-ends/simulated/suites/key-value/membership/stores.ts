// A store whose data is on a router, so that only the suite's calls matter, and a log of those calls.

import { findCurrentNode } from '../../../../../../src/real-code/inline/node/incarnation.ts'

export interface Entry {
  readonly type: 'start' | 'request' | 'call' | 'return'
  readonly at: number
  readonly server: string
  readonly method?: string
  readonly name?: string
  readonly list?: readonly string[]
}

/** `change` stands for both functions of the adapter, except in the run that tries the adapter out. */
export function createLoggedStore(change = (_call, _log): unknown => {}, members = {}) {
  const runs = new Map<string, { control; log: Entry[] }>()
  const getRun = () => {
    const { control } = findCurrentNode()!.instance.environment
    if (runs.get(control.plan.seed)?.control !== control)
      runs.set(control.plan.seed, { control, log: [] })
    return runs.get(control.plan.seed)!
  }
  const add = (entry) =>
    getRun().log.push({ ...entry, at: findCurrentNode()!.instance.environment.now })
  const send = (node, key, value?) => {
    add({ type: 'request', server: node.name })
    return node.call('server', { key, value })
  }
  const callChange = (method) => async (node, name, list) => {
    const call = { server: node.name, method, name, list }
    add({ type: 'call', ...call })
    const { control, log } = getRun()
    const result = control.plan.seed === 'adapter-check' || (await change({ ...call, node }, log))
    if (result !== false) add({ type: 'return', ...call })
    return result
  }
  const adapter = {
    server(node) {
      const values = new Map()
      node.onMessage(({ key, value }) => (value ? values.set(key, value) : values).get(key) ?? null)
    },
    start(node, { nodes }) {
      add({ type: 'start', server: node.name, list: nodes })
      node.onMessage(() => null)
      return node
    },
    put: send,
    get: (node, key) => send(node, key),
    addServer: callChange('addServer'),
    removeServer: callChange('removeServer'),
    ...members,
  }
  return { adapter, runs }
}

export const selectRun = (episode: string, number = 1) => ({
  seed: `rough run ${number} of ${episode}`,
})

export function refuse(): never {
  throw new Error('not now')
}
