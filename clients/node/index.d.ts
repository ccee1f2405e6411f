/// <reference types="node" />

import { EventEmitter } from 'node:events';

/**
 * Returns a controller, whose candidates and watchers share one connection to the agent.
 *
 * @param connection The path of the election socket, with a slash in it. Anything else, such as the
 *   addresses of etcd, means `FLIP_ELECT_SOCKET`, or else `/run/flip-elect/socket`.
 */
declare function vip(connection?: unknown): vip.Controller;

declare namespace vip {
    interface Controller {
        /**
         * Makes a candidate, which joins the election with `start()`.
         *
         * @param fn Runs when the candidate is first selected, and never again.
         * @throws TypeError or RangeError if an option is out of bounds.
         */
        (options: Options, fn?: LeaderListener): Candidate;

        /** Makes a watcher, which learns the leaders of a path after `start()`, and never leads. */
        watch(path: string): Watcher;
    }

    interface Options {
        /** 1 to 128 visible ASCII characters. */
        path: string;
        /** A label of at most 64 bytes. Default: host name, process id and a count. */
        id?: string | number;
        /** What the others learn about the leader, in at most 512 bytes. Default: empty. */
        value?: string | number;
        /** Seconds for which a paused leader keeps its lock, from 2 to 3600. Default: 10. */
        ttl?: number | string;
    }

    /** The token is a decimal number that may exceed 2^53. Compare tokens as `BigInt`. */
    type LeaderListener = (value: string, id: string, token: string) => void;

    type WaitReason =
        | 'no_agent'
        | 'no_permission'
        | 'no_answer'
        | 'no_permit'
        | 'no_quorum'
        | 'not_up'
        | 'drained'
        | 'limit'
        | 'closed';

    interface WatcherEvents {
        /** The path has a new leader. May lag, and may skip a leader. */
        change: LeaderListener;
        /** There is a new reason for waiting. Without a listener, the message goes to stderr. */
        wait: (reason: WaitReason, message: string) => void;
        /** The agent has refused the options. The candidate or watcher is stopped. */
        error: (error: Error & { code: string }) => void;
    }

    interface CandidateEvents extends WatcherEvents {
        /** This candidate leads: start the work. */
        select: LeaderListener;
        /** Stop the work before you return. Without a listener, a lost lock ends the process. */
        deselect: LeaderListener;
        /** Comes every half ttl while this candidate leads. */
        refresh: LeaderListener;
        /** Comes every half ttl while a leader is known. */
        ping: LeaderListener;
    }

    interface Participant<Events> extends EventEmitter {
        /** Connects, and keeps trying. Calls `done` once, when a leader is known. */
        start(done?: () => void): this;
        /** Leaves. A leader emits `deselect`, and then frees its lock at once. */
        stop(): void;
        /** The leader's id, or null if no leader is known. */
        id(): string | null;
        /** The leader's value, or null if no leader is known. */
        value(): string | null;

        on<E extends keyof Events>(event: E, listener: Events[E]): this;
        on(event: string | symbol, listener: never): this;
        once<E extends keyof Events>(event: E, listener: Events[E]): this;
        once(event: string | symbol, listener: never): this;
    }

    interface Watcher extends Participant<WatcherEvents> {}

    interface Candidate extends Participant<CandidateEvents> {
        /** Whether this candidate leads now. Reads the clocks at each call. */
        isSelected(): boolean;
        /** This candidate's fencing token, or null if it has no lock. */
        token(): string | null;
        /** This candidate's id. */
        localid(): string;
        /** This candidate's value. */
        localvalue(): string;
        /** This candidate's id and value, joined by `:::`. */
        localdata(): string;
    }
}

export = vip;
