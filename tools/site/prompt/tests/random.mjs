/** Returns seeded choices: `below(n)`, `chance(p)`, `pick(items)` and `some(items, p)`. */
export function randomOf(seed) {
  let state = seed * 7919 + 1;
  const next = () => (state = (state * 48271) % 2147483647) / 2147483647;
  const below = (count) => Math.floor(next() * count);
  const chance = (probability) => next() < probability;
  return {
    below,
    chance,
    pick: (items) => items[below(items.length)],
    some: (items, probability) => items.filter(() => chance(probability)),
  };
}
