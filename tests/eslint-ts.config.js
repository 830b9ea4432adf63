// ESLint rules for the tests' TypeScript. Its types exist only while a test runs, so no rule needs them.
import { createRequire } from 'node:module';

const requireOfClient = createRequire(new URL('../api/clients/typescript/package.json', import.meta.url));

export default [
  ...requireOfClient('typescript-eslint').configs.recommended,
  { rules: { '@typescript-eslint/no-unused-vars': 'off' } }, // such a variable tests its type
];
