// The globals of Node.js 26, and the members that it has removed.

import fs from 'node:fs'
import { matchesGlob } from 'node:path'
import { each, failure } from '../cases.mjs'

await each({
  globals: () => [
    new URLPattern({ pathname: '/users/:id' }).exec('http://a/users/7').pathname.groups,
    new Float16Array([0.1])[0],
    new QuotaExceededError().name,
    [
      navigator instanceof Navigator,
      crypto instanceof Crypto,
      crypto.subtle instanceof SubtleCrypto,
    ],
    process.features.require_module,
  ],
  'an interface has no constructor': () => failure(() => new Crypto()),
  events() {
    const { code, reason, wasClean, cancelable } = new CloseEvent('a', {
      code: 1,
      cancelable: true,
    })
    const { message, lineno, error } = new ErrorEvent('a', { error: 1 })
    return [code, reason, wasClean, cancelable, message, lineno, error]
  },
  matchesGlob: () => ['**/*.{js,ts}', '*.js'].map((pattern) => matchesGlob('a/b.js', pattern)),
  async 'removed members'(log) {
    fs.mkdirSync('old/logs', { recursive: true })
    log(fs.F_OK, process.assert, fs.readdirSync('old', { withFileTypes: true })[0].path)
    for (const recursive of [true, false, undefined])
      for (const rmdir of [fs.rmdirSync, fs.promises.rmdir])
        log(await failure(() => rmdir('old', { recursive })))
    log(await failure(() => fs.rmdir('old', { recursive: true }, () => {})))
  },
})
