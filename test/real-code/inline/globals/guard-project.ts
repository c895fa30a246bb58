import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const probe = join(import.meta.dirname, 'guard-probe.cjs')

export const importOrders = ['before', 'after'] as const

/**
 * Returns the files of a project in which `<order>.test.mjs` loads Node's modules before or after
 * lightcone, in every form, and fails if a guarded function escapes.
 * @param preamble Declares `test`, unless the runner has it as a global.
 * @param runNode Runs the version of Node whose exports the project imports.
 */
export function createGuardProject(
  preamble: string,
  runNode = (...args: string[]) => execFileSync(process.execPath, args, { encoding: 'utf8' }),
): Record<string, string> {
  const listing = 'JSON.stringify(require(process.argv[1]).listNames())'
  const modules: [string, string[]][] = JSON.parse(runNode('--print', listing, probe))
  const imports = modules.map(
    ([id, names], index) => `
      import default${index}, * as namespace${index} from 'node:${id}'
      import { ${names.map((name) => `${name} as ${name}${index}`)} } from 'node:${id}'
      forms.named['${id}'] = { ${names.map((name) => `get ${name}() { return ${name}${index} }`)} }
      forms.default['${id}'] = default${index}
      forms.namespace['${id}'] = namespace${index}
      forms.required['${id}'] = require('node:${id}')
      forms.copied['${id}'] = { ...require('node:${id}') }`,
  )
  const createTest = (order: string) => {
    const lines = [
      "import { forms } from './forms.mjs'",
      "import { simulated } from 'lightcone/inline'",
    ]
    // An early copy of a native function cannot be guarded, as docs/inline-limits.md says.
    if (order === 'before') lines.push('delete forms.copied.sqlite')
    else lines.reverse()
    return `${preamble}
      ${lines.join('\n')}
      import { listEscapes } from './guard-probe.cjs'
      test('no call escapes', async () => {
        const escapes = await listEscapes(simulated, forms)
        if (escapes.length > 0) throw new Error(escapes.join(', '))
      }, 600_000)`
  }
  return {
    'guard-probe.cjs': readFileSync(probe, 'utf8'),
    'forms.mjs': `import { createRequire } from 'node:module'
      const require = createRequire(import.meta.url)
      export const forms = { named: {}, default: {}, namespace: {}, required: {}, copied: {} }
      ${imports.join('\n')}`,
    ...Object.fromEntries(importOrders.map((order) => [`${order}.test.mjs`, createTest(order)])),
  }
}

/** For each runner, the preamble of a test file and the arguments of Node. */
export const runners = {
  node: { preamble: 'const test = (_, body) => body()', args: [] },
  vitest: {
    preamble: "import { test } from 'vitest'",
    args: ['node_modules/vitest/vitest.mjs', 'run'],
  },
  jest: {
    preamble: '',
    args: [
      '--experimental-vm-modules',
      'node_modules/jest/bin/jest.js',
      '--testRegex=test.mjs',
      '--preset=lightcone',
    ],
  },
}
