"""The three answers to a question about the cluster."""

import enum


class Answer(enum.Enum):
    """UNKNOWN never passes a check, never counts as "absent", and never leads to advice that destroys something."""

    YES = "yes"
    NO = "no"
    UNKNOWN = "unknown"

    def __bool__(self) -> bool:
        raise TypeError("Compare an answer with YES or NO, so that it is clear what UNKNOWN means.")
