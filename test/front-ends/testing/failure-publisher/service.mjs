import { createServer } from 'node:http'
import { complaint, select } from './routes.mjs'

createServer((request, response) => {
  if (request.url !== '/fail') return request.resume().on('end', () => response.end('ok'))
  for (const line of select('log')) console.log(line)
  for (const data of [...select('message'), ...select('state')]) console.log(data)
  throw new Error(complaint)
}).listen(80)
