---
flip_package_file: flip_3.0.0~rc1_all.deb
flip_witness_host: nas
flip_after: [haproxy.service]
flip_reboot_timer: false
