---
# The role also needs flip_key, the cluster's key from `flip key generate`. Keep that in a vault.

# A .deb or .rpm on the control node. Without it, flip comes from the repositories of each server.
flip_package_file: ""

# The version to get from a repository, such as 3.0.0~rc1. Without it, an installed flip stays as it is.
flip_version: ""

# The file or template that becomes /etc/flip/flip.json.
flip_config: flip.json

# Files on the control node that go into /etc/flip/scripts.
flip_scripts: []

# Further files for /etc/flip with mode 600, by name, such as witness_s3.conf or alert_mail.conf. Keep secrets in a vault.
flip_files: {}

# The host of your inventory on which the role sets up an account as the ssh witness, and how the servers reach it.
flip_witness_host: ""
flip_witness_address: "{{ hostvars[flip_witness_host].ansible_host | default(flip_witness_host) }}"
flip_witness_port: 22
flip_witness_user: flip-witness

# The unit of your service, or a list of units. flip starts after them, and at a shutdown hands its addresses over before they stop.
# Without a value, the order stays as it is.
flip_after:

# Whether the servers reboot in turn at night when an update asks for it. Without a value, the timer stays as it is.
flip_reboot_timer:

# How long a server may take until it is ready again.
flip_ready_timeout: 2m

# Set the next four for one run only, with -e.

# Lets the file remove an address, a server, a check, a user or a step, or weaken the protection against split brain.
flip_force: false

# Restarts each server, as after an update of Java.
flip_restart: false

# Restarts a server even if the cluster cannot spare it.
flip_allow_outage: false

# Confirms that the other server is switched off, so that a rebuilt witness may be set up without it.
flip_peer_is_off: false
