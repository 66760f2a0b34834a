"""`python3 -m weave …`, run from tools/."""

import gc
import sys

from weave.cli import main

gc.set_threshold(200_000)  # a command keeps millions of tokens, and creates few cycles
sys.exit(main())
