// Tests translated results. The translations are loaded after the scripts, as in a worker.
import assert from "node:assert/strict";
import { test } from "node:test";
import { speak } from "../../drawing/language.js";
import { compose } from "../compose.js";
import { predict } from "../predict.js";

speak({
  "your prediction": "你的预测",
  "the cluster": "集群",
  "line {line}: `{text}`: {who} prints something else": "第 {line} 行：`{text}`：{who}说的不是这个",
  "node 2 leads": "节点 2 是领导者",
});

test("a wrong prediction is reported in the reader's language", () => {
  const { lines } = predict({ says: "a\nb", whose: "the cluster" }, { "answer.txt": "a\nc" });
  assert.deepEqual(lines, [
    "✗ 你的预测   right up to and including line 1",
    "    第 2 行：`c`：集群说的不是这个",
  ]);
});

test("an exercise's expectations are translated", async () => {
  const node = { rewrite: (text) => ({ text }) };
  const expects = [{ name: "node 2 leads", finds: ["campaign", "m"], lacks: [] }];
  const { lines } = await compose(node, { expects }, { "answer.txt": "campaign 2" });
  assert.deepEqual(lines, ["✓ 节点 2 是领导者"]);
});
