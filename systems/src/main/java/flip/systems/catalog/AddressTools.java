package flip.systems.catalog;

/**
 * Recognizes flip's own programs for addresses by their configured names, with or without a folder and {@code .sh}. It
 * looks at no file, because defaults depend on the answer, and all servers must arrive at the same ones.
 */
public final class AddressTools {
    private AddressTools() {}

    public static boolean isDriver(String name) {
        return is("ip_driver", name);
    }

    public static boolean isDown(String name) {
        return is("ip_down", name);
    }

    /** Returns whether a name is {@code ip_up} or {@code ip_driver}, whose data are addresses. */
    public static boolean acquires(String name) {
        return is("ip_up", name) || isDriver(name);
    }

    public static boolean contains(String name) {
        return acquires(name) || isDown(name);
    }

    private static boolean is(String tool, String name) {
        String file = name.substring(name.lastIndexOf('/') + 1);
        return file.equals(tool) || file.equals(tool + ".sh");
    }
}
