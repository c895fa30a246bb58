import { spawnSync } from 'node:child_process'
import { relative, resolve } from 'node:path'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

const config = `export default { test: {
  server: { deps: { external: [/dist/] } },
  reporters: ['default', ['json', { outputFile: 'report.json' }]],
  testTimeout: 600_000,
  isolate: false,
  maxWorkers: 1,
} }`

export interface FileResult {
  readonly errors: string
  /** What the file has printed to standard error. */
  readonly notes: string
}

/** A user's project, whose test files all run in one process of vitest. */
export class VitestProject extends BuiltCommand {
  constructor() {
    super()
    this.link('node_modules/lightcone', builtPackage())
    this.link('node_modules/vitest', 'node_modules/vitest')
    this.write('package.json', '{}')
    this.write('vitest.config.mjs', config)
  }

  runNode(args: readonly string[], env: Record<string, string> = {}) {
    return spawnSync(process.execPath, args, {
      cwd: this.folder,
      env: { ...process.env, NO_COLOR: '1', TZ: 'UTC', ...env },
      encoding: 'utf8',
    })
  }

  /** `files` has the result of each test file, by its path without `.test.mjs`. */
  runTests(env: Record<string, string> = {}, ...flags: string[]) {
    const args = [resolve('node_modules/vitest/vitest.mjs'), 'run', ...flags]
    const { status, stderr } = this.runNode(args, env)
    const blocks = stderr.match(/^stderr \| .*?\n\n/gms) ?? []
    const files: Record<string, FileResult> = {}
    for (const file of JSON.parse(String(this.read('report.json'))).testResults) {
      const path = relative(this.folder, file.name).replaceAll('\\', '/')
      const tests: { failureMessages: string[] }[] = file.assertionResults
      files[path.replace('.test.mjs', '')] = {
        errors: file.message + tests.flatMap(({ failureMessages }) => failureMessages).join('\n'),
        notes: blocks.filter((block) => block.startsWith(`stderr | ${path}`)).join(''),
      }
    }
    return { status, stderr, files }
  }
}
