---
# Each server has a key of its own, so no secret leaves a server. The witness is touched only if a server cannot use it.
# Exit code 3: the witness does not answer or is another one, and an agent has run here before.
- name: Try the witness
  ansible.builtin.shell: |
    [ {{ flip_witness_conf is changed }} = False ] && /usr/share/flip/scripts/witness_ssh.sh get flip-setup && exit
    [ -z "$(ls -A /var/lib/flip 2>/dev/null)" ] || exit 3
    exit 1
  register: flip_witness_trial
  changed_when: false
  failed_when: false

# A witness that is merely down must not hold up an urgent change. flip's own status reports it.
- name: See whether the host of the witness is up
  ansible.builtin.wait_for_connection:
    timeout: 10
  delegate_to: "{{ flip_witness_host }}"
  register: flip_witness_reach
  failed_when: false
  when: flip_witness_trial.rc == 3 and flip_witness_conf is not changed

- name: Note whether the witness has to be set up
  ansible.builtin.set_fact:
    flip_witness_is_down: "{{ flip_witness_reach.msg is defined }}"

- name: Say that the witness is down
  ansible.builtin.debug:
    msg: "{{ flip_witness_host }} does not answer, so the witness stays as it is. A crash of a server would now cause an outage."
  when: flip_witness_is_down

# Until both servers have the new settings, each could get the casting vote from another witness.
- name: Refuse to move only one server to another witness
  ansible.builtin.fail:
    msg: >-
      The settings of the witness have changed, so both servers must be in this run, without --limit or serial.
      If the other server is switched off, confirm that with -e flip_peer_is_off=true.
  when: flip_witness_trial.rc == 3 and flip_witness_conf is changed and ansible_play_batch | length < 2 and not flip_peer_is_off | bool

# If the other server has the casting vote and serves behind a partition, an empty witness would give that vote away again.
- name: Refuse a new witness while the servers are apart
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} cannot use the witness, and is not in contact with the other server. A rebuilt witness has
      forgotten who has the casting vote, so setting it up now could cause a split brain. Bring the servers into contact
      first. If the other server is switched off, confirm that with -e flip_peer_is_off=true.
  when: flip_witness_trial.rc == 3 and not flip_witness_is_down and not flip_is_in_contact and not flip_peer_is_off | bool

- name: Give this server an account on the witness
  when: flip_witness_trial.rc != 0 and not flip_witness_is_down
  block:
    - name: Install the ssh client
      ansible.builtin.package:
        name: "{{ 'openssh-client' if flip_uses_apt else 'openssh-clients' }}"

    - name: Make a key for the witness
      ansible.builtin.command:
        cmd: ssh-keygen -q -t ed25519 -N '' -C '' -f /etc/flip/witness_key
        creates: /etc/flip/witness_key

    - name: Read the public key
      ansible.builtin.command: ssh-keygen -y -f /etc/flip/witness_key
      register: flip_witness_key
      changed_when: false

    # Somebody who has broken into this server chooses its answers. A second line would be a login without the forced command.
    - name: Refuse anything but one public key
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} has not answered with one public key for /etc/flip/witness_key, so it gets no account on
          {{ flip_witness_host }}. Find out why, then delete that file, and the role makes a new key.
      when: flip_witness_key.stdout is not match(flip_public_key_pattern)

    # Any answer can also contain facts, and by default Ansible ranks those above the variables of the inventory.
    - name: Refuse facts that could choose the host or the account
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} has facts with the names of the role's variables: {{ flip_suspect_facts | join(', ') }}.
          Find out where they come from, and remove them.
      when: flip_suspect_facts | length > 0

    - name: Prepare the account
      delegate_to: "{{ flip_witness_host }}"
      throttle: 1
      block:
        # A password of * allows no login with a password, but does not lock the account either.
        - name: Create the account
          ansible.builtin.user:
            name: "{{ flip_witness_user }}"
            password: "*"
            update_password: on_create
            shell: /bin/sh

        # The account could put a link anywhere in its home, so root must not write there. Unlike become_user, su needs no sudo.
        # The label finds the line of a server that was rebuilt. Several clusters may share the account.
        - name: Install the witness script, and let the key of this server run nothing else
          ansible.builtin.shell:
            cmd: su -s /bin/sh -c {{ flip_commands | quote }} {{ flip_witness_user | quote }}
            stdin: "{{ lookup('ansible.builtin.file', role_path ~ '/files/witness_claim.sh') }}"
          changed_when: true
          vars:
            flip_line: >-
              restrict,command="cd flip-witness && sh witness_claim.sh" {{ flip_witness_key.stdout.split()[:2] | join(' ') }}
              {{ flip_witness_label }}
            flip_commands: |
              set -e
              umask 077
              cd
              mkdir -p .ssh flip-witness
              cat >flip-witness/.script
              mv flip-witness/.script flip-witness/witness_claim.sh
              cd .ssh
              touch authorized_keys
              grep -vF -e {{ flip_witness_label | quote }} authorized_keys >.keys || [ $? = 1 ]
              printf '%s\n' {{ flip_line | quote }} >>.keys
              mv .keys authorized_keys

        - name: Read the host keys of the witness
          ansible.builtin.shell: cut -d ' ' -f 1,2 /etc/ssh/ssh_host_*_key.pub
          register: flip_witness_host_keys
          changed_when: false

    # The running agent reads these files for each request, so they must not replace working ones before a test.
    - name: Test the new settings
      ansible.builtin.shell:
        cmd: |
          umask 077 && drafts=$(mktemp -d) && trap 'rm -r "$drafts"' EXIT && cd "$drafts" || exit
          cat >known_hosts
          printf '%s\n' "UserKnownHostsFile $drafts/known_hosts" {{ flip_witness_settings | quote }} >conf
          WITNESS_CONF=$drafts/conf /usr/share/flip/scripts/witness_ssh.sh flip-setup test
        stdin: "{{ flip_witness_known_hosts }}"
      changed_when: false

    - name: Write the files of the witness
      ansible.builtin.copy:
        content: "{{ item.content }}"
        dest: /etc/flip/{{ item.name }}
        owner: root
        group: root
        mode: "0600"
      loop:
        - name: witness_known_hosts
          content: "{{ flip_witness_known_hosts }}"
        - name: witness_ssh.conf
          content: "{{ flip_witness_settings }}"
      loop_control:
        label: "{{ item.name }}"
