// What ESLint holds against the JavaScript here: faults, not taste.
const host = ['process', 'console', 'Buffer', 'URL', 'WebSocket', 'TextEncoder', 'TextDecoder',
  'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'performance',
  'crypto', 'fetch', 'document', 'window', 'AbortSignal', 'Event', 'EventTarget', 'atob', 'btoa',
  'queueMicrotask'];
const rules = ['array-callback-return', 'constructor-super', 'eqeqeq', 'for-direction',
  'getter-return', 'no-async-promise-executor', 'no-class-assign', 'no-compare-neg-zero',
  'no-cond-assign', 'no-const-assign', 'no-constant-binary-expression', 'no-dupe-args',
  'no-dupe-class-members', 'no-dupe-else-if', 'no-dupe-keys', 'no-duplicate-case', 'no-empty',
  'no-fallthrough', 'no-func-assign', 'no-global-assign', 'no-import-assign', 'no-self-assign',
  'no-self-compare', 'no-shadow-restricted-names', 'no-sparse-arrays', 'no-this-before-super',
  'no-undef', 'no-unreachable', 'no-unsafe-finally', 'no-unsafe-negation', 'no-unused-vars',
  'no-var', 'prefer-const', 'use-isnan', 'valid-typeof'];

export default [{
  files: ['**/*.js', '**/*.mjs'],
  languageOptions: {
    ecmaVersion: 2022,
    sourceType: 'module',
    globals: Object.fromEntries(host.map((name) => [name, 'readonly'])),
  },
  rules: Object.fromEntries(rules.map((name) => [name, 'error'])),
}];
