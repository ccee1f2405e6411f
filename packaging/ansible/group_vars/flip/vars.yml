---
flip_package_file: flip_1.0.0_all.deb
