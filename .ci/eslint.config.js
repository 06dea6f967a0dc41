const { configs } = require('@eslint/js');
const globals = require('globals');

module.exports = [
  configs.recommended,
  // The console looks for control characters to distinguish text from binary values.
  { rules: { 'no-control-regex': 'off' }, languageOptions: { globals: globals.browser } },
  { files: ['**/src/test/**/*.js', 'jmh-benchmarks/bin/polling'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
];
