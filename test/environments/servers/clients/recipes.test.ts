import { it } from 'vitest'
import { checkRecipes, isSlow, recipes } from '../recipes.ts'

it('the slow recipes pass, and fail as shown after each diff', () => {
  checkRecipes(recipes.filter(isSlow))
})
