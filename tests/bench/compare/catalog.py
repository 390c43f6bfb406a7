"""All rows of tests/bench/run, in the order in which they run."""
from compare.broker import Broker
from compare.cluster_rows import CLUSTER_ROWS
from compare.core_rows import CORE_ROWS
from compare.group_rows import GROUP_ROWS
from compare.hot_rows import HOT_ROWS
from compare.link_rows import LINK_ROWS
from compare.overload_rows import OVERLOAD_ROWS
from compare.quorum_rows import QUORUM_ROWS
from compare.region_rows import REGION_ROWS
from compare.rows import ROWS as LOG_ROWS
from compare.share_rows import SHARE_ROWS
from compare.size_rows import SIZE_ROWS
from compare.tool_rows import TOOL_ROWS
from compare.traffic_rows import TRAFFIC_ROWS
from compare.transaction_rows import TRANSACTION_ROWS

# The rows of one plain broker adjoin, so that they share an Apache Kafka.
SHORT_ROWS = sorted([*HOT_ROWS, *CORE_ROWS, *TOOL_ROWS, *TRAFFIC_ROWS, *REGION_ROWS], key=lambda row: row.kind is not Broker)
ROWS = [*SHORT_ROWS, *SIZE_ROWS, *LOG_ROWS, *GROUP_ROWS, *CLUSTER_ROWS, *QUORUM_ROWS, *LINK_ROWS, *TRANSACTION_ROWS, *SHARE_ROWS,
        *OVERLOAD_ROWS]
