"""Counts the tests in these .trx files. Exits with 1 if one has failed for another reason than a gap in Wine."""

import re
import sys
from collections import Counter
from xml.etree import ElementTree

# Wine can't create ECDSA keys. A test that needs one has this in its message or its stack trace.
NEEDS_ECDSA = re.compile(r"at System\.Security\.Cryptography\.ECDsa")


def classify(result: ElementTree.Element) -> str:
    """Returns the outcome of a test in words. It prints the test if that is "failed"."""
    if result.get("outcome") == "Passed":
        return "passed"
    if result.get("outcome") == "NotExecuted":
        return "skipped"
    text = "".join(result.itertext()).strip()
    if NEEDS_ECDSA.search(text):
        return "need ECDSA keys"
    print(f"Failed {result.get('testName')}\n{text}\n")
    return "failed"


def main() -> int:
    total: Counter[str] = Counter()
    for path in sys.argv[1:]:
        report = ElementTree.parse(path)
        counts = Counter(classify(result) for result in report.iterfind(".//{*}UnitTestResult"))
        if any("run was aborted" in (text.text or "") for text in report.iterfind(".//{*}RunInfo/{*}Text")):
            print(f"{path}: The run was aborted.")
            counts["failed"] += 1
        print(f"{path}: " + ", ".join(f"{count} {outcome}" for outcome, count in sorted(counts.items())))
        total += counts
    return 0 if total["passed"] and not total["failed"] else 1


sys.exit(main())
