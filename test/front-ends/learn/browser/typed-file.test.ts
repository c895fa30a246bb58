import { readdirSync, readFileSync } from 'node:fs'
import ts from 'typescript-6'
import { beforeAll, expect, test } from 'vitest'
import { TypedFile } from '../../../../src/front-ends/learn/browser/typed-file.ts'

const library = 'node_modules/typescript-6/lib'
const declared = `
  interface Context {
    /** Sends a message. */
    send(to: string, message: object): void
  }
  export declare function boot(handler: (ctx: Context) => void): void`

let file: TypedFile
beforeAll(() => {
  const language = readdirSync(library).filter((name) =>
    /^lib\.(es|decorators).*\.d\.ts$/.test(name),
  )
  file = new TypedFile(ts, {
    ...Object.fromEntries(
      language.map((name) => [`/${name}`, readFileSync(`${library}/${name}`, 'utf8')]),
    ),
    '/lightcone/lightcone.d.ts': declared,
  })
})

const text = "import { boot } from 'lightcone'\nboot((ctx) => ctx.send('bob', {}))\n"

test('type errors are reported with their position and message', () => {
  expect(file.getDiagnostics(text)).toEqual([])
  expect(file.getDiagnostics(text.replace('send', 'sent'))).toEqual([
    { from: 51, to: 55, message: "Property 'sent' does not exist on type 'Context'." },
  ])
  expect(file.getDiagnostics('')).toEqual([])
})

test("the sandbox's globals are declared, and no others", () => {
  expect(file.getDiagnostics('console.log(structuredClone(crypto.randomUUID()).length)')).toEqual(
    [],
  )
  expect(file.getDiagnostics('setTimeout')).toHaveLength(1)
})

test('completions and hover include documentation', () => {
  expect(file.getCompletions(text, 51)).toEqual([{ label: 'send', type: 'method' }])
  expect(file.describeCompletion(text, 51, 'send')).toContain('Sends a message.')
  expect(file.quickInfo(text, 52)).toMatchObject({ from: 51, to: 55 })
})
