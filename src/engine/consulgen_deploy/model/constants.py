"""Values of ConsulGen's C# code. This file is generated: change them in the class that each comment names."""

DESKTOP_FILES = (".ds_store", ".directory", "desktop.ini", "thumbs.db")  # DesktopFile
FINGERPRINT_LENGTH = 16  # IndexEntry
INDEX_FORMAT = 3  # SecretIndex
NEWEST_ANSIBLE = (2, 22)  # AnsibleVersion
RESTART_PERCENT = 20  # RestartBatches
