// Runs ESLint on the JavaScript files below the working directory that are not exempt, and checks the types of those
// that are not tests. bin/check-js starts it.

import { spawnSync } from "node:child_process";
import { join, relative } from "node:path";
import { ESLint } from "eslint";
import config, { EXEMPT, WEB_UI } from "./eslint.config.mjs";

const MODULES = join(import.meta.dirname, "node_modules");
const STRICT = ["--allowJs", "--checkJs", "--strict", "--noEmit", "--target", "esnext", "--pretty", "false"];
const BROWSER = ["--module", "esnext", "--moduleResolution", "bundler", "--lib", "esnext,dom"];
const NODE = ["--module", "nodenext", "--lib", "esnext", "--types", "node", "--typeRoots", join(MODULES, "@types")];

/**
 * Returns what `tsc --checkJs` says about these files, without its reports on the exempt files that they import.
 *
 * @param {string[]} files
 * @param {string[]} platform the compiler options for the place where the files run
 */
function typeErrors(files, platform) {
  if (files.length === 0) return [];
  const tsc = spawnSync(join(MODULES, ".bin/tsc"), [...STRICT, ...platform, ...files], { encoding: "utf8" });
  if (tsc.status !== 0 && !tsc.stdout) throw tsc.error ?? new Error(`tsc failed: ${tsc.stderr}`);
  // A report goes on in indented lines.
  const reports = tsc.stdout.match(/^\S.*\n( .*\n)*/gm) ?? [];
  return reports.filter((report) => !EXEMPT.some((file) => report.startsWith(`${file}(`)));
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
process.stdout.write(errors.join(""));

console.log(`ESLint: ${lintCount} problems in ${results.length} files`);
console.log(`TypeScript: ${errors.length} problems in ${sources.length} files`);
process.exitCode = lintCount + errors.length === 0 ? 0 : 1;
