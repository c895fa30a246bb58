// Members of web and file classes that are not emulated, and that Node.js 20 lacks. Packages test
// for them, so they are `undefined` unless the program's version of Node.js has them.

import { webcrypto } from '../crypto/crypto.ts'
import { isInProcess, unsupported } from '../emulated-process.ts'
import { Stats } from '../files/stats.ts'
import { Request } from '../http/fetch-request.ts'
import { Response } from '../http/fetch-response.ts'
import { SKIP_ADVICE } from './missing-members.ts'
import { hasNodeVersion } from './process.ts'

interface NewerMembers {
  readonly owner: object
  /** The first major version of Node.js that has them. */
  readonly since: number
  readonly methods?: readonly string[]
  readonly getters?: readonly string[]
}

const NEWER_MEMBERS: Record<string, NewerMembers> = {
  'crypto.subtle.': {
    owner: webcrypto.subtle,
    since: 24,
    methods: [
      'getPublicKey',
      'encapsulateBits',
      'encapsulateKey',
      'decapsulateBits',
      'decapsulateKey',
    ],
  },
  'Request#': { owner: Request.prototype, since: 26, methods: ['textStream'] },
  'Response#': { owner: Response.prototype, since: 26, methods: ['textStream'] },
  'fs.Stats#': {
    owner: Stats.prototype,
    since: 26,
    getters: ['atimeInstant', 'mtimeInstant', 'ctimeInstant', 'birthtimeInstant'],
  },
}

export function refuseNewerMembers(): void {
  for (const [prefix, { owner, since, methods = [], getters = [] }] of Object.entries(
    NEWER_MEMBERS,
  ))
    for (const name of [...methods, ...getters]) {
      const refuse = unsupported(prefix + name, SKIP_ADVICE)
      Object.defineProperty(owner, name, {
        configurable: true,
        get() {
          if (!isInProcess() || !hasNodeVersion(since)) return undefined
          return getters.includes(name) ? refuse() : refuse
        },
        set(value) {
          const attributes = { writable: true, enumerable: true, configurable: true }
          Object.defineProperty(this, name, { value, ...attributes })
        },
      })
    }
}
