// Evaluates the option `env` of a program.

import { posix } from 'node:path'
import { getOrCreate } from '../simulator/data/collections.ts'
import { noteCredentials } from '../simulator/trace/credentials.ts'
import { perProcess } from './emulated-process.ts'
import type { LaunchConfig } from './launch.ts'
import { execPath, home } from './machine.ts'

type Variables = Readonly<Record<string, string | undefined>>

/** What a function in the option `env` has last returned, by node. */
const latestVariables = new WeakMap<LaunchConfig, Map<string, Variables>>()

/** Evaluates the option `env` for a process of some node. */
function createVariables(launch: LaunchConfig, node: string): Variables {
  const { env = {} } = launch
  if (typeof env !== 'function') return env
  const variables = env(node)
  getOrCreate(latestVariables, launch, () => new Map()).set(node, variables)
  return variables
}

/** `process.env`. */
export const getEnvironment = perProcess(({ launch, host: { id } }): Variables => {
  const variables = createVariables(launch, id)
  noteCredentials(() => ({ settings: variables }))
  return new Proxy(
    {
      HOSTNAME: id,
      HOME: home,
      ...(launch.cwd !== undefined && {
        PWD: launch.workingDirectory,
        PATH: posix.dirname(execPath),
      }),
      ...variables,
    },
    { set: (target, name, value) => Reflect.set(target, name, String(value)) },
  )
})

/** Returns the variables of a node's latest process, without calling the user's function again. */
export function getVariables(launch: LaunchConfig, node: string): Variables {
  const { env = {} } = launch
  return typeof env === 'function' ? (latestVariables.get(launch)?.get(node) ?? {}) : env
}
