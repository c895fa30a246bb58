import { expect, it } from 'vitest'
import { scenario, seconds } from '../../../../src/engine.ts'
import { inlineProgram, runAndGetOutput, runProgram, writeTempFile } from '../inline-programs.ts'

function runTwice(code: string): string[][] {
  const world = scenario({ title: 'One', nodes: { n1: inlineProgram(code) }, until: seconds(1) })
  return [runAndGetOutput(world, 1), runAndGetOutput(world, 2)]
}

it("gives a sloppy function its process's global object as `this`", () => {
  const [first, second] = runTwice(`
    const count = function () { return (this.starts = (this.starts || 0) + 1) }
    const make = function () { return new this.Map([[1, 2]]).size }
    const inArrow = function () { return (() => this)() }
    const strict = function () { 'use strict'; return this }
    log(count(), starts, make(), inArrow() === globalThis, strict(), count.call({ starts: 7 }))`)
  expect(first).toEqual(['1 1 1 true undefined 8'])
  expect(second).toEqual(first)
  expect(globalThis).not.toHaveProperty('starts')
})

it('has Array.fromAsync on every version of Node', () => {
  const [lines] = runTwice(`
    async function* rows() { try { yield 1; await new Promise((done) => setTimeout(done, 5)); yield 2 } finally { log('closed') } }
    Array.fromAsync(rows(), async (row, index) => row + index).then(log)
      .then(() => Array.fromAsync({ length: 1, 0: Promise.resolve('a') })).then(log)
      .then(() => Array.fromAsync(rows(), () => { throw 'failed' })).catch(log)`)
  expect(lines).toEqual(['closed', '[ 1, 3 ]', "[ 'a' ]", 'closed', 'failed'])
})

it.each([
  ['', ['a']],
  ["console.log('b')", ['a', 'b']],
  ["console.log('b'); await (0); console.log('c')", ['a', 'b', 'c']],
])('runs each statement once after a top-level await of an object literal (%#)', (rest, lines) => {
  const code = `await { async start() { console.log('a') } }['start']()\n${rest}`
  expect(runProgram(writeTempFile(code, 'main.mjs'))).toEqual(lines)
})

it('runs a catch block within a `with` whose object claims every name', () => {
  const [lines] = runTwice(`
    const evaluate = new Function('scope', 'with (scope) try { throw 1 } catch { return "caught" }')
    log(evaluate(new Proxy({}, { has: () => true })))`)
  expect(lines).toEqual(['caught'])
})

it('gives a function with a catch block a text that runs outside its process', () => {
  const [[text]] = runTwice(`log(String(() => { try { throw 1 } catch { return 'caught' } }))`)
  expect(new Function(`return ${text}`)()()).toBe('caught')
})
