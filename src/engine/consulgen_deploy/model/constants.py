"""Values of ConsulGen's C# code. This file is generated: change them in the class that each comment names."""

DESKTOP_FILES = (".ds_store", ".directory", "desktop.ini", "thumbs.db")  # DesktopFile
FINGERPRINT_LENGTH = 16  # IndexEntry
INDEX_FORMAT = 3  # SecretIndex
NEWEST_ANSIBLE = (2, 22)  # AnsibleVersion
RESTART_PERCENT = 20  # RestartBatches

# The first version with each kind of config entry, from AllowedValues. With +ent, only Enterprise has the kind.
ENTRY_KINDS = {
    "api-gateway": "1.15.0",
    "bound-api-gateway": "1.15.0",
    "control-plane-request-limit": "1.16.0+ent",
    "exported-services": "1.11.0",
    "file-system-certificate": "1.19.0",
    "http-route": "1.15.0",
    "inference-gateway": "2.1.0+ent",
    "ingress-gateway": "1.8.0",
    "inline-certificate": "1.15.0",
    "jwt-provider": "1.16.0",
    "mesh": "1.10.0",
    "proxy-defaults": "1.5.0",
    "rate-limit": "2.0.0+ent",
    "sameness-group": "1.16.0+ent",
    "service-defaults": "1.5.0",
    "service-intentions": "1.9.0",
    "service-resolver": "1.6.0",
    "service-router": "1.6.0",
    "service-splitter": "1.6.0",
    "tcp-route": "1.15.0",
    "terminating-gateway": "1.8.0",
}
