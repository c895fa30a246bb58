const server = require('node:http').createServer()
const io = require('socket.io-1.4.5')(server)
const connect = require(process.env.VERSION)

function switchToNews(chat) {
  connect('http://127.0.0.1:3000/news').on('connect', () => process.exit(0))
  setTimeout(() => chat.disconnect(), 50)
}

io.of('/chat')
io.of('/news')
server.listen(3000, () => {
  const chat = connect('http://127.0.0.1:3000/chat')
  chat.on('connect', () => setTimeout(switchToNews, 100, chat))
})
setTimeout(() => {
  throw new Error('the second socket never connects')
}, 20_000)
