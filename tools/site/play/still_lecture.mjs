// Prints the picture of a <lecture-run>. The input is the argument of LectureFrames, with `words`.
import { readFileSync } from "node:fs";
import { speak } from "../../drawing/language.js";
import { LectureFrames } from "./js/lecture/frames.js";

const request = JSON.parse(readFileSync(0, "utf8"));
speak(request.words);
try {
  console.log(new LectureFrames(request).html);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
