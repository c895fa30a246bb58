// Preloaded by each test process. Its threads inherit `--import`, but load no sources.

import { registerHooks } from 'node:module'
import { isMainThread } from 'node:worker_threads'

if (isMainThread) {
  process.setSourceMapsEnabled(true)
  registerHooks(await import('./source-hooks.mjs'))
}
