import { realpathSync, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { reportInput } from '../../platform/compiler/input-reports.ts'
import { getCallerFolder, toFilePath } from '../../platform/corpus/caller.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { WorkloadContext } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import type { CreateFakeCaller } from '../shared/fakes/boundary.ts'
import { createReplacementError } from '../shared/fakes/errors.ts'
import { home } from '../shared/machine.ts'
import type { ScheduleCompilation } from '../shared/program-hooks.ts'
import { ProjectImage, precompile, type SourceFile } from './loader/project-image.ts'

/** Options for starting a Node.js program on a node. */
export interface ProgramOptions<State extends object = Record<string, unknown>> {
  /** Command-line arguments, or a function from the node's ID to them. */
  readonly args?: readonly string[] | ((self: NodeId) => readonly string[])
  /**
   * Environment variables, or a function from the node's ID to them. None is inherited. `HOSTNAME`
   * is the node's ID, `TZ` sets the time zone, and `cwd` adds `PWD` and `PATH`.
   */
  readonly env?:
    | Readonly<Record<string, string>>
    | ((self: NodeId) => Readonly<Record<string, string>>)
  /**
   * The folder in which the program starts, relative to the calling file. With `'.'` it finds the
   * `.env`, configuration and templates there. It works on a copy, so real files never change.
   * @defaultValue the empty folder `/data`
   */
  readonly cwd?: string | URL
  /**
   * The version of Node.js that the program reports, as in `process.version`. Its APIs are those of
   * Node.js 26 whatever the version.
   * @defaultValue `'26.15.1'`
   */
  readonly nodeVersion?: string
  /**
   * More packages whose native addons may run, beside `bcrypt`, `argon2`, `@node-rs/bcrypt` and
   * `@node-rs/argon2`. They run outside the simulation, so list only addons that compute a result
   * from their arguments, and use no files or sockets.
   * @defaultValue none
   */
  readonly addons?: readonly string[]
  /** Initial files on the node's disk, by their path from the working directory. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>
  /**
   * Replaces packages or built-in modules, wherever the program imports or requires them:
   * `{ 'node:tls': './plain-tls.ts' }`. Paths are relative to the calling file. A replacement that
   * imports the module it replaces gets the original. In the body of an inline test, a replacement
   * can also be the result of `sim.fake`, whose members become the module's exports.
   * @defaultValue none
   */
  readonly modules?: Readonly<Record<string, string | object>>
  /**
   * The entire content of standard input.
   * @defaultValue empty
   */
  readonly stdin?: string
  /** The state that properties see until the program calls `expose`, and again after a crash. */
  readonly state?: State
  /**
   * The node kind by which properties select these nodes.
   * @defaultValue the file name without its extension
   */
  readonly kind?: string
  /** Marks the program as a client of the system under test. Fault generators skip clients. */
  readonly client?: boolean
  /**
   * Generates the workload that `operations()` of `lightcone/probe` returns. The shrinker removes
   * operations one by one.
   */
  readonly operations?: (random: Random, workload: WorkloadContext) => readonly unknown[]
  /**
   * Restarts the program this many µs after it exits, like a supervisor. Its crashes then no longer
   * fail the run.
   */
  readonly restartAfter?: Micros
  /** Signals to send to the program, each at a simulation time in µs. */
  readonly signals?: readonly { readonly at: Micros; readonly signal: string }[]
  /**
   * Latency range of an fsync or asynchronous `fs` call in µs, unless the scenario's `storage` sets
   * one.
   * @defaultValue `[ms(1), ms(5)]`
   */
  readonly diskLatency?: readonly [min: Micros, max: Micros]
  /**
   * Probability that a TCP write is split in two at a random byte, such as `percent(10)`.
   * @defaultValue 0
   */
  readonly fragmentation?: number
}

/** A program's compiled code and resolved options. */
export interface LaunchConfig extends ProgramOptions<object> {
  readonly kind: string
  /** The project's files, as the program sees them under `/app`. */
  readonly image: ProjectImage
  readonly entry: SourceFile
  /** The initial working directory, as the program sees it. */
  readonly workingDirectory: string
  /** The real folder of the file that defines the program. */
  readonly callerFolder: string
  /** The files that replace modules, by specifier without `node:`. */
  readonly replacements: ReadonlyMap<string, SourceFile>
  /** Present if fakes replace modules. */
  readonly createFakeCaller?: CreateFakeCaller | undefined
  readonly diskLatency: readonly [min: Micros, max: Micros]
  /**
   * Receives the lines of standard output instead of the trace. If set, standard input stays open.
   */
  readonly onLine?: (line: string) => void
}

const isString = (value: unknown) => typeof value === 'string'
const isFunction = (value: unknown) => typeof value === 'function'

export function isSignal(name: unknown): boolean {
  return /^SIG(HUP|INT|QUIT|ABRT|KILL|USR1|USR2|PIPE|ALRM|TERM|CHLD|CONT|URG|WINCH)$/.test(
    String(name),
  )
}

const checkOptions = is.options<ProgramOptions>({
  args: is.either(isFunction, is.anything, is.list(is.string())),
  env: is.either(isFunction, is.anything, is.record(is.string())),
  cwd: is.satisfying("a folder, such as '.'", (cwd) => isString(cwd) || cwd instanceof URL),
  nodeVersion: is.satisfying(
    "a version, such as process.version or '26.0.0'",
    (version) => isString(version) && /^v?\d+\.\d+\.\d+(-.+)?$/.test(version),
  ),
  addons: is.list(is.string()),
  files: is.record(
    is.satisfying('a string or bytes', (file) => isString(file) || file instanceof Uint8Array),
  ),
  modules: is.record(is.anything),
  stdin: is.string(),
  state: is.satisfying('plain data, such as { term: 0 }', is.isObject),
  kind: is.string(),
  client: is.boolean(),
  operations: is.callback(),
  restartAfter: is.time(),
  signals: is.list(
    is.settings({
      at: is.time({ min: 0 }),
      signal: is.satisfying("a signal, such as 'SIGTERM'", isSignal),
    }),
  ),
  diskLatency: is.range({ example: '[ms(1), ms(5)]' }),
  fragmentation: is.perMillion(),
})

/**
 * @param apiFunction the public function that the user called; a relative `file` is resolved
 *   against its caller
 * @throws UsageError if the file is missing or does not compile, or an option is invalid.
 */
export function createLaunchConfig(
  file: string | URL,
  options: ProgramOptions<object>,
  apiFunction: (...args: never[]) => unknown,
  schedule: ScheduleCompilation = (compile) => compile(),
  createFakeCaller?: CreateFakeCaller,
): LaunchConfig {
  if (typeof file !== 'string' && !(file instanceof URL))
    throw new UsageError(
      `Expected the file of a program, such as './server.ts', got ${typeof file}.`,
    )
  checkOptions(options, `the program ${file}`)
  // The inline test has checked its fakes.
  const files = Object.entries(options.modules ?? {}).filter(
    ([, replacement]) => createFakeCaller === undefined || isString(replacement),
  )
  for (const [specifier, replacement] of files)
    if (!isString(replacement)) throw createReplacementError(specifier, replacement)
  const folder = getCallerFolder(apiFunction)
  const path = findFile(folder, String(file), `the program ${file}`)
  const cwd = options.cwd === undefined ? null : findWorkingDirectory(folder, String(options.cwd))
  const image = ProjectImage.forFolder(cwd ?? dirname(path))
  const workingDirectory = cwd === null ? home : image.toVirtualPath(cwd)
  const entry = image.source(path)
  const replacements = new Map(
    files.map(([specifier, replacement]) => [
      specifier.replace(/^node:/, ''),
      image.source(findFile(folder, String(replacement), `the replacement of ${specifier}`)),
    ]),
  )
  for (const source of [entry, ...replacements.values()]) schedule(() => precompile(source))
  const { kind = basename(path).replace(/\.\w+$/, ''), diskLatency = [ms(1), ms(5)] } = options
  return {
    ...options,
    kind,
    diskLatency,
    image,
    entry,
    replacements,
    createFakeCaller,
    workingDirectory,
    callerFolder: folder,
  }
}

function findWorkingDirectory(folder: string, cwd: string): string {
  const path = resolve(folder, toFilePath(cwd))
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return realpathSync(path)
  throw new UsageError(
    `Expected the option cwd to name a real folder, but there is none at ${path}; give its path relative to the calling file, such as '.'.`,
  )
}

/** Returns the real path of a file. `subject` names it in the error if it is missing. */
function findFile(folder: string, file: string, subject: string): string {
  const path = resolve(folder, toFilePath(file))
  reportInput(path)
  if (statSync(path, { throwIfNoEntry: false })?.isFile()) return realpathSync(path)
  throw new UsageError(
    `Expected ${subject} at ${path}, got no such file; give its path relative to the calling file, with its extension.`,
  )
}
