#!/bin/sh
# Stands in for kubeadm and the kubelet on a host without containers. The real kubeadm is kubeadm.real.
#
#   kubeadm init --control-plane-endpoint HOST:PORT --apiserver-advertise-address IP --upload-certs
#   kubeadm join --control-plane-endpoint HOST:PORT --apiserver-advertise-address IP FIRST_IP
#
# Before a join, the caller copies the authorities of the first host into /etc/kubernetes/pki.
set -eu
cd /etc/kubernetes

# Runs the command of the API server's manifest for as long as that file is there.
kubelet() {
	manifest=manifests/kube-apiserver.yaml
	while sleep 0.2; do
		if [ ! -e $manifest ]; then
			systemctl kill kube-apiserver 2>/dev/null || true
			while [ ! -e $manifest ]; do sleep 0.2; done
			systemctl kill --signal=KILL kube-apiserver 2>/dev/null || true
		elif [ ! -e /run/systemd/transient/kube-apiserver.service ]; then
			# shellcheck disable=SC2046 # Each flag is a word.
			systemd-run --collect --unit=kube-apiserver -p StandardOutput=append:/run/kube-apiserver.log \
				kube-apiserver $(sed -n 's/^ *- --/--/p' $manifest)
		fi
	done
}

# The flags in kubeadm's manifest need a newer etcd than conda-forge has.
start_etcd() {
	tls=$PWD/pki/etcd
	systemd-run --unit=etcd etcd --name "$(hostname)" --data-dir /var/lib/etcd \
		--listen-client-urls "https://127.0.0.1:2379,https://$ip:2379" --advertise-client-urls "https://$ip:2379" \
		--listen-peer-urls "https://$ip:2380" --initial-advertise-peer-urls "https://$ip:2380" \
		--cert-file "$tls/server.crt" --key-file "$tls/server.key" --trusted-ca-file "$tls/ca.crt" \
		--peer-cert-file "$tls/peer.crt" --peer-key-file "$tls/peer.key" --peer-trusted-ca-file "$tls/ca.crt" "$@"
}

# Adds this host to etcd through the member $1, and prints all members. etcd refuses that for 5 s after the last change.
add_member() {
	until etcdctl --endpoints "https://$1:2379" --cacert pki/etcd/ca.crt --cert pki/etcd/peer.crt --key pki/etcd/peer.key \
		member add "$(hostname)" --peer-urls "https://$ip:2380" >/run/member; do sleep 1; done
	sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p' /run/member
}

[ "$1" != kubelet ] || kubelet
endpoint=$3
ip=$5
for phase in 'certs all' 'kubeconfig super-admin' 'control-plane apiserver'; do
	# shellcheck disable=SC2086 # A phase has two words.
	kubeadm.real init phase $phase "$2" "$endpoint" "$4" "$ip" --kubernetes-version "$(kubeadm.real version -o short)"
done
if [ "$1" = init ]; then
	start_etcd --initial-cluster "$(hostname)=https://$ip:2380"
else
	start_etcd --initial-cluster "$(add_member "$6")" --initial-cluster-state existing
fi
systemd-run --unit=kubelet "$0" kubelet
# Like kubeadm, goes on only when the endpoint answers.
until kubectl --kubeconfig super-admin.conf --request-timeout 3s get --raw /readyz; do sleep 1; done
