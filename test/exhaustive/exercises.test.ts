import { describe } from 'vitest'
import { longExercises, testExercise } from '../course/exercise-suite.ts'

describe.each(longExercises)('the exercise $name', testExercise)
