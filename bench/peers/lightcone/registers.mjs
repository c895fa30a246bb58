// Checks a register history: <file> <times>. Prints how many operations were found linearizable.
import { readFileSync } from 'node:fs'
import { checkLinearizability, registerModel } from 'lightcone'

const [file, times] = process.argv.slice(2)
const history = JSON.parse(readFileSync(file, 'utf8'))
let operations = 0
for (let time = 0; time < Number(times); time++)
  if (checkLinearizability(history, registerModel()).verdict === 'linearizable')
    operations += history.length
console.log(operations)
