// Members of web and file classes that are not emulated. They are refused even if the host's release
// of Node.js 26 lacks them, and are `undefined` outside a program.

import { webcrypto } from '../crypto/crypto.ts'
import { isInProcess, unsupported } from '../emulated-process.ts'
import { Stats } from '../files/stats.ts'
import { Request } from '../http/fetch-request.ts'
import { Response } from '../http/fetch-response.ts'
import { SKIP_ADVICE } from './missing-members.ts'

interface NewerMembers {
  readonly owner: object
  readonly methods?: readonly string[]
  readonly getters?: readonly string[]
}

const NEWER_MEMBERS: Record<string, NewerMembers> = {
  'crypto.subtle.': {
    owner: webcrypto.subtle,
    methods: [
      'getPublicKey',
      'encapsulateBits',
      'encapsulateKey',
      'decapsulateBits',
      'decapsulateKey',
    ],
  },
  'Request#': { owner: Request.prototype, methods: ['textStream'] },
  'Response#': { owner: Response.prototype, methods: ['textStream'] },
  'fs.Stats#': {
    owner: Stats.prototype,
    getters: ['atimeInstant', 'mtimeInstant', 'ctimeInstant', 'birthtimeInstant'],
  },
}

export function refuseNewerMembers(): void {
  for (const [prefix, { owner, methods = [], getters = [] }] of Object.entries(NEWER_MEMBERS))
    for (const name of [...methods, ...getters]) {
      const refuse = unsupported(prefix + name, SKIP_ADVICE)
      Object.defineProperty(owner, name, {
        configurable: true,
        get() {
          if (!isInProcess()) return undefined
          return getters.includes(name) ? refuse() : refuse
        },
        set(value) {
          const attributes = { writable: true, enumerable: true, configurable: true }
          Object.defineProperty(this, name, { value, ...attributes })
        },
      })
    }
}
