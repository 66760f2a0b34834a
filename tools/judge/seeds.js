// Varies an exercise at the prompt by a course's seed, for the page and for the terminal.

/** Up to here, a varied number keeps its two digits. */
const NUMBER_SHIFTS = 40;

/** Replaces each word of `varies` in a text. A number is shifted, and a name gets the seed. */
export function varied(text, { varies, seed }) {
  if (!seed) return text;
  return text.replace(new RegExp(`\\b(?:${varies.join("|")})\\b`, "g"), (word) =>
    /^\d+$/.test(word) ? Number(word) + (seed % NUMBER_SHIFTS) : `${word}_${seed}`,
  );
}

/** Varies a starter or a solution. The grader reads the seed from the first line. */
export const variedScript = (text, exercise) =>
  exercise.seed ? `# Variant ${exercise.seed}\n${varied(text, exercise)}` : text;
