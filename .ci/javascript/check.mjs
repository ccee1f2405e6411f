// Runs ESLint on the JavaScript files below the working directory that are not exempt, and checks the types of those
// that are not tests. bin/check-js starts it.

import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { ESLint } from "eslint";
import ts from "typescript";
import config, { WEB_UI } from "./eslint.config.mjs";

const STRICT = { allowJs: true, checkJs: true, strict: true, noEmit: true, target: "es2022" };
const BROWSER = { module: "es2022", moduleResolution: "bundler", lib: ["es2023", "dom", "dom.iterable"], types: [] };
const NODE = { module: "node16", lib: ["es2023"], types: ["node"], typeRoots: ["node_modules/@types"] };

/**
 * Returns what `tsc --checkJs` says about these files. The command itself would also report on the exempt files that
 * they import, so we ask the compiler about each file instead.
 *
 * @param {string[]} files
 * @param {object} platform the compiler options for the place where the files run
 */
function typeErrors(files, platform) {
  if (files.length === 0) return [];
  const here = fileURLToPath(new URL(".", import.meta.url));
  const { options, errors } = ts.convertCompilerOptionsFromJson({ ...STRICT, ...platform }, here);
  const program = ts.createProgram(files, options);
  return [...errors, ...files.flatMap((file) => ts.getPreEmitDiagnostics(program, program.getSourceFile(file)))];
}

const eslint = new ESLint({ overrideConfigFile: true, overrideConfig: config });
const results = await eslint.lintFiles(".");
const lintCount = results.flatMap((result) => result.messages).length;
if (lintCount > 0) console.log(await (await eslint.loadFormatter()).format(results));

const sources = results.map((result) => relative(".", result.filePath)).filter((file) => !file.includes("/test/"));
const errors = [
  ...typeErrors(sources.filter((file) => file.startsWith(WEB_UI)), BROWSER),
  ...typeErrors(sources.filter((file) => !file.startsWith(WEB_UI)), NODE),
];
process.stdout.write(ts.formatDiagnostics(errors, ts.createCompilerHost({})));

console.log(`ESLint: ${lintCount} problems in ${results.length} files`);
console.log(`TypeScript: ${errors.length} problems in ${sources.length} files`);
process.exitCode = lintCount + errors.length === 0 ? 0 : 1;
