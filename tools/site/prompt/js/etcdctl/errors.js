// The ways in which a command ends early.

/** The exit statuses of etcdctl. */
export const EXIT = { error: 1, connection: 2, input: 3, feature: 4, canceled: 5, usage: 128 };

/** An error that etcdctl prints after "Error: ". `code` is the gRPC code of a failed call. */
export class Failure extends Error {
  constructor(message, status = EXIT.error, code = undefined) {
    super(message);
    Object.assign(this, { status, code });
  }
}

/** Something that the real program can do and this page cannot. The message is translated. */
export class Lack extends Error {}

export const SIGNAL = { INT: 2, KILL: 9, TERM: 15 };

/** Ctrl-C or `kill`. */
export class Killed extends Error {
  constructor(signal) {
    super(`signal ${signal}`);
    this.signal = signal;
  }
}

export function fail(message, status) {
  throw new Failure(message, status);
}

export function lack(message) {
  throw new Lack(message);
}

/** Returns the error if it is a Failure, and throws it otherwise. For use in `catch`. */
export function failure(error) {
  if (error instanceof Failure) return error;
  throw error;
}

/** Returns a `catch` handler that changes a Failure's exit status, and optionally its message. */
export const failAs =
  (status, reword = (message) => message) =>
  (error) =>
    fail(reword(failure(error).message), status);
