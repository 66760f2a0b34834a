"""Builds one product of wasm/products.py for maker.py, and prints its progress as lines of JSON.

python3 -m book.serving.make_product NAME
"""

import json
import sys

from book.common import process
from book.common.refusal import Refusal
from book.wasm import products
from weave.errors import WeaveError, WeaveErrors


def _progress(done: int, total: int, label: str) -> None:
    sys.stdout.write(json.dumps({"done": done, "total": total, "what": label}) + "\n")
    sys.stdout.flush()


def main() -> None:
    process.heed_signals()
    try:
        products.make(sys.argv[1], _progress)
    except (Refusal, WeaveError, WeaveErrors, OSError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit("the build was interrupted")
    finally:
        process.end_all()


if __name__ == "__main__":
    main()
