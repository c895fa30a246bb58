import net from 'node:net'

net.connect(process.argv[2], process.argv[3])
