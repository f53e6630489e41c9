"""Time. The simulator replaces the clock, so nothing else in the engine sleeps."""

import time


class Clock:
    def seconds(self) -> float:
        """Returns seconds since an arbitrary moment. They never go back."""
        return time.monotonic()

    def read_unix_time(self) -> float:
        return time.time()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)


def format_unix_time(seconds: float) -> str:
    """Formats the time in UTC, such as 2027-01-31T12:00:00Z."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def format_utc_now() -> str:
    """Returns the current time, such as 2027-01-31T12:00:00. Times in this form sort as text."""
    return format_unix_time(time.time()).removesuffix("Z")
