// Issues tickets over HTTP. With the bug, a crash can lose the count.
import { fsyncSync, openSync, readFileSync, writeSync } from 'node:fs'
import { createServer } from 'node:http'

const file = openSync('count', 'a')
let count = readFileSync('count').length

createServer((_request, response) => {
  writeSync(file, '.')
  if (!process.env.BUG) fsyncSync(file)
  response.end(`${++count}`)
}).listen(80)
