// Replies to a request with the result of the async function body in its argument.

import { createServer } from 'node:http'
import { createRequire } from 'node:module'

const AsyncFunction = (async () => {}).constructor
const evaluate = new AsyncFunction('require', process.argv[2])

createServer(async (_, response) =>
  response.end(JSON.stringify(await evaluate(createRequire(import.meta.url)))),
).listen(80)
