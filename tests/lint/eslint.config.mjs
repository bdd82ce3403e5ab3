// ESLint's recommended rules. tests/lint/install puts the packages below build/.
import {createRequire} from "node:module";

const load = createRequire(new URL("../../build/linters/", import.meta.url));
const globals = load("globals");

export default [
  {files: ["**/!(*.*)"]},  // scripts without an extension
  load("@eslint/js").configs.recommended,
  {languageOptions: {globals: {...globals.browser, ...globals.node}}},
  {
    // These scripts are joined into one and share their names. tsc reports an undefined name.
    files: ["tools/reports/pictures/page/*.js"],
    languageOptions: {sourceType: "script"},
    rules: {"no-undef": "off", "no-unused-vars": ["error", {vars: "local"}]},
  },
];
