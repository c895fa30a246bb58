// Preloaded by each test process. Its threads inherit `--import`, but load no sources.

import module from 'node:module'
import { isMainThread } from 'node:worker_threads'

if (isMainThread) {
  process.setSourceMapsEnabled(true)
  // Before 22.15, Node has only `register`, which later versions deprecate.
  if (module.registerHooks) module.registerHooks(await import('./source-hooks.mjs'))
  else module.register('./source-hooks.mjs', import.meta.url)
}
