---
- name: Upgrade or restart {{ flip_server }}
  when: flip_may_continue
  any_errors_fatal: false
  block:
    # A drained or unhealthy server would not become ready again, and nothing fails over during a pause.
    - name: Check that {{ flip_server }} is ready now
      ansible.builtin.command: flip wait --ready --timeout 10s
      check_mode: false
      changed_when: false
      when: not flip_allow_outage | bool

    # The retries give this server time to hear that the previous one is back, and both servers time to test the witness.
    - name: Ask whether the cluster can spare {{ flip_server }}
      ansible.builtin.command: flip status --json
      register: flip_status
      until: flip_status.rc > 2 or flip_report.failures_tolerated > 0 or flip_status.attempts == 10
      retries: 10
      delay: 1
      check_mode: false
      changed_when: false
      failed_when: flip_status.rc > 2

    - name: Stop if the cluster needs {{ flip_server }}
      ansible.builtin.fail:
        msg: >-
          The cluster cannot spare {{ flip_server }}:
          {{ (flip_report.problems + flip_report.warnings) | map(attribute='message') | join('; ') or 'it tolerates no failure' }}.
          Repair that, or accept an outage with -e flip_allow_outage=true.
      when: flip_report.failures_tolerated == 0 and not flip_allow_outage | bool

    - name: Take {{ flip_server }} out of service for its restart
      block:
        # A stop would reset the open connections. The drain ends by itself in case this play is interrupted.
        - name: Let {{ flip_server }} finish its connections
          ansible.builtin.command: flip drain {{ flip_report.server }} --for 30m --reason 'restart by Ansible'
          register: flip_drain
          changed_when: true
          when: flip_drains_before_restart

        # The drain may have taken minutes, in which another voter could fail.
        - name: Check that the quorum can still spare {{ flip_server }}
          ansible.builtin.command: flip status --json
          register: flip_drained_status
          changed_when: false
          failed_when: flip_drained_status.rc > 2 or (flip_quorum.have < flip_report.quorum.have and flip_quorum.have <= flip_quorum.need)
          vars:
            flip_quorum: "{{ (flip_drained_status.stdout | from_json).quorum }}"
          when: flip_drain.rc is defined and not flip_allow_outage | bool

        - name: Upgrade {{ flip_server }}
          ansible.builtin.import_tasks: package.yml
          when: flip_upgrade_due

        - name: Restart {{ flip_server }}, unless the package has done so
          ansible.builtin.shell: |
            [ "$(systemctl show --value --property=MainPID flip)" != {{ flip_report.agent.pid }} ] || systemctl restart flip
          register: flip_restarted
          changed_when: true
      always:
        # The server tries it itself first, because the other one may have died, and then nobody has the addresses.
        - name: Undrain {{ flip_server }}
          ansible.builtin.command: flip undrain {{ flip_report.server }}
          register: flip_undrain
          until: flip_undrain.rc == 0 or flip_undrain.attempts == 15
          retries: 15
          delay: 2
          changed_when: flip_undrain.rc == 0
          failed_when: false
          when: flip_drain.rc is defined

        - name: Ask the other servers to undrain {{ flip_server }}, whose agent has failed
          ansible.builtin.command: flip undrain {{ flip_report.server | quote }}
          delegate_to: "{{ item }}"
          loop: "{{ flip_leased | difference([inventory_hostname]) }}"
          register: flip_undrains
          ignore_unreachable: true
          changed_when: flip_undrains.rc | default(1) == 0
          failed_when: false
          when: flip_undrain.rc | default(0) != 0

        - name: Stop if nobody could undrain {{ flip_server }}
          ansible.builtin.fail:
            msg: >-
              {{ flip_server }} is still drained, for 30 minutes at most: {{ flip_undrain.stderr }}
              When the cluster has a quorum again, run `flip undrain {{ flip_report.server }}`.
          when: flip_undrain.rc | default(0) != 0 and flip_undrains is not changed

    - name: Wait until {{ flip_server }} can take data again
      ansible.builtin.command: flip wait --ready --timeout {{ flip_ready_timeout }}
      changed_when: false
  rescue:
    - name: Note the failure
      ansible.builtin.import_tasks: failure.yml
