// The txn-list-append, txn-rw-register and lin-kv workloads, on top of the service in SERVICE.
import { call, serve, update } from './node.js'

const { SERVICE = 'lin-kv' } = process.env
const passOn = (request) => call(SERVICE, request)

serve({
  read: passOn,
  write: passOn,
  cas: passOn,
  txn: ({ txn }) =>
    update(SERVICE, 'all', (all) => ({
      txn: txn.map(([f, key, value]) => {
        if (f === 'r') return [f, key, all[key] ?? null]
        all[key] = f === 'w' ? value : [...(all[key] ?? []), value]
        return [f, key, value]
      }),
    })),
})
