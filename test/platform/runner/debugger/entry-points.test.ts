import { expect, test } from 'vitest'
import { ScriptOutline } from '../../../../src/platform/runner/debugger/entry-points.ts'
import { compileScript } from '../../../../src/real-code/programs/loader/compiler.ts'

test("a program that resumes in a catch block begins at the user's first statement", () => {
  const source = 'async function save(io) { try { await io.write() } catch { io.undo() } }'
  const { code } = compileScript('/app/save.js', source)
  const [first] = [...new ScriptOutline(code).entryPoints.keys()]
    .filter((offset) => offset > code.indexOf('catch'))
    .sort((a, b) => a - b)
  expect(code.slice(first)).toMatch(/^io\.undo\(\)/)
})
