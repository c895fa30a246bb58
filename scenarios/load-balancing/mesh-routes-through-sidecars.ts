import { at, crash, ms, scenario } from 'lightcone'
import { mesh } from 'lightcone/load-balancing'
import { type Exchange, playScript } from './scripted-steps.ts'

const { nodes, machines } = mesh({
  services: {
    web: { work: ms(2), calls: ['db', 'cache'] },
    db: { instances: 3, work: ms(3), sidecar: { timeout: ms(20) } },
    cache: { instances: 1, work: ms(1) },
  },
  sidecars: { timeout: ms(50) },
})

function expectPath(at: number, web: string, db: string): Exchange {
  return {
    at,
    to: 'ingress',
    transcript: [
      `1 ingress → ${web}: attempt 1, 50 left`,
      `4 ${web} → ${web}-to-db: attempt 1, 48 left`,
      `4 ${web}-to-db → ${db}: attempt 1, 20 left`,
      `8 ${db} → ${web}-to-db: response`,
      `9 ${web}-to-db → ${web}: response`,
      `9 ${web} → ${web}-to-cache: attempt 1, 43 left`,
      `9 ${web}-to-cache → cache1: attempt 1, 43 left`,
      `11 cache1 → ${web}-to-cache: response`,
      `12 ${web}-to-cache → ${web}: response`,
      `12 ${web} → ingress: response`,
      '13 ingress → user: response',
    ],
  }
}

export default scenario({
  title: 'Each instance of a mesh calls through its own sidecars, which restart with its machine',
  machines,
  faults: [at(ms(200), crash({ machine: 'web1-host' }, { lasts: ms(10) }))],
  ...playScript(nodes, [], {
    'each sidecar has its own round robin, and the options of the service that it calls': [
      expectPath(10, 'web1', 'db1'),
      expectPath(40, 'web2', 'db1'),
      expectPath(70, 'web1', 'db2'),
      expectPath(100, 'web2', 'db2'),
    ],
    'only the sidecars of the crashed machine start over': [
      expectPath(250, 'web1', 'db1'),
      expectPath(280, 'web2', 'db3'),
    ],
  }),
})
