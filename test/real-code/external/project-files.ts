import { readFileSync } from 'node:fs'
import type { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { courseFiles } from '../../front-ends/learn/grading/counting-course.ts'

const read = (file: string) => readFileSync(new URL(file, import.meta.url), 'utf8')

/** Writes ids.ts, which runs the counter with the given options. */
export function writeScenario(project: BuiltCommand, options: object, faults = ''): void {
  for (const file of ['counting.ts', 'programs/counter.mjs']) project.write(file, read(file))
  project.write(
    'ids.ts',
    `import { crashes, ms } from 'lightcone'
import { createCounter, createCounting } from './counting.ts'
export default createCounting(createCounter()(${JSON.stringify(options)}), { faults: [${faults}] })`,
  )
}

/** Writes a course, and a student's answer that runs the counter with the given options. */
export function writeLabAnswer(project: BuiltCommand, options: object): void {
  for (const [path, text] of Object.entries(courseFiles)) project.write(`course/${path}`, text)
  project.write('student/labs/counter/counter.mjs', read('programs/counter.mjs'))
  project.write(
    'student/labs/counter/index.ts',
    `import { external } from 'lightcone/external'
const counter = external([${JSON.stringify(process.execPath)}, 'counter.mjs'])
export const server = () => counter(${JSON.stringify(options)})`,
  )
}
