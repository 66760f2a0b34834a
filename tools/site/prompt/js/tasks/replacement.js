// The exercise membership-api/replace-a-dead-member.
import { _, listed } from "../../../../drawing/language.js";
import { peerUrl } from "../cluster.js";
import { NAMES } from "../shell/words.js";

const APPLY_MS = 20; // for every connected member to apply the last change
const WANTED = ["a", "b", "d"];

export class Replacement {
  /** As of the last command: {name, id, isLearner, isAvailable}. */
  #members = [];
  #loss = null;

  constructor(vary) {
    this.words = { key: vary("roster/newest"), value: vary("green") };
  }

  async prepare(run) {
    run.cluster.crash("c");
    await this.afterCommand(run);
    this.deadId = this.#members.find(({ name }) => name === "c").id;
    run.say(_("The machine of member c has failed, and will not come back."));
  }

  refusal(name, args) {
    return name === "start" && args.includes("c") ? _("start: the machine of c has failed") : "";
  }

  /** Reads the member list from the most advanced voter, and counts the available voters. */
  async afterCommand(run) {
    const { cluster } = run;
    await cluster.sleep(APPLY_MS);
    const isAvailable = (name) => {
      const { isListening, isCut } = cluster.members.get(name) ?? {};
      return Boolean(isListening && !isCut);
    };
    const [source] = this.#members.length
      ? this.#members
          .filter(({ name, isLearner }) => !isLearner && isAvailable(name))
          .map(({ name }) => ({ name, ...cluster.look(name) }))
          .sort((x, y) => y.applied - x.applied)
      : [{ name: "a" }];
    const list = source && (await run.request("/cluster/member/list", {}, source.name));
    const members = list?.members.map(({ ID: id, peerURLs, isLearner }) => {
      const name = NAMES.find((each) => peerURLs.includes(peerUrl(each))) ?? peerURLs.join();
      return { name, id, isLearner };
    });
    this.#members = (members ?? this.#members).map((member) => ({
      ...member,
      isAvailable: isAvailable(member.name),
    }));
    const voters = this.#members.filter(({ isLearner }) => !isLearner);
    const counts = { count: voters.filter((each) => each.isAvailable).length, all: voters.length };
    if (this.#loss || 2 * counts.count > counts.all) return;
    const problem = _("The quorum is lost: {count} of {all} voters are available.", counts);
    this.#loss = { problem, line: run.line };
    run.say(problem);
  }

  goals(run) {
    return [[_("d replaces c, and the quorum is never lost"), this.#loss ?? this.#failure(run)]];
  }

  #failure({ calls }) {
    const members = this.#members;
    const call = calls.findLast(({ story }) => story?.isChange);
    const last = (verb) => calls.findLast(({ path }) => path === `/cluster/member/${verb}`);
    const d = members.find(({ name }) => name === "d");
    if (members.some(({ id }) => id === this.deadId))
      return { problem: _("The dead member is still in the member list."), call: last("remove") };
    if (!d) return { problem: _("No member has the peer URL of d."), call: last("add") };
    if (!d.isAvailable) return { problem: _("Member d is not running, or is cut off.") };
    if (d.isLearner) {
      const problem = /in sync/.test(last("promote")?.story?.end?.text)
        ? _("This promotion came before d had started and caught up, so d is still a learner.")
        : _("Member d is still a learner, so it has no vote.");
      return { problem, call: last("promote") ?? last("add") };
    }
    const names = members.map(({ name }) => name).sort();
    if (names.join() !== WANTED.join())
      return { problem: _("The members are {names}.", { names: listed(names) }), call };
    const absent = members.find(({ isAvailable }) => !isAvailable);
    if (absent) return { problem: _("Member {name} is not running, or is cut off.", absent) };

    const { key, value } = this.words;
    const writes = calls.filter((each) => each.mayStore(key, value));
    if (writes.some((each) => each.member === "d" && each.response && each.hasStored(key)))
      return null;
    const problem = _("Member d has not acknowledged a write of {value} to {key}.", this.words);
    return { problem, call: writes.at(-1) };
  }
}
