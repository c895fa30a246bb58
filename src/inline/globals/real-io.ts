// Refuses real I/O from the nodes of a `simulated()` test before it happens. The hook in
// `ownership.ts` catches whatever asynchronous work is not listed here, but only after it has
// started.

import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import dns from 'node:dns'
import { programAdvice, realWorldAdvice } from '../run/incarnation.ts'
import { isCalledByLoader } from './module-loaders.ts'
import { wrapFunctions } from './wrappers.ts'

/** Lists the names of a module's functions, without its classes. Reads no lazy getters. */
export function listFunctions(module: object): string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(module))
    .filter(([name, { value }]) => /^[a-z]/.test(name) && typeof value === 'function')
    .map(([name]) => name)
}

function refuseCalls(
  owner: object,
  prefix: string,
  advice: string,
  names = listFunctions(owner),
): void {
  for (const name of names)
    wrapFunctions(owner, prefix, {
      [name]: (node, _args, callOriginal) => {
        if (name.endsWith('Sync') && isCalledByLoader()) return callOriginal()
        throw node.refuse(`called ${prefix}${name}`, advice)
      },
    })
}

export function wrapRealIo(): void {
  refuseCalls(childProcess, 'child_process.', realWorldAdvice)
  refuseCalls(dgram, 'dgram.', programAdvice, ['createSocket'])
  refuseCalls(dgram.Socket.prototype, 'dgram.Socket.', programAdvice, ['bind', 'connect', 'send'])
  for (const owner of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype])
    refuseCalls(
      owner,
      'dns.',
      programAdvice,
      Object.getOwnPropertyNames(owner).filter((name) => /^(resolve|reverse|lookupS)/.test(name)),
    )
}
