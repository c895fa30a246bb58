// A DNS query uses no socket of `net` or `dgram`, so the hermetic mode refuses it here.

import dns from 'node:dns'
import { isIP } from 'node:net'
import { hostname } from 'node:os'
import type { AnyFunction } from '../node/wrappers.ts'
import { isTrackingOwners } from '../run/ownership.ts'
import { isHermetic, reportRefusal } from './hermetic-mode.ts'

/** Unaffected by fake timers that a test installs later. */
const { nextTick } = process

/** A server looks up the address on which it listens. */
function isOwnAddress(host: unknown): boolean {
  return (
    typeof host !== 'string' || isIP(host) !== 0 || ['', 'localhost', hostname()].includes(host)
  )
}

function guardQuery(owner: object, name: string): void {
  const proxy = new Proxy(Reflect.get(owner, name) as AnyFunction, {
    apply(original, self, args) {
      if (!isHermetic || isTrackingOwners() || (name === 'lookup' && isOwnAddress(args[0])))
        return Reflect.apply(original, self, args)
      const error = reportRefusal('a real DNS query')
      const callback = args.at(-1)
      return typeof callback === 'function' ? nextTick(callback, error) : Promise.reject(error)
    },
  })
  Reflect.set(owner, name, proxy)
}

let isInstalled = false

/** Installed as lightcone loads, because packages copy these functions. Must precede `wrapNet`. */
export function guardLookups(): void {
  if (isInstalled) return
  isInstalled = true
  for (const owner of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype])
    for (const name of Object.getOwnPropertyNames(owner))
      if (/^(resolve|reverse|lookup)/.test(name)) guardQuery(owner, name)
}
