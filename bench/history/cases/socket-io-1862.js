// A socket connects, although another one of its client disconnects.
import { races } from 'lightcone'
import { runProgram } from '../single-process.js'

export const versions = ['socket.io-client-1.3.7', 'socket.io-client-1.4.5']
export const faults = [races()]

export const createBody = (version) => runProgram('socket-io-1862', version)
