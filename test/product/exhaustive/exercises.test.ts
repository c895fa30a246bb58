import { exercises, testExercises } from '../../course/exercise-suite.ts'

testExercises(exercises.filter(({ isLab }) => !isLab))
