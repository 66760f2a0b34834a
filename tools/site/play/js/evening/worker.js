// The worker in which the reader's code runs. It answers each order with {done} or {failure}, and
// may send {progress} before that.
//
//   {what: "check", tester, program, step}   done: {trace}, without a trace if the step passes
//   {what: "begin", program, features, size} starts a live cluster
//   {what: "act", method, values}            calls a method of the live cluster's Network

import { speak } from "../../../../drawing/language.js";
import { Network } from "./network.js";
import { ReaderNode } from "./node.js";
import { findFailure } from "./tester.js";

const LARGEST_SEED = 2 ** 31 - 1;
Error.stackTraceLimit = 64; // a crash inside the standard library is far from the reader's function

let network;
const takeUpdate = () => {
  const { now, flight, timeout } = network;
  return { events: network.take(), now, flight, timeout };
};

const ANSWERS = {
  async check({ tester, program, step }) {
    const modules = await Promise.all([tester, program].map((each) => WebAssembly.compile(each)));
    return { trace: await findFailure(...modules, step, (progress) => postMessage({ progress })) };
  },
  async begin({ program, features, size }) {
    const module = await WebAssembly.compile(program);
    const nodes = Array.from({ length: size }, () => new ReaderNode(module, features));
    network = new Network(nodes, () => 1 + Math.floor(Math.random() * LARGEST_SEED));
    return takeUpdate();
  },
  act({ method, values }) {
    network[method](...values);
    return takeUpdate();
  },
};

self.onmessage = async ({ data }) => {
  if (data.words) speak(data.words);
  try {
    postMessage({ done: await ANSWERS[data.what](data) });
  } catch (error) {
    postMessage({ failure: String(error.message ?? error) });
  }
};
