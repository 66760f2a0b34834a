// The front page's simulation: a cluster, its client, the messages to draw, and the caption.
//
// The simulation starts in the middle of the third write, at the same moment every time. The build
// prints that moment as the picture that is shown until the scripts have loaded.

import { Client } from "./client.js";
import { Cluster } from "./cluster.js";
import { Network } from "./network.js";
import { STEP, Story } from "./story.js";
import { sentence } from "./words.js";

const FIRST_FRAME = 3700;
/** The cluster's clock stops for so many real milliseconds when a new caption appears. */
export const READING = 1300;
/** The speed of the cluster's clock while a message is on the screen. */
const SLOW_MOTION = 0.2;

export class Show {
  #hold = 0; // real milliseconds until the cluster's clock continues
  #held = ""; // the caption for which the clock was last stopped

  constructor(core) {
    this.cluster = new Cluster(core);
    this.network = new Network(this.cluster);
    this.client = new Client(this.cluster);
    this.story = new Story(this.cluster, this.client);
    this.cluster.run(FIRST_FRAME);
  }

  get caption() {
    return sentence(this.story.now);
  }

  /** Lets real time pass, at a pace at which every caption can be read. */
  pass(milliseconds) {
    if (this.caption !== this.#held) [this.#held, this.#hold] = [this.caption, READING];
    const held = Math.min(this.#hold, milliseconds);
    this.#hold -= held;
    const isMoving =
      this.network.flights.length || ["sent", "replied"].includes(this.client.current?.status);
    this.runToNextCaption((milliseconds - held) * (isMoving ? SLOW_MOTION : 1));
  }

  /** Runs the cluster for at most `limit` milliseconds, and stops when the caption changes. */
  runToNextCaption(limit) {
    const { cluster, caption } = this;
    const end = cluster.now + limit;
    while (cluster.now < end && this.caption === caption)
      cluster.run(Math.min(end, (Math.floor(cluster.now / STEP) + 1) * STEP));
  }
}
