// Tests of what the page makes of a status. PageModulesTest runs them beside a copy of the page's modules.

import assert from "node:assert/strict";
import { test } from "node:test";
import { abridge } from "./model.js";

const effects = (length) => Array.from({ length }, () => ({ fields: {} }));
const placeholder = { fields: { omitted: "42" } };

test("the effects that the agent has left out are counted too", () => {
  assert.deepEqual(abridge([...effects(10), placeholder], 5), { named: effects(5), more: 47 });
});

test("a placeholder is never shown as an effect", () => {
  assert.deepEqual(abridge([...effects(2), placeholder], 5), { named: effects(2), more: 42 });
});
