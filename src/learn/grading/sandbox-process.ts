import { createInterface } from 'node:readline'
import { createContext, runInContext } from 'node:vm'

// What runs here may be anybody's: it sees a language, and nothing of the machine. It gets no object from outside, by
// which it could reach more; and the process around it may neither read nor write files, nor start others.
const room = createContext(Object.create(null))

for await (const line of createInterface({ input: process.stdin })) {
  const answer: unknown = runInContext(JSON.parse(line), room, { filename: 'attempt.js' })
  if (typeof answer === 'string') process.stdout.write(`${answer}\n`)
}
