import { describe } from 'vitest'
import { shortExercises, testExercise } from './as-they-say.ts'

describe.each(shortExercises)('the exercise $name', testExercise)
