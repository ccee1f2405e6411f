// The rules of ESLint. Paths start at the root of the repository, where bin/check-js runs.

import { readFileSync } from "node:fs";
import js from "@eslint/js";
import globals from "globals";

/** The web UI runs in a browser, and all other files run in Node. */
export const WEB_UI = "agent/daemon/src/main/resources/flip/agent/ui/";

/** The files that are older than the checks. */
export const EXEMPT = readFileSync(new URL("exempt.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => line !== "" && !line.startsWith("#"));

/** @type {import("eslint").Linter.Config[]} */
export default [
  { ignores: ["**/target/", ".git/", "site/", ...EXEMPT] },
  js.configs.recommended,
  { rules: { eqeqeq: ["error", "smart"], "no-var": "error", "prefer-const": "error" } },
  { files: [`${WEB_UI}**/*.{js,mjs}`], languageOptions: { globals: globals.browser } },
  { files: ["**/*.mjs"], ignores: [`${WEB_UI}**`], languageOptions: { globals: globals.nodeBuiltin } },
  {
    files: ["**/*.{js,cjs}"],
    ignores: [`${WEB_UI}**`],
    languageOptions: { sourceType: "commonjs", globals: globals.node },
  },
];
