// Methods of web classes that are not emulated. They are refused even if the host's release
// of Node.js 26 lacks them, and are `undefined` outside a program.

import { webcrypto } from '../crypto/crypto.ts'
import { isInProcess, unsupported } from '../emulated-process.ts'
import { Request } from '../http/fetch-request.ts'
import { Response } from '../http/fetch-response.ts'
import { SKIP_ADVICE } from './missing-members.ts'

interface NewerMembers {
  readonly owner: object
  readonly methods: readonly string[]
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
}

export function refuseNewerMembers(): void {
  for (const [prefix, { owner, methods }] of Object.entries(NEWER_MEMBERS))
    for (const name of methods) {
      const refuse = unsupported(prefix + name, SKIP_ADVICE)
      Object.defineProperty(owner, name, {
        configurable: true,
        get: () => (isInProcess() ? refuse : undefined),
        set(value) {
          const attributes = { writable: true, enumerable: true, configurable: true }
          Object.defineProperty(this, name, { value, ...attributes })
        },
      })
    }
}
