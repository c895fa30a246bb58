// `response.writeInformation`, which Node.js 26.0 lacks.
import http from 'node:http'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { host, listening } from '../cases.mjs'

const server = http.createServer((_, response) => {
  response.sendDate = false
  response.writeInformation(102)
  response.writeInformation(110, { a: 1, b: ['2', '3'] })
  response.writeInformation(103, ['c', '4'])
  response.writeInformation(103, [['d', '5']])
  const codes = [[101], [200], [110, { 'a b': 1 }], [110, { a: '\n' }]].map((args) => {
    try {
      return response.writeInformation(...args)
    } catch (error) {
      return error.code
    }
  })
  response.end(codes.join())
})
const socket = net.connect(await listening(server), host)
socket.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
console.log(JSON.stringify(await text(socket)))
