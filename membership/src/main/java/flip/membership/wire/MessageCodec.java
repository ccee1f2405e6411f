package flip.membership.wire;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;

/** Writes and reads one message as bytes. */
final class MessageCodec {
    private static final int PING = 0;
    private static final int ACK = 1;
    private static final int RELAY = 2;
    private static final int PREPARE = 3;
    private static final int PROMISED = 4;
    private static final int ACCEPT = 5;
    private static final int ACCEPTED = 6;
    private static final int REFUSED = 7;
    private static final int CHOSEN = 8;
    private static final int VIEW_WANTED = 9;
    private static final int CONFIGURATION_WANTED = 10;
    private static final int CONFIGURATION_OFFERED = 11;
    private static final int EXCLUSION_REQUEST = 12;
    private static final int RECOVERY_ASKED = 13;
    private static final int RECOVERY_ANSWERED = 14;
    private static final int LAST_WILL = 15;
    private static final int CONTACTS = 16;
    private static final int KEYS_WANTED = 17;
    private static final int KEYS_OFFERED = 18;
    private static final int VALIDATION_REQUEST = 19;
    private static final int VALIDATION_RESULT = 20;
    private static final int LINK_REPORT = 21;
    private static final int STATE_REFUSED = 22;
    private static final int PING_REPORT = 23;
    private static final int PATH_TEST = 24;
    private static final int PATH_TEST_ANSWER = 25;
    private static final int LAST_SERVED = 26;
    private static final int ACQUIRED = 27;
    private static final int WITNESS_TESTED = 28;
    private static final int LINGERING = 29;
    private static final int ROUTER_REPORT = 30;
    private static final int FAILED_RELEASES = 31;

    /** The index in this list is what is written. */
    private static final ImmutableList<Message.PingResult.Verdict> VERDICTS =
            ImmutableList.copyOf(Message.PingResult.Verdict.values());

    private static final WireList<Message.PingResult> PING_RESULTS = new WireList<>(
            "results of pings",
            Message.PingReport.MAX_RESULTS,
            9,
            (out, result) -> {
                out.fixed(result.target());
                out.octet(VERDICTS.indexOf(result.verdict()));
            },
            in -> new Message.PingResult(
                    in.fixed("the target of a ping"),
                    VERDICTS.get(in.choice(VERDICTS.size() - 1, "the result of a ping"))));

    private static final WireList<ServerId> UNREACHED = new WireList<>(
            "unreached servers", Message.PathTest.MAX_UNREACHED, 2, WireWriter::id, in -> in.id("an unreached server"));

    private static final WireList<Message.LingeringAddress> LINGERING_ADDRESSES = new WireList<>(
            "lingering addresses",
            Message.Lingering.MAX_ADDRESSES,
            3,
            (out, address) -> {
                out.text(address.datum(), ViewCodec.MAX_NAME_LENGTH);
                out.text(address.nextHop(), Message.LingeringAddress.MAX_NEXT_HOP_BYTES);
                out.number(address.connections());
            },
            in -> new Message.LingeringAddress(
                    in.text("a lingering address", ViewCodec.MAX_NAME_LENGTH),
                    in.text("a next hop", Message.LingeringAddress.MAX_NEXT_HOP_BYTES),
                    in.number("a number of connections")));

    private static final WireList<Message.FailedCheck> FAILED_CHECKS = new WireList<>(
            "failed checks",
            Message.ValidationResult.MAX_FAILED_CHECKS,
            3,
            (out, check) -> {
                out.text(check.system(), ViewCodec.MAX_NAME_LENGTH);
                out.octet(check.index());
                out.text(check.reason(), HealthCondition.MAX_REASON_BYTES);
            },
            in -> new Message.FailedCheck(
                    readName(in),
                    in.octet("the index of a check"),
                    in.text("a check's reason", HealthCondition.MAX_REASON_BYTES)));

    private static final WireList<Message.FailedDown> FAILED_DOWNS = new WireList<>(
            "failed releases",
            Message.FailedReleases.MAX_ENTRIES,
            3,
            (out, down) -> {
                out.text(down.system(), ViewCodec.MAX_NAME_LENGTH);
                out.text(down.datum(), ViewCodec.MAX_NAME_LENGTH);
                out.text(down.reason(), HealthCondition.MAX_REASON_BYTES);
            },
            in -> new Message.FailedDown(
                    readName(in), readName(in), in.text("the error of a script", HealthCondition.MAX_REASON_BYTES)));

    /** Longest key in bytes. No configuration file is longer. */
    private static final int MAX_KEY_LENGTH = 4 * 1024 * 1024;

    private static final WireList<String> KEYS = new WireList<>(
            "keys",
            Message.KeysOffered.MAX_KEYS,
            1,
            (out, key) -> out.text(key, MAX_KEY_LENGTH),
            in -> in.text("a key", MAX_KEY_LENGTH));

    /** Longest configuration in bytes: UTF-8 needs at most three for one Java character. */
    static final int MAX_CONFIGURATION = 3 * ClusterConfig.MAX_BYTES;

    private static final String PADDING = " ".repeat(Message.PathTest.PADDING_BYTES);

    private MessageCodec() {}

    /** Writes kind, header and body. The kind comes first, so a reader can refuse early. */
    static void writeMessage(WireWriter out, Message message) {
        out.octet(kind(message.body()));
        HeaderCodec.write(out, message.header());
        writeBody(out, message.body());
    }

    static Message readMessage(WireReader in) throws WireException {
        int kind = in.octet("a message's kind");
        Header header = HeaderCodec.read(in);
        return new Message(header, readBody(in, kind));
    }

    /** Reads the message within a relay: only a ping or an ack, so relays cannot be nested. */
    private static Message readInner(WireReader relay) throws WireException {
        WireReader in = relay.part("a relayed message");
        int kind = in.choice(ACK, "the kind of a relayed message, a ping or an ack,");
        Header header = HeaderCodec.read(in);
        return new Message(header, kind == PING ? new Message.Ping() : readAck(in));
    }

    private static int kind(Message.Body body) {
        return switch (body) {
            case Message.Ping _ -> PING;
            case Message.Ack _ -> ACK;
            case Message.Relay _ -> RELAY;
            case Message.Prepare _ -> PREPARE;
            case Message.Promised _ -> PROMISED;
            case Message.Accept _ -> ACCEPT;
            case Message.Accepted _ -> ACCEPTED;
            case Message.Refused _ -> REFUSED;
            case Message.Chosen _ -> CHOSEN;
            case Message.ViewWanted _ -> VIEW_WANTED;
            case Message.ConfigurationWanted _ -> CONFIGURATION_WANTED;
            case Message.ConfigurationOffered _ -> CONFIGURATION_OFFERED;
            case Message.ExclusionRequest _ -> EXCLUSION_REQUEST;
            case Message.RecoveryAsked _ -> RECOVERY_ASKED;
            case Message.RecoveryAnswered _ -> RECOVERY_ANSWERED;
            case Message.LastWill _ -> LAST_WILL;
            case Message.Contacts _ -> CONTACTS;
            case Message.LinkReport _ -> LINK_REPORT;
            case Message.RouterReport _ -> ROUTER_REPORT;
            case Message.KeysWanted _ -> KEYS_WANTED;
            case Message.KeysOffered _ -> KEYS_OFFERED;
            case Message.ValidationRequest _ -> VALIDATION_REQUEST;
            case Message.ValidationResult _ -> VALIDATION_RESULT;
            case Message.StateRefused _ -> STATE_REFUSED;
            case Message.PingReport _ -> PING_REPORT;
            case Message.PathTest _ -> PATH_TEST;
            case Message.PathTestAnswer _ -> PATH_TEST_ANSWER;
            case Message.LastServed _ -> LAST_SERVED;
            case Message.Acquired _ -> ACQUIRED;
            case Message.WitnessTested _ -> WITNESS_TESTED;
            case Message.Lingering _ -> LINGERING;
            case Message.FailedReleases _ -> FAILED_RELEASES;
            case Message.Unknown unknown -> unknown.kind();
        };
    }

    private static void writeBody(WireWriter out, Message.Body body) {
        switch (body) {
            case Message.Ack ack -> {
                out.fixed(ack.pingNumber());
                writeGrant(out, ack.grant());
            }
            case Message.Relay relay -> {
                out.id(relay.target());
                WireWriter inner = new WireWriter();
                writeMessage(inner, relay.inner());
                out.part(inner);
            }
            case Message.Prepare prepare -> {
                writeRound(out, prepare.round());
                ChangeCodec.CHANGES.write(out, prepare.changes());
            }
            case Message.Promised promised -> {
                writeRound(out, promised.round());
                writeBallot(out, promised.acceptedBallot());
                ViewCodec.write(out, promised.accepted());
                ViewCodec.writeSecond(out, promised.accepted(), promised.knownView());
                ChangeCodec.VOTES.write(out, promised.votes());
            }
            case Message.Accept accept -> {
                writeRound(out, accept.round());
                ViewCodec.write(out, accept.view());
            }
            case Message.Accepted accepted -> writeRound(out, accepted.round());
            case Message.Refused refused -> {
                writeRound(out, refused.round());
                writeBallot(out, refused.promised());
            }
            case Message.Chosen chosen -> ViewCodec.write(out, chosen.view());
            case Message.ConfigurationWanted wanted -> ViewCodec.writeConfigVersion(out, wanted.configVersion());
            case Message.ConfigurationOffered offered -> {
                ViewCodec.writeConfigVersion(out, offered.configVersion());
                out.text(offered.text(), MAX_CONFIGURATION);
            }
            case Message.ExclusionRequest request -> {
                out.number(request.incarnation());
                ViewCodec.EXCLUSIONS.write(out, request.exclusions());
                ConditionCodec.write(out, request.conditions());
            }
            case Message.Contacts contacts -> out.text(contacts.text(), Message.Contacts.MAX_BYTES);
            case Message.LinkReport report -> {
                out.fixed(report.segment());
                out.flag(report.hearsYou());
                out.flag(report.hearsOthers());
                out.flag(report.everHeard());
            }
            case Message.RouterReport report -> {
                out.fixed(report.segment());
                out.flag(report.isAnswered());
            }
            case Message.KeysWanted wanted -> out.fixed(wanted.nonce());
            case Message.KeysOffered offered -> {
                out.fixed(offered.nonce());
                KEYS.write(out, offered.secrets());
            }
            case Message.ValidationRequest request -> {
                out.fixed(request.nonce());
                out.text(request.text(), MAX_CONFIGURATION);
            }
            case Message.ValidationResult result -> {
                out.fixed(result.nonce());
                out.text(result.refusal(), Message.ValidationResult.MAX_REFUSAL_BYTES);
                FAILED_CHECKS.write(out, result.failedChecks());
            }
            case Message.StateRefused refused -> {
                out.fixed(refused.sequenceNumber());
                out.flag(refused.hasQuorum());
            }
            case Message.WitnessTested tested -> {
                out.number(tested.generation());
                out.id(tested.winner());
            }
            case Message.RecoveryAsked asked -> {
                RecoveryCodec.write(out, asked.recovery());
                ViewCodec.writeConfigVersion(out, asked.configVersion());
                out.flag(asked.ordered());
            }
            case Message.RecoveryAnswered answered -> {
                out.fixed(answered.orderDigest());
                out.flag(answered.ordered());
                out.text(answered.refusal(), Message.RecoveryAnswered.MAX_REFUSAL_LENGTH);
            }
            case Message.PingReport pings -> PING_RESULTS.write(out, pings.results());
            case Message.PathTest test -> {
                out.text(test.isLong() ? PADDING : "", Message.PathTest.PADDING_BYTES);
                UNREACHED.write(out, test.unreached());
            }
            case Message.PathTestAnswer answer -> out.flag(answer.wasLong());
            case Message.LastServed served -> {
                out.text(served.system(), ViewCodec.MAX_NAME_LENGTH);
                out.duration(served.ago());
            }
            case Message.Acquired acquired -> {
                out.text(acquired.system(), ViewCodec.MAX_NAME_LENGTH);
                out.text(acquired.group(), ViewCodec.MAX_NAME_LENGTH);
                out.duration(acquired.gap());
            }
            case Message.Lingering lingering -> {
                out.text(lingering.system(), ViewCodec.MAX_NAME_LENGTH);
                LINGERING_ADDRESSES.write(out, lingering.addresses());
            }
            case Message.FailedReleases failed -> FAILED_DOWNS.write(out, failed.entries());
            case Message.Ping _, Message.ViewWanted _, Message.LastWill _, Message.Unknown _ -> {}
        }
    }

    private static String readName(WireReader in) throws WireException {
        return in.text("the name of a system or group", ViewCodec.MAX_NAME_LENGTH);
    }

    private static Message.Body readBody(WireReader in, int kind) throws WireException {
        return switch (kind) {
            case PING -> new Message.Ping();
            case ACK -> readAck(in);
            case RELAY -> new Message.Relay(in.id("a relay's target"), readInner(in));
            case PREPARE -> new Message.Prepare(readRound(in), ChangeCodec.CHANGES.read(in));
            case PROMISED -> readPromised(in);
            case ACCEPT -> new Message.Accept(readRound(in), ViewCodec.read(in));
            case ACCEPTED -> new Message.Accepted(readRound(in));
            case REFUSED -> new Message.Refused(readRound(in), readBallot(in));
            case CHOSEN -> new Message.Chosen(ViewCodec.read(in));
            case VIEW_WANTED -> new Message.ViewWanted();
            case LINK_REPORT ->
                new Message.LinkReport(
                        in.fixed("a segment"),
                        in.flag("whether the receiver is heard"),
                        in.flag("whether others are heard"),
                        in.flag("whether anybody was heard"));
            case ROUTER_REPORT ->
                new Message.RouterReport(in.fixed("a segment"), in.flag("whether the router answers"));
            case CONTACTS -> new Message.Contacts(in.text("contacts", Message.Contacts.MAX_BYTES));
            case KEYS_WANTED -> new Message.KeysWanted(in.fixed("a nonce"));
            case KEYS_OFFERED -> new Message.KeysOffered(in.fixed("a nonce"), KEYS.read(in));
            case VALIDATION_REQUEST -> new Message.ValidationRequest(in.fixed("a nonce"), readConfigurationText(in));
            case VALIDATION_RESULT ->
                new Message.ValidationResult(
                        in.fixed("a nonce"),
                        in.text("a refusal", Message.ValidationResult.MAX_REFUSAL_BYTES),
                        FAILED_CHECKS.read(in));
            case STATE_REFUSED ->
                new Message.StateRefused(in.fixed("the refused sequence number"), in.flag("whether there is a quorum"));
            case PING_REPORT -> new Message.PingReport(PING_RESULTS.read(in));
            case PATH_TEST ->
                new Message.PathTest(
                        !in.text("padding", Message.PathTest.PADDING_BYTES).isEmpty(), UNREACHED.read(in));
            case PATH_TEST_ANSWER -> new Message.PathTestAnswer(in.flag("whether the test was long"));
            case LAST_SERVED -> new Message.LastServed(readName(in), in.duration("the time since the last good try"));
            case ACQUIRED -> new Message.Acquired(readName(in), readName(in), in.duration("a gap"));
            case LINGERING -> new Message.Lingering(readName(in), LINGERING_ADDRESSES.read(in));
            case FAILED_RELEASES -> new Message.FailedReleases(FAILED_DOWNS.read(in));
            case WITNESS_TESTED ->
                new Message.WitnessTested(in.number("the generation of a test"), in.id("the winner of a test"));
            case LAST_WILL -> new Message.LastWill();
            case CONFIGURATION_WANTED -> new Message.ConfigurationWanted(ViewCodec.readConfigVersion(in));
            case CONFIGURATION_OFFERED ->
                new Message.ConfigurationOffered(ViewCodec.readConfigVersion(in), readConfigurationText(in));
            case EXCLUSION_REQUEST ->
                new Message.ExclusionRequest(
                        in.number("the incarnation that asks"), ViewCodec.EXCLUSIONS.read(in), ConditionCodec.read(in));
            case RECOVERY_ASKED ->
                new Message.RecoveryAsked(
                        RecoveryCodec.read(in),
                        ViewCodec.readConfigVersion(in),
                        in.flag("whether the order must be followed"));
            case RECOVERY_ANSWERED ->
                new Message.RecoveryAnswered(
                        in.fixed("the digest of the recovery order"),
                        in.flag("whether the order had to be followed"),
                        in.text("a refusal", Message.RecoveryAnswered.MAX_REFUSAL_LENGTH));
            default -> new Message.Unknown(kind);
        };
    }

    private static Message.Promised readPromised(WireReader in) throws WireException {
        Round round = readRound(in);
        Ballot acceptedBallot = readBallot(in);
        View accepted = ViewCodec.read(in);
        return new Message.Promised(
                round, acceptedBallot, accepted, ViewCodec.readSecond(in, accepted), ChangeCodec.VOTES.read(in));
    }

    private static Message.Ack readAck(WireReader in) throws WireException {
        return new Message.Ack(in.fixed("the sequence number of the ping"), readGrant(in));
    }

    private static void writeGrant(WireWriter out, LeaseGrant grant) {
        out.number(grant.generation());
        out.number(grant.incarnation());
        out.duration(grant.length());
    }

    private static LeaseGrant readGrant(WireReader in) throws WireException {
        long generation = in.number("a grant's generation");
        long incarnation = in.number("a grant's incarnation");
        Duration length = in.duration("a grant's length");
        return new LeaseGrant(generation, incarnation, length);
    }

    private static void writeRound(WireWriter out, Round round) {
        out.fixed(round.clusterId());
        out.number(round.generation());
        writeBallot(out, round.ballot());
    }

    private static Round readRound(WireReader in) throws WireException {
        return new Round(in.fixed("a round's cluster id"), in.number("a round's generation"), readBallot(in));
    }

    static void writeBallot(WireWriter out, Ballot ballot) {
        out.number(ballot.counter());
        out.text(ballot.proposer(), ServerId.MAX_BYTES);
    }

    static Ballot readBallot(WireReader in) throws WireException {
        return new Ballot(in.number("a ballot's counter"), in.idOrEmpty("a ballot's proposer"));
    }

    static String readConfigurationText(WireReader in) throws WireException {
        String text = in.text("a configuration", MAX_CONFIGURATION);
        if (text.length() > ClusterConfig.MAX_BYTES) {
            throw in.refusal(
                    "a configuration has at most " + ClusterConfig.MAX_BYTES + " characters, not " + text.length());
        }
        return text;
    }
}
