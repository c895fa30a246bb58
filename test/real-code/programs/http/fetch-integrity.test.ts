import { expect, it } from 'vitest'
import { scenario, seconds } from '../../../../src/engine.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

// `edges.node.mjs` compares the other cases with Node.js.

it('integrity takes an algorithm in upper case, as in Node.js 26.15', () => {
  const n1 = inlineProgram(`require('http').createServer((_, response) => response.end()).listen(80)
    fetch('http://localhost', { integrity: 'SHA256-a' }).catch(({ cause }) => log(cause.message))`)
  const output = runAndGetOutput(scenario({ title: 'p', nodes: { n1 }, until: seconds(1) }))
  expect(output).toEqual(['integrity mismatch'])
})
