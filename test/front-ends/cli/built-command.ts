import { spawn } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { builtPackage } from './built-package.ts'
import { type CommandResult, ReusableProcess, type RunOptions } from './kept-process.ts'

/** Options that require a dedicated process. */
export interface ProcessOptions {
  /** Close standard output after the first chunk, like `| head`. */
  readonly head?: boolean
  /** Close standard output immediately. */
  readonly closesStdout?: boolean
  /** Close standard error immediately. */
  readonly closesStderr?: boolean
  /** The NODE_V8_COVERAGE folder, which records the loaded modules. */
  readonly coverage?: string
  /** File size limit (`ulimit -f`), in shell blocks of 512 or 1,024 bytes. */
  readonly maxFileBlocks?: number
  /** Called on the first write to standard error. */
  readonly onStderr?: (kill: (signal: NodeJS.Signals) => void) => void
}

interface OutputOptions {
  /** Keep the lines that only slow work prints to standard error. They depend on the machine. */
  readonly keepsProgress?: true
}

function filterProgress(result: CommandResult, { keepsProgress }: OutputOptions): CommandResult {
  const progressLines = /^lightcone: (✗ .*|.* \[\d+ s\])\n/gm
  return keepsProgress ? result : { ...result, err: result.err.replace(progressLines, '') }
}

/** Runs the commands of all test files that share this process. */
let sharedProcess: ReusableProcess | undefined

/** Runs the built command line in a temporary folder. */
export class BuiltCommand {
  /** The working directory, which holds the test's user files. */
  readonly folder = mkdtempSync(join(tmpdir(), 'lightcone-cli-'))
  /** The file that Node runs. */
  readonly main = join(builtPackage(), 'dist/cli/main.js')
  /** With this, lightcone counts as installed globally and prints `npx lightcone` commands. */
  readonly installation = { npm_config_prefix: join(this.main, '../../..') }

  write(path: string, text: string): void {
    const file = join(this.folder, path)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
  }

  /** Symlinks a path of this repository into the folder. */
  link(path: string, projectPath: string): void {
    const linkPath = join(this.folder, path)
    mkdirSync(dirname(linkPath), { recursive: true })
    symlinkSync(resolve(projectPath), linkPath, 'junction')
  }

  read(path: string): Buffer {
    return readFileSync(join(this.folder, path))
  }

  /**
   * Runs the command to completion. Uses a shared process, which starts a command in milliseconds,
   * unless a `ProcessOptions` field is set.
   */
  run(
    args: readonly string[],
    options: RunOptions & ProcessOptions & OutputOptions = {},
  ): Promise<CommandResult> {
    const { head, closesStdout, closesStderr, coverage, maxFileBlocks, onStderr } = options
    const needsOwnProcess = [
      head,
      closesStdout,
      closesStderr,
      coverage,
      maxFileBlocks,
      onStderr,
    ].some((option) => option !== undefined)
    if (needsOwnProcess) return this.runInNewProcess(args, options)
    sharedProcess ??= new ReusableProcess(this.main)
    return sharedProcess
      .run(this.folder, args, {
        ...options,
        env: { ...this.installation, ...options.env },
      })
      .then((result) => filterProgress(result, options))
  }

  /** Runs the command in a new process, as users do. */
  runInNewProcess(
    args: readonly string[],
    {
      input = '',
      from = '.',
      env,
      head = false,
      closesStdout = false,
      closesStderr = false,
      coverage,
      maxFileBlocks,
      onStderr,
      ...output
    }: RunOptions & ProcessOptions & OutputOptions = {},
  ): Promise<CommandResult> {
    const node = [process.execPath, this.main, ...args]
    const [program, ...rest] =
      maxFileBlocks === undefined
        ? node
        : ['sh', '-c', `ulimit -f ${maxFileBlocks}; exec "$0" "$@"`, ...node]
    const child = spawn(program!, rest, {
      cwd: join(this.folder, from),
      env: {
        ...process.env,
        ...this.installation,
        ...env,
        ...(coverage !== undefined && { NODE_V8_COVERAGE: coverage }),
      },
    })
    let [out, err] = ['', '']
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      out += text
      if (head) child.stdout.destroy()
    })
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      if (err === '') onStderr?.((signal) => child.kill(signal))
      err += text
    })
    if (closesStdout) child.stdout.destroy()
    if (closesStderr) child.stderr.destroy()
    child.stdin.on('error', () => undefined)
    child.stdin.end(input)
    return new Promise((done) =>
      child.on('close', (code) => done(filterProgress({ code, out, err }, output))),
    )
  }

  /** Returns the source files of the modules that a run loaded, from its coverage folder. */
  loadedSources(coverage: string): string[] {
    const folder = join(this.folder, coverage)
    const dist = pathToFileURL(join(this.main, '../..')).href
    return readdirSync(folder).flatMap((file) => {
      const { result } = JSON.parse(readFileSync(join(folder, file), 'utf8')) as {
        readonly result: readonly { readonly url: string }[]
      }
      return result.flatMap(({ url }) =>
        url.startsWith(`${dist}/`) ? readSourcePaths(fileURLToPath(url)) : [],
      )
    })
  }

  remove(): void {
    rmSync(this.folder, { recursive: true })
  }
}

/** Returns the sources of a built module, relative to `src`. */
function readSourcePaths(module: string): string[] {
  if (module.endsWith('.cjs')) return []
  // The bundler's runtime and pure re-export modules have no source map.
  if (
    module.includes('rolldown-runtime') ||
    /^((im|ex)port .*\n*)+$/.test(readFileSync(module, 'utf8'))
  )
    return []
  const { sources } = JSON.parse(readFileSync(`${module}.map`, 'utf8')) as {
    readonly sources: string[]
  }
  return sources.map((source) => source.replace(/^.*\/src\//, ''))
}
