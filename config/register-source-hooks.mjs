// Preloaded by each test process, script and benchmark. Their threads inherit `--import`, but only
// those with the name `sources` load any.

import { registerHooks } from 'node:module'
import { isMainThread, threadName } from 'node:worker_threads'

if (isMainThread || threadName === 'sources') {
  process.setSourceMapsEnabled(true)
  registerHooks(await import('./source-hooks.mjs'))
}
