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
        /**
         * Seconds for which a permit lasts, from 2 to 120. Default: 10.
         * A leader that gets no new permit hears `deselect` after two thirds of that.
         */
        ttl?: number | string;
        /** Seconds in which the work must end after a drain or `stop()`, from 0 to 600. Default: 10. */
        grace?: number | string;
    }

    /** The token is a decimal number that may exceed 2^53. Compare tokens as `BigInt`. */
    type LeaderListener = (value: string, id: string, token: string) => void;

    /** May return a promise, which is fulfilled when the work has ended. Other results are ignored. */
    type DeselectListener = (value: string, id: string, token: string) => unknown;

    type WaitReason =
        | 'no_agent'
        | 'no_permission'
        | 'no_answer'
        | 'no_permit'
        | 'no_quorum'
        | 'not_up'
        | 'drained'
        | 'resigned'
        | 'lost'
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
        /**
         * The lead is over: stop the work before you return, or return a promise of its end.
         * The process ends if that promise is late or rejected, or if a lost lock has no listener.
         */
        deselect: DeselectListener;
        /** Comes every half ttl while this candidate leads. */
        refresh: LeaderListener;
        /** Comes every half ttl while a leader is known. */
        ping: LeaderListener;
    }

    interface Participant<Events> extends EventEmitter {
        /** Connects, and keeps trying. Calls `done` once, when a leader is known. */
        start(done?: () => void): this;
        /** Leaves. A leader emits `deselect`, and frees its lock when the listeners have ended. */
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
        /** This candidate's fencing token, or null if it has no lock or has heard `deselect`. */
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
