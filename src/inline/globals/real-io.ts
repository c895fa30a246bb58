// Refuses real I/O from the nodes of a `simulated()` test before it happens. The hook in
// `ownership.ts` catches whatever asynchronous work is not listed here, but only after it has
// started.

import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import dns from 'node:dns'
import { captureFrames } from '../../corpus/caller.ts'
import { programAdvice, realWorldAdvice } from '../run/incarnation.ts'
import { wrapFunctions } from './wrappers.ts'

/** A module loader that is further down the stack than this does not excuse real I/O. */
const toolingFramesMax = 100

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
        if (name.endsWith('Sync') && isCalledByTooling()) return callOriginal()
        throw node.refuse(`called ${prefix}${name}`, advice)
      },
    })
}

/** Whether `require` is loading a module, or the test runner is formatting a stack trace. */
export function isCalledByTooling(): boolean {
  // Raw frames, because the test runner's formatter may itself read files.
  return captureFrames(toolingFramesMax, isCalledByTooling).some((frame) =>
    /^node:internal\/modules\/|[\\/]vite[\\/].*module-runner|[\\/]jest-runtime[\\/]/.test(
      frame.getFileName() ?? '',
    ),
  )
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
