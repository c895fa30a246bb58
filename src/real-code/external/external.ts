import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { resolve, sep } from 'node:path'
import { reportInput } from '../../platform/compiler/input-reports.ts'
import { getCallerFolder, toFilePath } from '../../platform/corpus/caller.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { NodeFactory } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import { createRunError } from './errors.ts'
import { defineExternalNode } from './external-node.ts'
import { NodeProcess } from './node-process.ts'
import type { Launch } from './supervisor.ts'

/** The options of {@link external}. */
export interface ExternalOptions {
  /**
   * The node kind. Nodes of one kind are each other's peers.
   * @defaultValue 'server'
   */
  readonly kind?: string
  /**
   * The program's working directory, relative to the calling file.
   * @defaultValue the folder of the calling file
   */
  readonly cwd?: string | URL
  /** Environment variables, in addition to those of lightcone's process. */
  readonly env?: Readonly<Record<string, string>>
  /**
   * Whether one process serves many boots. If false, each boot starts a process, which is slower,
   * but resets global variables.
   * @defaultValue true
   */
  readonly reuse?: boolean
  /**
   * Whether to print the program's standard error as it comes, and not only after a crash.
   * @defaultValue false
   */
  readonly showStderr?: boolean
}

/** The fields that a program has reported as `state` since its boot, and what it has written. */
export type ExternalState<Reported> = Partial<Reported> & {
  readonly disk: Readonly<Record<string, unknown>>
}

const checkCommand = is.satisfying<readonly string[]>(
  "a program and its arguments, such as ['python3', 'raft.py']",
  (value) =>
    Array.isArray(value) && Boolean(value[0]) && value.every((part) => typeof part === 'string'),
)

const checkOptions = is.options<ExternalOptions>({
  kind: is.name(),
  cwd: is.either((value) => value instanceof URL, is.anything, is.name()),
  env: is.record(is.string()),
  reuse: is.boolean(),
  showStderr: is.boolean(),
})

/** The latest process of each command and node. A reloaded scenario replaces its predecessor's. */
const latestProcesses = new Map<string, NodeProcess>()

/**
 * Defines a handler node whose steps a program in any language computes: it reads one line of JSON
 * for each event, and prints one line of effects (docs/external-protocol.md). The node's options
 * reach the program as JSON. The program runs without a shell, and is not sandboxed.
 * @throws UsageError for invalid arguments, or on Windows. A run throws it if the program cannot
 *   start, breaks the protocol, hangs or is not deterministic.
 * @example
 * export default replicatedLogSuite(external(['python3', 'raft.py']))
 */
export function external<Reported = Record<string, unknown>, Options = object>(
  command: readonly string[],
  options: ExternalOptions = {},
): NodeFactory<ExternalState<Reported>, Options> {
  checkCommand(command, 'the command of external()')
  const {
    kind = 'server',
    cwd = '.',
    env,
    reuse = true,
    showStderr = false,
  } = checkOptions(options, 'external()')
  if (process.platform === 'win32')
    throw createRunError('external() needs the named pipes of Unix. On Windows, run it in WSL.')
  const folder = resolve(getCallerFolder(external), toFilePath(String(cwd)))
  is.ensure(
    existsSync(folder) && statSync(folder).isDirectory(),
    `Expected external({ cwd }) to be a folder, got ${folder}.`,
  )
  const launch: Launch = {
    command: [...command],
    cwd: realpathSync(folder),
    // Python otherwise orders a set of strings differently in each process.
    env: { ...process.env, PYTHONHASHSEED: '0', ...env },
    showsStderr: showStderr,
  }
  for (const argument of command) reportInput(resolve(launch.cwd, argument))
  const processes = new Map<NodeId, NodeProcess>()
  const createProcess = (self: NodeId) => {
    const key = JSON.stringify([command, folder, self])
    const created = new NodeProcess(launch, self, reuse)
    latestProcesses.get(key)?.stop()
    latestProcesses.set(key, created)
    return created
  }
  const definition = {
    ...defineExternalNode(kind, (self) => getOrCreate(processes, self, () => createProcess(self))),
    hashProgram: () => hashNamedFiles(launch),
  }
  const createSpec = (nodeOptions?: Options) => ({ kind, definition, options: nodeOptions ?? {} })
  return Object.assign(createSpec, { kind, definition }) as NodeFactory<
    ExternalState<Reported>,
    Options
  >
}

/** Hashes the files that the command names, except an interpreter outside the project. */
function hashNamedFiles({ command, cwd }: Launch): string {
  const hash = createHash('sha256')
  for (const [index, argument] of command.entries()) {
    const path = resolve(cwd, argument)
    const isInterpreter =
      index === 0 && command.length > 1 && path === argument && !path.startsWith(cwd + sep)
    if (!isInterpreter && existsSync(path) && statSync(path).isFile())
      hash.update(readFileSync(path))
  }
  return hash.digest('hex')
}
