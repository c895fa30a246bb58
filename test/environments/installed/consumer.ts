import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { minVersion } from 'semver'
import { extractFiles, readManual } from '../../product/docs/pages.ts'

const { engines } = JSON.parse(readFileSync('package.json', 'utf8'))
export const lowestNodeVersion = minVersion(engines.node)!.version

export interface VitestReport {
  readonly numPassedTests: number
  readonly numFailedTests: number
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly failureMessages: readonly string[] }[]
  }[]
}

/** A user's project, in a folder of its own. */
export class Consumer {
  readonly folder = mkdtempSync(join(realpathSync(tmpdir()), 'lightcone-consumer-'))
  private environment = process.env

  constructor(manifest: Record<string, unknown> = {}) {
    this.write('package.json', JSON.stringify({ type: 'module', ...manifest }))
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true })
    writeFileSync(join(this.folder, path), text)
  }

  /** Copies a file or folder from this repository. */
  copy(path: string, to: string): void {
    cpSync(path, join(this.folder, to), { recursive: true })
  }

  /** Installs a version of Node.js from npm, and returns the folder of its executable. */
  installNode(version: string): string {
    const name = `node-${version}`
    this.run('npm', 'install', `${name}@npm:node-${process.platform}-${process.arch}@${version}`)
    return join(this.folder, 'node_modules', name, 'bin')
  }

  /** Puts the Node.js in `folder` first on the PATH. */
  useNode(folder: string): void {
    this.environment = { ...process.env, PATH: `${folder}${delimiter}${process.env.PATH}` }
  }

  /** Returns the command's standard output. Throws with its full output if it fails. */
  run(command: string, ...args: string[]): string {
    const options = {
      cwd: this.folder,
      env: this.environment,
      encoding: 'utf8',
      stdio: 'pipe',
    } as const
    return execFileSync(command, args, options)
  }

  /** Runs a test file with the project's vitest and returns the JSON report. */
  vitestReport(file: string): VitestReport {
    const vitest = join(this.folder, 'node_modules/vitest/vitest.mjs')
    const report = join(this.folder, 'report.json')
    rmSync(report, { force: true })
    const args = ['run', file, '--reporter=json', `--outputFile=${report}`, '--root', this.folder]
    const options = { cwd: this.folder, env: this.environment, encoding: 'utf8' } as const
    const { stdout, stderr } = spawnSync('node', [vitest, ...args, '--testTimeout=600000'], options)
    if (!existsSync(report))
      throw new Error(`Expected a report of vitest's, got: ${stdout}${stderr}`)
    return JSON.parse(readFileSync(report, 'utf8'))
  }

  /**
   * Saves a file as a, b and c under `vitest --watch`. Returns what the tests saw and whether
   * threads were reused.
   */
  runWatchMode(loadedBy: string): unknown {
    this.copy('test/environments/installed/watched.mjs', 'watched.mjs')
    return JSON.parse(this.run('node', 'watched.mjs', loadedBy).trim().split('\n').at(-1)!)
  }

  /** Type-checks a module with this repository's compiler and returns its output. */
  compile(code: string, options: Record<string, unknown>): string {
    this.write('consumer.ts', code)
    const compilerOptions = {
      strict: true,
      noEmit: true,
      skipLibCheck: false,
      target: 'es2023',
      ...options,
    }
    this.write('tsconfig.json', JSON.stringify({ compilerOptions, files: ['consumer.ts'] }))
    try {
      return this.run('node', resolve('node_modules/typescript/bin/tsc'), '-p', 'tsconfig.json')
    } catch (error) {
      return (error as { stdout: string }).stdout
    }
  }

  remove(): void {
    rmSync(this.folder, { recursive: true })
  }
}

/** Returns the guide's lock server, its tests, and the server with the guide's fix applied. */
export function readGuideLock(): {
  readonly lock: string
  readonly tests: string
  readonly fixed: string
} {
  const guide = readManual().find(({ path }) => path === 'docs/guide.md')!
  const [lock, tests] = extractFiles(guide).map(({ text }) => text) as [string, string]
  const fixed = lock.replace(
    '({ holder: null }),',
    "({ holder: null }),\n  persistent: ['holder'],",
  )
  return { lock, tests, fixed }
}

/** The ways in which `watched.mjs` loads a saved file, and whether the pool keeps its threads. */
export const watchModeCases = [
  { loadedBy: 'import', areKept: true },
  { loadedBy: 'vi.importActual of a file that moves', areKept: true },
  { loadedBy: 'import of a file that is no longer mocked', areKept: true },
  { loadedBy: 'import of a file whose mock was never imported', areKept: true },
  { loadedBy: 'require of CommonJS', areKept: false },
  { loadedBy: 'require of JSON', areKept: false },
  { loadedBy: 'require of an ES module', areKept: false },
  { loadedBy: 'require in a test that replaces URL', areKept: false },
  { loadedBy: 'server.deps.external', areKept: false },
  { loadedBy: 'viteModuleRunner: false', areKept: false },
]
