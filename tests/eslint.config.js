// ESLint rules for the console and the tests. Paths are relative to the repository's root.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    rules: {
      eqeqeq: ['error', 'smart'],
      'no-unused-vars': ['error', { ignoreRestSiblings: true }],
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  { ignores: ['api/console/**', '**/example/web/**'], languageOptions: { globals: globals.node } },
  { files: ['**/console/**', '**/example/web/**'], languageOptions: { globals: globals.browser } },
];
