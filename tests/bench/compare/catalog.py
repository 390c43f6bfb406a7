"""All rows of tests/bench/run, in the order in which they run."""
from compare.cluster_rows import CLUSTER_ROWS
from compare.core_rows import CORE_ROWS
from compare.group_rows import GROUP_ROWS
from compare.hot_rows import HOT_ROWS
from compare.link_rows import LINK_ROWS
from compare.quorum_rows import QUORUM_ROWS
from compare.region_rows import REGION_ROWS
from compare.rows import ROWS as LOG_ROWS
from compare.size_rows import SIZE_ROWS
from compare.tool_rows import TOOL_ROWS
from compare.transaction_rows import TRANSACTION_ROWS

ROWS = [*HOT_ROWS, *CORE_ROWS, *TOOL_ROWS, *REGION_ROWS, *SIZE_ROWS,
        *LOG_ROWS, *GROUP_ROWS, *CLUSTER_ROWS, *QUORUM_ROWS, *LINK_ROWS, *TRANSACTION_ROWS]
