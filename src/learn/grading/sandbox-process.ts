import { createInterface } from 'node:readline'
import { createContext, runInContext } from 'node:vm'

// The sandbox process. It runs untrusted scripts in a `vm` context that has only the JavaScript
// built-ins. No object is passed in, since any object could be used to escape. The process itself
// may not access files or spawn children.
const context = createContext(Object.create(null))

for await (const line of createInterface({ input: process.stdin })) {
  const result: unknown = runInContext(JSON.parse(line), context, { filename: 'attempt.js' })
  if (typeof result === 'string') process.stdout.write(`${result}\n`)
}
