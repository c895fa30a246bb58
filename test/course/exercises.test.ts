import { describe } from 'vitest'
import { shortExercises, testExercise } from './exercise-suite.ts'

describe.each(shortExercises)('the exercise $name', testExercise)
