---
flip_package_file: flip_1.0.0~rc2_all.deb
