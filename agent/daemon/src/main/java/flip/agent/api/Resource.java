package flip.agent.api;

import com.google.gson.annotations.SerializedName;
import flip.agent.os.IpAddress;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;

/** What the data of a system are, as far as flip knows. */
public enum Resource {
    @SerializedName("address")
    ADDRESS,
    @SerializedName("job")
    JOB,
    @SerializedName("datum")
    DATUM;

    /** Looks at each datum of the system, so keep the result. */
    public static Resource of(SystemSpec system) {
        if (system.firstStep().step() == Step.JOB) {
            return JOB;
        }
        return system.data().allMatch(datum -> IpAddress.ofDatum(datum.id()).isPresent()) ? ADDRESS : DATUM;
    }

    /** Names a datum for people: "address 10.0.0.50", "job backup" or "storage/db". */
    public String describe(DatumName name) {
        String full = name.system().equals(name.datum()) ? name.datum() : name.toString();
        return switch (this) {
            case ADDRESS -> "address " + name.datum();
            case JOB -> "job " + full;
            case DATUM -> full;
        };
    }
}
