// Evaluates the option `env` of a program, and keeps its variables for the credential filter.

import { posix } from 'node:path'
import { parseEnv } from 'node:util'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { noteCredentials, variablesField } from '../../simulator/trace/credentials.ts'
import { execPath, home } from '../shared/machine.ts'
import { currentProcess, perProcess } from './emulated-process.ts'
import type { LaunchConfig } from './launch.ts'

type Variables = Readonly<Record<string, string | undefined>>

/** Such as `.env`, `.env.local` or `config/test.env`. */
const variablesFile = /(?:^|\/)\.env\.[\w.-]+$|\.env$/

/** By node: the `process.env` of its latest process, and the files of variables that it has read. */
const latestVariables = new WeakMap<LaunchConfig, Map<string, Map<string, Variables>>>()

function keepVariables(source: string, variables: Variables): void {
  const { launch, host } = currentProcess()
  const byNode = getOrCreate(latestVariables, launch, () => new Map())
  getOrCreate(byNode, host.id, () => new Map()).set(source, variables)
  noteCredentials(() => ({ settings: { [variablesField]: variables } }))
}

/** `process.env`. */
export const getEnvironment = perProcess(({ launch, host: { id } }): Variables => {
  const { env } = launch
  const variables = {
    HOSTNAME: id,
    HOME: home,
    ...(launch.cwd !== undefined && {
      PWD: launch.workingDirectory,
      PATH: posix.dirname(execPath),
    }),
    ...(typeof env === 'function' ? env(id) : env),
  }
  keepVariables('', variables)
  return new Proxy(variables, {
    set: (target, name, value) => Reflect.set(target, name, String(value)),
  })
})

/** A program may use the values of a `.env` file without ever putting them in `process.env`. */
export function noteFileRead(path: string, bytes: Buffer): void {
  if (variablesFile.test(path)) keepVariables(path, parseEnv(bytes.toString()))
}

/** Returns the variables that a node's processes have had, without calling the user's function. */
export function getVariables(launch: LaunchConfig, node: string): Variables[] {
  const { env = {} } = launch
  const kept = latestVariables.get(launch)?.get(node)?.values() ?? []
  return typeof env === 'function' ? [...kept] : [env, ...kept]
}
