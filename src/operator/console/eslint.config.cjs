// The script `check` runs ESLint with this file, from the root of the tree.
const js = require("@eslint/js");
const hooks = require("eslint-plugin-react-hooks");
const { defineConfig } = require("eslint/config");
const typescript = require("typescript-eslint");

const MARKUP = "/^(dangerouslySetInnerHTML|innerHTML|outerHTML|insertAdjacentHTML)$/";

module.exports = defineConfig(
  js.configs.recommended,
  { rules: { eqeqeq: "error", "prefer-const": "error", "no-var": "error" } },
  // Tests run partly in Node.js and partly in the page, so both sets of globals occur in one file.
  { files: ["**/*.{js,mjs,cjs}"], rules: { "no-undef": "off" } },
  { files: ["tests/system/console/**/*.{ts,mts}"], extends: [typescript.configs.recommended] },
  {
    files: ["src/operator/console/**/*.{ts,tsx}"],
    extends: [typescript.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { project: "tsconfig.json", tsconfigRootDir: __dirname } },
    plugins: { "react-hooks": hooks },
    rules: {
      "react-hooks/rules-of-hooks": "error",
      "react-hooks/exhaustive-deps": "error",
      "@typescript-eslint/no-non-null-assertion": "error",
      "max-lines": ["error", 300],
      "max-lines-per-function": ["error", 70],
      "no-restricted-syntax": [
        "error",
        { selector: `:matches(Identifier, JSXIdentifier)[name=${MARKUP}]`, message: "Foreign text stays text." },
      ],
    },
  },
);
