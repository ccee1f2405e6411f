---
# The role also needs flip_key, the cluster's key from `flip key generate`. Keep that in a vault.

# A .deb or .rpm on the control node. Without it, flip comes from the repositories of each server.
flip_package_file: ""

# The version to get from a repository, such as 1.0.0. Without it, an installed flip stays as it is.
flip_version: ""

# The file or template that becomes /etc/flip/flip.json.
flip_config: flip.json

# Files on the control node that go into /etc/flip/scripts.
flip_scripts: []

# How long a server may take until it is ready again.
flip_ready_timeout: 2m

# Set the next three for one run only, with -e.

# Lets the file remove an address or a server, or weaken the protection from two owners.
flip_force: false

# Restarts each server, as after an update of Java.
flip_restart: false

# Restarts a server even if the cluster cannot spare it.
flip_allow_outage: false
