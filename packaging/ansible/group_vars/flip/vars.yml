---
flip_package_file: flip_1.0.0~rc1_all.deb
