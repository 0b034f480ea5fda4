// The rules of .ci/lint. The console and the demo are ES modules that run in a browser.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
  js.configs.recommended,
  { files: ['**/*.js', '**/*.mjs'], languageOptions: { globals: globals.browser } },
];
