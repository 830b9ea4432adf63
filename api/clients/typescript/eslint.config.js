// For the TypeScript sources. tests/eslint.config.js covers the JavaScript.
import tseslint from 'typescript-eslint';

export default [
  ...tseslint.configs.recommendedTypeChecked,
  { languageOptions: { parserOptions: { projectService: true } } },
  { ignores: ['src/schema.ts'] },
];
