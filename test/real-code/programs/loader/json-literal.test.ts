import { join } from 'node:path'
import { inspect } from 'node:util'
import { expect, it } from 'vitest'
import { compileProgramFile } from '../../../../src/real-code/programs/loader/compiler.ts'
import { runProgram, writeProject, writeTempFile } from '../inline-programs.ts'

function compileJson(text: string) {
  const { run, jsonLiteral } = compileProgramFile(writeTempFile(text, 'data.json'))
  function load() {
    const module = { exports: Object() }
    run(module.exports, null, module)
    return module.exports
  }
  return { load, isLiteral: jsonLiteral !== undefined }
}

it.each([
  ['numbers', '[-0, 1e999, -1E-999, 0.1, 12345678901234567890]', true],
  ['repeated and numeric keys', '{"b": 1, "2": [], "a": {}, "1": null, "b": {"c": 2}}', true],
  ['escapes', '["\\/\\ud800\\u0000", "\u2028", "//# sourceURL=x"]', true],
  ['one value', '\r\n"use strict"\n', true],
  ['the key __proto__', '[{"__proto__": {"a": 1}}]', false],
  ['that key with an escape', '{"\\u005f_proto__": null}', false],
  ['that key twice in a replaced value', '{"a": {"__proto__": 1, "__proto__": 2}, "a": 3}', false],
  ['deep nesting', '['.repeat(100) + ']'.repeat(100), false],
  ['a long text', `"${'x'.repeat(2_000_000)}"`, false],
])('a JSON module with %s has the value that JSON.parse gives', (_, text, isLiteral) => {
  const compiled = compileJson(text)
  expect(compiled.isLiteral).toBe(isLiteral)
  expect(compiled.load()).toStrictEqual(JSON.parse(text))
  expect(inspect(compiled.load())).toBe(inspect(JSON.parse(text)))
})

it('each load of a JSON module gets its own objects', () => {
  const { load } = compileJson('{"a": {"list": ["x"], "share": 0.5}}')
  for (let count = 0; count < 100; count++) {
    const { a } = load()
    expect(a).toEqual({ list: ['x'], share: 0.5 })
    a.list[0] = 'y'
    a.share++
  }
})

it('JavaScript in a JSON file is an error that the program can catch', () => {
  const root = writeProject({
    'main.js': `try { require('./data.json') } catch (error) { console.log(error.name) }`,
    'data.json': '{ a: 1 }',
  })
  expect(runProgram(join(root, 'main.js'))).toEqual(['SyntaxError'])
})
