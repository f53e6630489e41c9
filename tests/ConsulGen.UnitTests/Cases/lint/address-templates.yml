# Templates that work, and below them what cannot; all were given to Consul.
consul: { version: 1.10.11 }
datacenters:
  dc1:
    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent:
        addresses:
          dns: '{{ with $x := GetAllInterfaces | include "flags" "loopback" }}{{ attr "address" $x }}{{ end }}'
          http: '{{/* the first */}}{{ GetPrivateInterfaces | exclude "name" "^docker" | sort "default" | unique "address" | offset 0 | limit 1 | join "address" " " }}'
          https: '{{- printf `127.0.0.%d` 1 -}}'
        client_addr: '{{ GetInterfaceIPs "lo" }} {{ GetAllInterfaces | include "name" "\"}}" | math "address" "+1" | attr "address" }}'
        bind_addr: '{{ (GetPrivateInterfaces).Len | print }}'
      hosts:
        good: { address: 10.0.1.1 }
        names:
          address: 10.0.1.2
          agent:
            addresses: { dns: "{{ getprivateip }}", http: "{{ GetInterfaceIP eth0 }}", https: '{{ GetPrivateInterfaces | sortBy "size" }}' }
            client_addr: "127.0.0.1 {{ GetNothing | Whatever }}"
            retry_join: [10.0.0.1, "{{ range . }}{{ .Name }}{{ end }} {{ GetPublicIp }}"]
            recursors: ["{{}}", "{{ -}}"]
        braces:
          address: 10.0.1.3
          agent:
            addresses: { dns: "{{ GetPrivateIP }", http: "{{ GetPrivateIP }}{{", https: '{{ GetInterfaceIP "lo }}' }
            client_addr: "{{ `lo }}"
            bind_addr: "{{ /* late */ }}"
            advertise_addr: "{{/* open }}"
            advertise_addr_wan: '{{ "a\'
            serf_lan: '{{/* c */ GetPrivateIP }}'
        wrapped:
          address: 10.0.1.4
          agent: { bind_addr: "{ GetPrivateIP }", client_addr: "{{ GetInterfaceIP 'eth0' }}" }
