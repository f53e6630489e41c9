"""Merges reports in the format of lcov, and prints the covered lines of each project, and the largest gaps."""

import sys
from collections import Counter, defaultdict
from pathlib import Path

SHOWN_GAPS = 20


def read_reports(paths):
    """Returns whether any report has reached each line, by the file's path below src and the line's number."""
    files = defaultdict(lambda: defaultdict(bool))
    for path in paths:
        for line in Path(path).read_text().splitlines():
            key, _, value = line.partition(":")
            if key == "SF":
                lines = files[value.rpartition("/src/")[2]]
            elif key == "DA":
                number, hits = value.split(",")[:2]
                lines[int(number)] |= hits != "0"
    return {name: lines for name, lines in files.items() if name.startswith("ConsulGen.")}


def main():
    total, reached, gaps = Counter(), Counter(), Counter()
    for name, lines in read_reports(sys.argv[1:]).items():
        gaps[name] = len(lines) - sum(lines.values())
        for project in (name.partition("/")[0], "all"):
            total[project] += len(lines)
            reached[project] += sum(lines.values())
    if not reached["all"]:
        sys.exit("The reports have no covered line.")
    for project in sorted(total):
        print(f"{project:<20} {reached[project] / total[project]:6.1%} of {total[project]} lines")
    print("\nLines that no test has reached:")
    for name, number in gaps.most_common(SHOWN_GAPS):
        print(f"{number:6} {name}")


if __name__ == "__main__":
    main()
