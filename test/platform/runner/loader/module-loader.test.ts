import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ModuleLoader } from '../../../../src/platform/runner/loader/module-loader.ts'

describe.for(['module', 'commonjs'])('in a package of the type %s', { tags: 'slow' }, (type) => {
  function load(main: string) {
    const folder = mkdtempSync(join(tmpdir(), 'lightcone-imports-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const files = {
      'package.json': JSON.stringify({ type }),
      'tsconfig.json': JSON.stringify({ compilerOptions: { module: 'nodenext' } }),
      'money.ts': 'export const amount = 10\nexport let unset\nexport interface Price {}',
      'late.cjs': 'exports.add = () => { exports.late = 1 }',
      'main.ts': main,
    }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
    return new ModuleLoader().importFile(join(folder, 'main.ts'))
  }

  it.for([
    ['{ amont as amount }', 'amont'],
    ['amount', 'default'],
  ])('import %s is refused at its line', async ([clause, name]) => {
    const main = `\nimport ${clause} from './money.js'\nexport const pay = () => amount`
    await expect(load(main)).rejects.toMatchObject({
      message: `The requested module './money.js' does not provide an export named '${name}'`,
      line: 2,
    })
  })

  it('types, unset exports, members of a namespace and late exports are imported', async () => {
    const { values } = await load(`import { amount, unset, Price } from './money.js'
      import * as money_9 from './money.js'
      import { add, late } from './late.cjs'
      export { Price }
      export { Price as Cost } from './money.js'
      export default Price
      add()
      const price: Price = { Price: amount }
      export const values = [price.Price, unset, money_9.other, late]`)
    expect(values).toEqual([10, undefined, undefined, 1])
  })
})
