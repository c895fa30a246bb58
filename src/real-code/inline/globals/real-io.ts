// Refuses real I/O from the nodes of a `simulated()` test before it happens. The hook in
// `ownership.ts` catches whatever asynchronous work is not listed here, but only after it has
// started.

import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import dns from 'node:dns'
import net from 'node:net'
import v8 from 'node:v8'
import { isCalledByLoader } from '../module-loaders.ts'
import { findCurrentNode, programAdvice, realWorldAdvice } from '../node/incarnation.ts'
import { wrap, wrapFunctions } from '../node/wrappers.ts'
import { withoutWarnings } from '../without-warnings.ts'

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
  refuseCalls(dgram.Socket.prototype, 'dgram.Socket.', programAdvice, [
    'bind',
    'bindSync',
    'connect',
    'connectSync',
    'send',
  ])
  refuseCalls(process, 'process.', realWorldAdvice, ['execve'])
  refuseCalls(process.report, 'process.report.', realWorldAdvice, ['writeReport'])
  refuseCalls(v8, 'v8.', realWorldAdvice, [
    'startCpuProfile',
    'startHeapProfile',
    'writeHeapSnapshot',
  ])
  // `dlopen` and `dlsym` end in these methods. The module is absent under `--no-experimental-ffi`.
  const ffi = withoutWarnings(() => process.getBuiltinModule('node:ffi'))
  refuseCalls(Object(ffi).DynamicLibrary?.prototype ?? {}, 'ffi.DynamicLibrary.', realWorldAdvice, [
    'getFunction',
    'getFunctions',
    'getSymbol',
    'getSymbols',
    'toFunction',
  ])
  // The constructor binds a real port, or creates the file of a Unix socket.
  wrap(net, 'BoundSocket', {
    construct(original, args, newTarget) {
      const node = findCurrentNode()
      if (node === null) return Reflect.construct(original, args, newTarget)
      throw node.refuse('created a net.BoundSocket', 'Pass the port or path to listen or connect.')
    },
  })
  for (const owner of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype])
    refuseCalls(
      owner,
      'dns.',
      programAdvice,
      Object.getOwnPropertyNames(owner).filter((name) => /^(resolve|reverse|lookupS)/.test(name)),
    )
}
