# bin/package fills this in, and names the folder with the files in the macro "staged".

# The native library of JNA is there for each processor, and must stay as it is.
%global _binaries_in_noarch_packages_terminate_build 0
%global __os_install_post %{nil}
%global _build_id_links none

Name: flip
Version: @VERSION@
Release: 1
Summary: Failover of floating IPs and jobs, by quorum
License: MIT AND Apache-2.0 AND EPL-2.0
Group: System Environment/Daemons
Packager: @MAINTAINER@
BuildArch: noarch
AutoReqProv: no
Requires: java-25-headless
Requires: coreutils, curl, findutils, grep, iproute, nftables, sed, util-linux

%description
flip moves floating IPs (VIPs) between Linux servers when one of them fails.
The servers decide by majority who is down, which prevents a split brain. flip
can also keep a job running on one server at a time, and elect a leader for
other programs.

%install
mkdir -p %{buildroot}/etc/flip %{buildroot}/var/cache/flip
cp -a "%{staged}" %{buildroot}/usr
install -D -m 644 "%{staged}"/share/flip/needrestart.conf %{buildroot}/etc/needrestart/conf.d/flip.conf
# An installation without documents keeps these.
mkdir -p %{buildroot}/usr/share/licenses/flip
cp -a "%{staged}"/share/doc/flip/LICENSE "%{staged}"/share/doc/flip/licenses/* %{buildroot}/usr/share/licenses/flip

%pre
@FUNCTIONS@
require_java || exit 1
stop_agent systemctl stop

%preun
@FUNCTIONS@
if [ "$1" -eq 0 ]; then
    stop_agent systemctl stop
    ! command -v systemctl >/dev/null || systemctl --no-reload --quiet disable flip.service flip-reboot.timer
fi

%postun
@FUNCTIONS@
if [ "$1" -eq 0 ]; then
    clean_up
fi

%posttrans
@FUNCTIONS@
# Only now are the files of the old version gone.
set_up

%files
%dir /etc/flip
%dir /etc/needrestart
%dir /etc/needrestart/conf.d
%config(noreplace) /etc/needrestart/conf.d/flip.conf
%dir /var/cache/flip
/usr/bin/flip
/usr/lib/flip
/usr/lib/systemd/system/flip.service
/usr/lib/systemd/system/flip-reboot.service
/usr/lib/systemd/system/flip-reboot.timer
/usr/lib/sysusers.d/flip.conf
/usr/lib/tmpfiles.d/flip.conf
/usr/share/bash-completion/completions/flip
/usr/share/flip
%doc /usr/share/man/man1/*
%doc /usr/share/doc/flip
%license /usr/share/licenses/flip

%changelog
* @DATE@ @MAINTAINER@ - @VERSION@-1
- See CHANGELOG.md.
