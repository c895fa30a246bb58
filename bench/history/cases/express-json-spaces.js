// Each response has the format that its request asked for.
import { races } from 'lightcone'
import { runProgram } from '../single-process.js'

export const versions = ['express-4.16.2']
export const symptom = /wrong format/
export const faults = [races()]

export const createBody = (version) => runProgram('express-json-spaces', version)
