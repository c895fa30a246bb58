import { readFileSync } from 'node:fs'
import { afterAll, expect, inject, it } from 'vitest'
import { readManual } from '../../product/docs/pages.ts'
import { Consumer } from './consumer.ts'

const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'))
const consumer = new Consumer({
  dependencies: {
    '@types/node': devDependencies['@types/node'],
    '@vitest/eslint-plugin': '1.6.27',
    eslint: '10.17.0',
    'fast-check': devDependencies['fast-check'],
    lightcone: `file:${inject('tarball')}`,
    typescript: '6.0.3',
    'typescript-eslint': '8.78.0',
    vitest: devDependencies.vitest,
  },
})
afterAll(() => consumer.remove())

const runEslint = `import { ESLint } from 'eslint'
const [{ messages }] = await new ESLint().lintFiles('consumer.ts')
console.log(JSON.stringify(messages))`

it("types and the manual's lint configuration report each mistake, and no correct line", () => {
  const { blocks } = readManual().find(({ path }) => path === 'docs/diagnostics.md')!
  consumer.write(
    'eslint.config.js',
    blocks.find(({ info }) => info === 'js eslint.config.js')!.text,
  )
  consumer.run('npm', 'install', '--no-audit', '--no-fund')
  const code = readFileSync('test/environments/installed/linted-code.txt', 'utf8')
  const typeErrors = consumer.compile(code, { module: 'nodenext', skipLibCheck: true })
  const messages = JSON.parse(consumer.run('node', '--input-type=module', '--eval', runEslint))
  for (const [index, text] of code.split('\n').entries()) {
    const reporters = messages
      .filter(({ line }) => line === index + 1)
      .map(({ ruleId }) => ruleId?.split('/').at(-1))
    if (typeErrors.includes(`consumer.ts(${index + 1},`)) reporters.push('tsc')
    const [, expected] = text.split(' // ')
    if (expected === undefined) expect.soft(reporters, text).toEqual([])
    else expect.soft(reporters, text).toContain(expected)
  }
})
