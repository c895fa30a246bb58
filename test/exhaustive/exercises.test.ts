import { describe } from 'vitest'
import { longExercises, testExercise } from '../course/as-they-say.ts'

describe.each(longExercises)('the exercise $name', testExercise)
