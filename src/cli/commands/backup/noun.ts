import { noun } from '../../command.js'

export const backup = noun('backup', 'Back up, test and restore whole stacks', [])
