import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

/** Returns all the names of each member. */
const listMembers = (text: string) =>
  text.split(/\r?\n/).flatMap((line) => {
    const [paths, ...names] = line.split(' ')
    return names.map((name) => paths!.split(',').map((path) => `${path} ${name}`))
  })

// If a new member reads a clock, draws randomness, schedules work, or reaches a file, process, thread
// or socket, then simulate or refuse it in inline nodes, programs and handlers. Afterwards, replace
// reviewed-members.txt with the output of list-members.cjs.
it('this Node.js has no member that is new to the guards', { tags: 'slow' }, () => {
  const reviewed = new Set(
    listMembers(readFileSync('test/real-code/inline/globals/reviewed-members.txt', 'utf8')).flat(),
  )
  const members = listMembers(
    execFileSync(
      process.execPath,
      ['--no-warnings', 'test/real-code/inline/globals/list-members.cjs'],
      {
        encoding: 'utf8',
      },
    ),
  )
  expect(members.flat()).toContain('crypto randomUUID')
  expect(members.filter((names) => !names.some((name) => reviewed.has(name)))).toEqual([])
})
