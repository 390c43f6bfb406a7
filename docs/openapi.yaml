openapi: 3.1.0
info:
  title: The HTTP API of Tributary
  version: '1'
  description: |
    Every broker serves these routes on its admin port. reference/http-api.md explains the conventions, and operate/admin-port.md
    explains authentication. Each response is documented as it is returned without `?report=true`. With that option, the documented
    response becomes the `result` of a Report.
    Later versions may add fields to responses. Integers have 64 bits, and times in responses are milliseconds since the Unix epoch.
    Integers with the format int64 may be too large for a JavaScript number.
servers:
  - {url: 'http://localhost:9644'}
security: [{login: []}, {}]

paths:
  /v1/session:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: getSession
      tags: [cluster]
      summary: Get the caller's identity and this node's capabilities
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Session'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/activity:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: getActivity
      tags: [cluster]
      summary: Get traffic and latency over time
      parameters:
        - {name: minutes, in: query, schema: {type: integer, minimum: 1, maximum: 30, default: 15}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Activity'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/cluster:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: getCluster
      tags: [cluster]
      summary: Get the brokers and features of the cluster
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Cluster'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/health:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: getHealth
      tags: [cluster]
      summary: Get the cluster's health problems and suggested fixes
      description: The status is 200 even if the cluster is not healthy.
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/quorum:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: getQuorum
      tags: [cluster]
      summary: Describe the controller quorum and the replicas of the metadata log
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Quorum'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/quorum/voters:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: addVoter
      tags: [cluster]
      summary: Add a controller to the quorum as a voter
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [node, address]
              properties:
                node: {type: integer}
                address: {type: string, description: 'The address of its controller listener, as host:port.'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/VoterChange'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/quorum/voters/{node}:
    parameters: [{$ref: '#/components/parameters/node'}, {$ref: '#/components/parameters/report'}]
    delete:
      operationId: removeVoter
      tags: [cluster]
      summary: Remove a voter from the controller quorum
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              properties:
                directory_id: {type: string, description: Selects the voter if the node has several.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/VoterChange'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listBrokers
      tags: [brokers]
      summary: List the brokers
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Broker'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers/{node}/can-stop:
    parameters: [{$ref: '#/components/parameters/node'}, {$ref: '#/components/parameters/report'}]
    get:
      operationId: canStop
      tags: [brokers]
      summary: Check whether a node can stop safely and restart
      parameters:
        - {name: no_start_check, in: query, description: Skips the check that the node can restart., schema: {type: boolean}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/StopVerdict'}}}}
        '409': {description: The node cannot stop safely., content: {application/json: {schema: {$ref: '#/components/schemas/StopVerdict'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers/{node}/drain:
    parameters: [{$ref: '#/components/parameters/node'}, {$ref: '#/components/parameters/report'}]
    post:
      operationId: drainBroker
      tags: [brokers]
      summary: Move leadership off a broker, and place no new replicas on it
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Change'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Move'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers/{node}/undrain:
    parameters: [{$ref: '#/components/parameters/node'}, {$ref: '#/components/parameters/report'}]
    post:
      operationId: undrainBroker
      tags: [brokers]
      summary: Stop draining a broker
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Change'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Move'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers/{node}/decommission:
    parameters: [{$ref: '#/components/parameters/node'}, {$ref: '#/components/parameters/report'}]
    post:
      operationId: decommissionBroker
      tags: [brokers]
      summary: Move all replicas of a broker to other brokers
      description: When the replicas have moved, stop the broker and repeat this request to remove it from the cluster.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Change'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Move'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers/{node}/replace:
    parameters: [{$ref: '#/components/parameters/node'}, {$ref: '#/components/parameters/report'}]
    post:
      operationId: replaceBroker
      tags: [brokers]
      summary: Move all replicas of a broker to one other broker
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [successor]
              properties:
                successor: {type: integer}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Move'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/brokers/{broker}/settings:
    parameters: [{$ref: '#/components/parameters/broker'}, {$ref: '#/components/parameters/report'}]
    get:
      operationId: getBrokerSettings
      tags: [brokers]
      summary: Get the settings of a broker, or the cluster-wide defaults
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DescribedSetting'}}}}}
        default: {$ref: '#/components/responses/Error'}
    patch:
      operationId: changeBrokerSettings
      tags: [brokers]
      summary: Set or unset broker settings, but not both in one request
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/SettingsChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/SettingsOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/reassign:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: reassign
      tags: [brokers]
      summary: Rebalance replicas, or change the replication factor
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/PartitionChoice'}]
              type: object
              properties:
                replicas: {type: integer}
                to: {type: string, description: 'The target brokers, such as `1,2,4`.'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Move'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/moves:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listMoves
      tags: [brokers]
      summary: List the partition reassignments in progress
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/RunningMove'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/cancel-moves:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: cancelMoves
      tags: [brokers]
      summary: Cancel reassignments and restore the previous replicas
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/PartitionChoice'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Move'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/elect:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: elect
      tags: [brokers]
      summary: Elect the preferred replicas as partition leaders
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/PartitionChoice'}]
              type: object
              properties:
                unclean: {type: boolean, description: 'Elects leaders for leaderless partitions, even if records may be lost.'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: [array, 'null'], items: {$ref: '#/components/schemas/ElectionOrPreview'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listTopics
      tags: [topics]
      summary: List topics
      parameters:
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [name, partitions, size]}}
        - {name: internal, in: query, schema: {type: boolean}, description: Includes internal topics.}
        - {name: activity, in: query, schema: {type: boolean}, description: Adds sizes and counters.}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/TopicPage'}}}}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: createTopic
      tags: [topics]
      summary: Create a topic
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [name]
              properties:
                name: {type: string}
                partitions: {type: integer}
                replicas: {type: integer}
                configs: {type: array, items: {type: string}, description: Each item is `NAME=VALUE`.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/CreatedTopic'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getTopic
      tags: [topics]
      summary: Describe a topic with its partitions and settings
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Topic'}}}}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteTopic
      tags: [topics]
      summary: Delete a topic
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/TopicDeletion'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DeletedTopic'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/partitions:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: listPartitions
      tags: [topics]
      summary: List the partitions of a topic
      parameters:
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [partition]}}
        - {name: unhealthy, in: query, schema: {type: boolean}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/PartitionPage'}}}}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: addPartitions
      tags: [topics]
      summary: Add partitions
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [total]
              properties:
                total: {type: integer, minimum: 1, description: The number of partitions after the change.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/NamedOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/settings:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getTopicSettings
      tags: [topics]
      summary: Get the settings of a topic, including defaults
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DescribedSetting'}}}}}
        default: {$ref: '#/components/responses/Error'}
    patch:
      operationId: changeTopicSettings
      tags: [topics]
      summary: Set and unset settings of a topic
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/SettingsChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/SettingsOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/trim:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: trimTopic
      tags: [topics]
      summary: Delete the records before an offset or a time
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [offset]
              properties:
                offset: {type: string, description: 'The first offset to keep: a number, `end` or `@TIME`.'}
                partitions: {type: string, description: 'A list such as `0,1`. The default is all partitions.'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/TrimmedPartition'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/erasures:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listErasures
      tags: [topics]
      summary: List the erasures with the state of each place, the newest first
      responses:
        '200':
          description: Found.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Erasure'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/clients:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getClients
      tags: [topics]
      summary: List the consumer groups of a topic, and its producers in the last 15 minutes
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/TopicClients'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/records:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getRecords
      tags: [records]
      summary: Search records, with the options in the query string
      parameters:
        - {name: order, in: query, schema: {$ref: '#/components/schemas/Selection/properties/order'}}
        - {name: partitions, in: query, schema: {$ref: '#/components/schemas/Selection/properties/partitions'}}
        - {name: offset, in: query, schema: {$ref: '#/components/schemas/Selection/properties/offset'}}
        - {name: from, in: query, schema: {$ref: '#/components/schemas/Selection/properties/from'}}
        - {name: to, in: query, schema: {$ref: '#/components/schemas/Selection/properties/to'}}
        - {name: filter, in: query, schema: {$ref: '#/components/schemas/Selection/properties/filter'}}
        - {name: read_committed, in: query, schema: {$ref: '#/components/schemas/Selection/properties/read_committed'}}
        - {name: include_deleted, in: query, schema: {$ref: '#/components/schemas/Selection/properties/include_deleted'}}
        - {name: cursor, in: query, schema: {$ref: '#/components/schemas/Selection/properties/cursor'}}
        - {name: mode, in: query, schema: {$ref: '#/components/schemas/Search/properties/mode'}}
        - {name: tail, in: query, schema: {$ref: '#/components/schemas/Search/properties/tail'}}
        - {name: limit, in: query, schema: {$ref: '#/components/schemas/Search/properties/limit'}}
        - {name: end_offsets, in: query, schema: {$ref: '#/components/schemas/Search/properties/end_offsets'}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/SearchResult'}}}}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: produce
      tags: [records]
      summary: Write one record
      description: The user needs WRITE on the topic.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/NewRecord'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/SentRecord'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/search:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: search
      tags: [records]
      summary: Search records for a limited time, and return a cursor to continue
      description: The user needs READ on the topic. See reference/http-api.md#search.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Search'}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/SearchResult'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/export:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: export
      tags: [records]
      summary: Export whole records
      description: The user needs READ on the topic. `admin.export.enable=false` disables this route.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Selection'}}
      responses:
        '200':
          description: JSON lines, as printed by `tributary consume --output json`. They are never wrapped in a Report.
          headers:
            X-Tributary-Cursor: {schema: {type: string}, description: The cursor for the next request. Absent when the export is complete.}
            X-Tributary-Records: {schema: {type: integer}, description: The number of records in this response.}
            X-Tributary-Remaining: {schema: {type: integer}, description: The number of offsets that remain to be scanned.}
            X-Tributary-Uncounted-Partitions:
              schema: {type: string}
              description: Partitions that remain to be scanned, but whose leader could not be queried for offsets, such as `2,4`. Absent if there are none.
            X-Tributary-Unscanned: {schema: {type: integer}, description: The number of offsets that were skipped.}
          content: {application/octet-stream: {}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/record:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getRecord
      tags: [records]
      summary: Get one whole record
      description: The requirements are the same as for an export.
      parameters:
        - {name: partition, in: query, required: true, schema: {type: integer}}
        - {name: offset, in: query, required: true, schema: {$ref: '#/components/schemas/Int64'}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Record'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/field:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: downloadField
      tags: [records]
      summary: Download the key or the value of one record
      description: The requirements are the same as for an export.
      parameters:
        - {name: partition, in: query, required: true, schema: {type: integer}}
        - {name: offset, in: query, required: true, schema: {$ref: '#/components/schemas/Int64'}}
        - {name: field, in: query, schema: {type: string, enum: [key, value], default: value}}
      responses:
        '200': {description: The raw bytes of the key or value., content: {application/octet-stream: {}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/subjects:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listSubjects
      tags: [schemas]
      summary: List the subjects of the schema registry
      description: A subject is omitted if the user lacks DESCRIBE on the topic `@schema:SUBJECT`. A user who can read or write a topic can also list and read its subjects.
      parameters:
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [name]}}
        - {name: deleted, in: query, schema: {type: boolean}, description: Includes soft-deleted subjects.}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/SubjectPage'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/subjects/{subject}:
    parameters:
      - {$ref: '#/components/parameters/subject'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getSubject
      tags: [schemas]
      summary: Describe a subject with its settings and its last 200 versions
      description: The user needs READ on the topic `@schema:SUBJECT`.
      parameters:
        - {name: deleted, in: query, schema: {type: boolean}, description: Includes soft-deleted versions.}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Subject'}}}}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteSubject
      tags: [schemas]
      summary: Delete a subject, or one of its versions
      description: The user needs DELETE on the topic `@schema:SUBJECT`.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/SchemaDeletion'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/DeletedSchemas'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/subjects/{subject}/diff:
    parameters:
      - {$ref: '#/components/parameters/subject'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: diffSchemas
      tags: [schemas]
      summary: Compare two versions of a subject line by line
      description: The user needs READ on the topic `@schema:SUBJECT`.
      parameters:
        - {name: from, in: query, schema: {type: integer}, description: The default is the version before `to`.}
        - {name: to, in: query, schema: {type: integer}, description: The default is the latest version.}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/SchemaDiff'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/subjects/{subject}/versions:
    parameters:
      - {$ref: '#/components/parameters/subject'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: registerSchema
      tags: [schemas]
      summary: Register a schema version, or check its compatibility with a dry run
      description: The user needs WRITE on the topic `@schema:SUBJECT`, and READ for the subjects of its references.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/NewSchema'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/RegisteredSchema'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/subjects/{subject}/compatibility:
    parameters:
      - {$ref: '#/components/parameters/subject'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    put:
      operationId: setCompatibility
      tags: [schemas]
      summary: Set the compatibility level of a subject
      description: The user needs ALTER_CONFIGS on the topic `@schema:SUBJECT`.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/SubjectChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/SubjectSetting'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/subjects/{subject}/mode:
    parameters:
      - {$ref: '#/components/parameters/subject'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    put:
      operationId: setMode
      tags: [schemas]
      summary: Set the mode of a subject
      description: The user needs ALTER_CONFIGS on the topic `@schema:SUBJECT`.
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/SubjectChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/SubjectSetting'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/schemas/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: integer}}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getSchema
      tags: [schemas]
      summary: Get a subject version by its schema ID
      description: The user needs READ on the topic `@schema:SUBJECT`.
      parameters:
        - {name: subject, in: query, schema: {type: string}, description: The subject to prefer if several have this schema ID.}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/SchemaVersion'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listGroups
      tags: [groups]
      summary: List groups
      parameters:
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [name, state, lag, lag_seconds]}}
        - {name: state, in: query, schema: {type: string}, description: 'A group state, such as `Stable`.'}
        - {name: activity, in: query, schema: {type: boolean}, description: Adds the lag and its cause.}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/GroupPage'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups/{group}:
    parameters:
      - {$ref: '#/components/parameters/group'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getGroup
      tags: [groups]
      summary: Describe a group with its members and offsets
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Group'}}}}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteGroup
      tags: [groups]
      summary: Delete a group
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Change'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DeletedGroup'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups/{group}/lag:
    parameters:
      - {$ref: '#/components/parameters/group'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getLag
      tags: [groups]
      summary: Get the lag of a group over time, or null if it was not measured
      responses:
        '200': {description: Found., content: {application/json: {schema: {anyOf: [{$ref: '#/components/schemas/Lag'}, {type: 'null'}]}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups/{group}/in-flight:
    parameters:
      - {$ref: '#/components/parameters/group'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getRecordsInFlight
      tags: [groups]
      summary: Get the locks and delivery counts of a share group
      description: Lists only the partitions that members of the group are using. The user also needs DESCRIBE on the cluster.
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/RecordsInFlight'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups/{group}/offsets:
    parameters:
      - {$ref: '#/components/parameters/group'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    delete:
      operationId: deleteOffsets
      tags: [groups]
      summary: Delete a group's offsets for topics that no member consumes
      description: A share group must have no members, and its offsets can be deleted only for whole topics.
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [topics]
              properties:
                topics: {type: array, items: {type: string}, description: 'Each item is `TOPIC` or `TOPIC:0,1`.'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DeletedOffset'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups/{group}/seek:
    parameters:
      - {$ref: '#/components/parameters/group'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: seek
      tags: [groups]
      summary: Reset the offsets of a group that has no members
      description: Specify one of `to`, `to_offset` and `shift_by`.
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              properties:
                to: {type: string, description: '`start`, `end` or `@TIME`.'}
                to_offset: {$ref: '#/components/schemas/Int64'}
                shift_by: {type: string, description: 'A number of offsets, such as `-10`.'}
                share: {type: boolean, description: Creates the group as a share group if it does not exist.}
                topics: {type: array, items: {type: string}, description: 'Each item is `TOPIC` or `TOPIC:0,1`.'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MovedOffset'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/groups/{group}/settings:
    parameters:
      - {$ref: '#/components/parameters/group'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getGroupSettings
      tags: [groups]
      summary: Get the settings of a group, even if it does not exist yet
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DescribedSetting'}}}}}
        default: {$ref: '#/components/responses/Error'}
    patch:
      operationId: changeGroupSettings
      tags: [groups]
      summary: Set or unset group settings, but not both in one request
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/SettingsChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/SettingsOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/transactions:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listTransactions
      tags: [groups]
      summary: List open and hanging transactions
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Transactions'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/transactions/abort:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: abortTransaction
      tags: [groups]
      summary: Abort a transaction
      description: Specify either `id` or, for hanging transactions, `topic` and `partition`.
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              properties:
                id: {type: string}
                fence: {type: boolean, description: Fences the producer even if no transaction is open.}
                topic: {type: string}
                partition: {type: integer}
                producer_id: {$ref: '#/components/schemas/Int64'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Abort'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listLinks
      tags: [links]
      summary: List links
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/LinkRow'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getLink
      tags: [links]
      summary: Describe a link with its definition and partitions
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Link'}}}}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: putLink
      tags: [links]
      summary: Create a link, or replace its definition
      parameters:
        - {name: dry_run, in: query, schema: {type: boolean}}
        - {name: preview, in: query, schema: {$ref: '#/components/schemas/Change/properties/preview'}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/LinkDefinition'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/NamedOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteLink
      tags: [links]
      summary: Delete a link
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Change'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/NamedOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/pause:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: pauseLink
      tags: [links]
      summary: Pause a link or some of its mirrors
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/MirrorChoice'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/LinkChange'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/resume:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: resumeLink
      tags: [links]
      summary: Resume a link or some of its mirrors
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/MirrorChoice'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/LinkChange'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/promote:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: promote
      tags: [links]
      summary: Finish copying from the source cluster, then make mirrors writable
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Promotion'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MirrorState'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/failover:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: failover
      tags: [links]
      summary: Make mirrors writable without waiting for the source cluster
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Failover'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MirrorState'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/failback:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: failback
      tags: [links]
      summary: Turn topics back into mirrors, after saving the records that the source lacks
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Failback'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Cut'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/handover:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: handOver
      tags: [links]
      summary: Hand topics over to their mirrors in the link's source, once that cluster asks for them
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/MirrorChoice'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MirrorState'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/links/{link}/waive:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: waive
      tags: [links]
      summary: Stop waiting for a lost source cluster, or for topics that it has deleted
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Change'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/NamedOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}
  /v1/links/{link}/rewind:
    parameters:
      - {$ref: '#/components/parameters/link'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    post:
      operationId: rewind
      tags: [links]
      summary: Rewind an aggregation flow so that it rereads its source topics
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              properties:
                flow: {type: string}
                to_time: {$ref: '#/components/schemas/Time'}
                to_offset: {type: string, description: An offset such as `earliest`. Use it instead of `to_time`.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Rewind'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/replay:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: replay
      tags: [links]
      summary: Copy records into another topic
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              required: [topic, into]
              properties:
                topic: {type: string}
                into: {type: string}
                name: {type: string, description: The name of the link that copies the records.}
                from: {$ref: '#/components/schemas/Time'}
                to: {$ref: '#/components/schemas/Time'}
                filter: {type: string}
                partitions: {type: array, items: {type: integer}}
                keep_timestamps: {type: boolean}
                include_deleted: {type: boolean, description: Also copy archived records that were trimmed or compacted from the topic.}
                create: {type: boolean, description: Create the target topic even if its name looks like a misspelling of another topic.}
                partition_by: {type: string, enum: [headers, source, key], description: 'By default, the first rule that applies is used.'}
                partitioner: {type: string, enum: [murmur2, crc32], description: The default is the hash function that matches the target topic's records.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Replay'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/archive:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: getArchive
      tags: [archive]
      summary: Get the lag and the errors of the archive
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Archive'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/archive/topics:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listArchivedTopics
      tags: [archive]
      summary: List the topics in the archive
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {type: string}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/timeline:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getTimeline
      tags: [archive]
      summary: Get where the records of a topic are stored, by time
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/Timeline'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/tables:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listTables
      tags: [archive]
      summary: List the Iceberg tables with their size, lag and problems
      responses:
        '200':
          description: Found.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/TableRow'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/topics/{topic}/table:
    parameters:
      - {$ref: '#/components/parameters/topic'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    get:
      operationId: getTable
      tags: [archive]
      summary: Get the state, location and columns of a topic's Iceberg table
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/TableDetail'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/restore:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: restore
      tags: [archive]
      summary: Restore topics from the archive
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}]
              type: object
              properties:
                topics: {type: array, items: {type: string}}
                all: {type: boolean}
                into: {type: string}
                cluster: {type: string, description: The ID of the cluster that archived the topics.}
                topic_id: {type: string}
                include_deleted: {type: boolean, description: 'Also restore trimmed records and the values of deleted keys, and with `all` deleted topics.'}
                from: {$ref: '#/components/schemas/Time'}
                to: {$ref: '#/components/schemas/Time'}
                configs: {type: array, items: {type: string}}
                replicas: {type: integer}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/RestoredTopic'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/users:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listUsers
      tags: [security]
      summary: List SCRAM users
      parameters:
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [name]}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/UserPage'}}}}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: createUser
      tags: [security]
      summary: Create a user
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Password'}]
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/ChangedUser'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/users/{user}:
    parameters:
      - {$ref: '#/components/parameters/user'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    delete:
      operationId: deleteUser
      tags: [security]
      summary: Delete a user
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/Change'}, {$ref: '#/components/schemas/Force'}]
              type: object
              properties:
                keep_acls: {type: boolean, description: Keeps the ACLs that allow this user something.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DeletedUser'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/users/{user}/password:
    parameters:
      - {$ref: '#/components/parameters/user'}
      - {$ref: '#/components/parameters/name'}
      - {$ref: '#/components/parameters/report'}
    put:
      operationId: changePassword
      tags: [security]
      summary: Change a password
      requestBody:
        content:
          application/json: {schema: {allOf: [{$ref: '#/components/schemas/Password'}, {$ref: '#/components/schemas/Force'}]}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/ChangedUser'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/acls:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listRules
      tags: [security]
      summary: List ACLs
      description: The status is 409 if authorization is not enabled in the cluster.
      parameters:
        - {name: principal, in: query, schema: {type: string}, description: 'Lists only the ACLs of this principal, such as `User:anna`, and those of `User:*`.'}
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [name]}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/RulePage'}}}}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: addRules
      tags: [security]
      summary: Add ACLs
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/RuleChoice'}, {$ref: '#/components/schemas/Change'}, {$ref: '#/components/schemas/Force'}]
              type: object
              properties:
                deny: {type: boolean}
                as_used: {type: boolean, description: Also allows the principals' current uses of these resources that depend on `allow.everyone.if.no.acl.found`.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Rule'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/acls/remove:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: removeRules
      tags: [security]
      summary: Remove ACLs
      requestBody:
        content:
          application/json:
            schema:
              allOf: [{$ref: '#/components/schemas/RuleChoice'}, {$ref: '#/components/schemas/Change'}, {$ref: '#/components/schemas/Force'}]
              type: object
              properties:
                allow: {type: boolean, description: Removes only ALLOW ACLs.}
                deny: {type: boolean, description: Removes only DENY ACLs.}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Rule'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/acls/check:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: checkRights
      tags: [security]
      summary: Check what the brokers would authorize for one principal
      parameters:
        - {name: principals, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/principals'}}
        - {name: operations, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/operations'}}
        - {name: topics, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/topics'}}
        - {name: groups, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/groups'}}
        - {name: transactional_ids, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/transactional_ids'}}
        - {name: delegation_tokens, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/delegation_tokens'}}
        - {name: tokens_of, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/tokens_of'}}
        - {name: cluster, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/cluster'}}
        - {name: prefix, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/prefix'}}
        - {name: hosts, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/hosts'}}
        - {name: producer, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/producer'}}
        - {name: consumer, in: query, schema: {$ref: '#/components/schemas/RuleChoice/properties/consumer'}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Verdict'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/quotas:
    parameters: [{$ref: '#/components/parameters/report'}]
    get:
      operationId: listQuotas
      tags: [security]
      summary: List quotas
      parameters:
        - {$ref: '#/components/parameters/q'}
        - {$ref: '#/components/parameters/descending'}
        - {$ref: '#/components/parameters/offset'}
        - {$ref: '#/components/parameters/limit'}
        - {name: sort, in: query, schema: {type: string, enum: [name]}}
      responses:
        '200': {description: Found., content: {application/json: {schema: {$ref: '#/components/schemas/QuotaPage'}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/quotas/set:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: setQuotas
      tags: [security]
      summary: Set quotas
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/QuotaChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/QuotaOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

  /v1/quotas/unset:
    parameters: [{$ref: '#/components/parameters/report'}]
    post:
      operationId: unsetQuotas
      tags: [security]
      summary: Remove quotas
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/QuotaChange'}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/QuotaOutcome'}}}}}
        default: {$ref: '#/components/responses/Error'}

components:
  securitySchemes:
    login: {type: http, scheme: basic}
  parameters:
    report: {name: report, in: query, schema: {type: boolean}, description: Wraps the response in a Report.}
    name: {name: name, in: query, schema: {type: string}, description: 'The name of the resource, if the path has `-` in its place.'}
    topic: {name: topic, in: path, required: true, schema: {type: string}}
    group: {name: group, in: path, required: true, schema: {type: string}}
    subject: {name: subject, in: path, required: true, schema: {type: string}}
    link: {name: link, in: path, required: true, schema: {type: string}}
    user: {name: user, in: path, required: true, schema: {type: string}}
    node: {name: node, in: path, required: true, schema: {type: integer}}
    broker: {name: broker, in: path, required: true, schema: {type: string, pattern: '^([0-9]+|defaults)$'}}
    q: {name: q, in: query, schema: {type: string}, description: Selects the items that contain this text (case-insensitive).}
    descending: {name: descending, in: query, schema: {type: boolean}}
    offset: {name: offset, in: query, schema: {type: integer, minimum: 0, default: 0}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
  responses:
    Error:
      description: |
        400: An option is invalid or unknown, or a part of a change failed.
        401: The credentials are missing or wrong.
        403: A role or permission is missing, or the request comes from a host name, web page or machine that is not allowed.
        404: The route, broker, topic, group, link, record or schema does not exist.
        405: The route does not support this method.
        409: The request is not possible in the cluster's current state.
        413: The body is too large.
        500: Any other error.
        503: A broker does not respond, or too many requests are waiting.
      headers:
        X-Tributary-Logins: {schema: {type: string}, description: 'The supported authentication methods, as in Session. Sent if the admin port itself rejects the request.'}
      content:
        application/json: {schema: {$ref: '#/components/schemas/Error'}}
  schemas:
    Int64:
      description: A 64-bit integer. Send it as a string to preserve all digits in any language.
      type: [integer, string]
      pattern: ^-?[0-9]+$
    Time:
      description: A time as in reference/cli.md#times, such as `2026-12-26T09:00Z`, `-1h`, or milliseconds since 1970.
      type: string
    ErrorName:
      description: The Kafka error name, or null if there is no error.
      type: [string, 'null']
    Report:
      description: The response to a request with `?report=true`.
      type: object
      required: [command, notes, warnings, failures]
      properties:
        result: {description: The response that is documented for the operation.}
        command: {type: [string, 'null'], description: 'The equivalent `tributary` command, without --dry-run.'}
        notes: {type: array, items: {type: string}}
        warnings:
          type: array
          items: {type: string}
          description: The items of `notes` that report a loss, a risk or a required next step.
        failures: {type: array, items: {type: string}, description: The parts of the request that failed.}
        preview: {type: string, description: Only after a dry run. Send it with the same request to apply exactly what the dry run showed.}
    Error:
      description: With `?report=true`, an error can also have the fields of a Report.
      type: object
      required: [error]
      properties:
        error: {type: string}
        code:
          description: Only some errors have a code. Later versions may add codes.
          type: string
          enum: [lacks_role, needs_force, outdated_preview]
        result: {description: What was done before a part of the request failed.}
        command: {type: [string, 'null']}
        notes: {type: array, items: {type: string}}
        warnings: {type: array, items: {type: string}}
        failures: {type: array, items: {type: string}}
        preview: {type: string}
    Outcome:
      type: object
      required: [error, message]
      properties:
        error: {$ref: '#/components/schemas/ErrorName'}
        message: {type: [string, 'null']}
    Page:
      type: object
      required: [total, offset]
      properties:
        total: {type: integer, description: The number of matching items on all pages.}
        offset: {type: integer}
    PartitionId:
      type: object
      required: [topic, partition]
      properties:
        topic: {type: string}
        partition: {type: integer}
    OffsetRange:
      type: object
      required: [start_offset, end_offset]
      properties:
        start_offset: {type: integer, format: int64}
        end_offset: {type: integer, format: int64, description: The end of the range (exclusive).}
    Change:
      type: object
      properties:
        dry_run: {type: boolean, default: false, description: 'Changes nothing, and returns what would be done.'}
        preview: {type: string, description: The `preview` from a dry run of the same request. The status is 409 if what it showed has changed.}
    Session:
      type: object
      required: [user, role, has_logins, logins, node, version, region, can_export, has_access_rules]
      properties:
        user: {type: [string, 'null']}
        role: {type: string, enum: [view, operate]}
        has_logins: {type: boolean}
        logins: {type: array, items: {type: string, enum: [password, sign-on]}, description: The supported authentication methods.}
        node: {type: integer}
        version: {type: string}
        region: {type: [string, 'null']}
        can_export: {type: boolean, description: Whether this caller may export and download records.}
        has_access_rules: {type: boolean}
    Rates:
      description: Rates are per second.
      type: object
      required: [records_in, bytes_in, bytes_out, produce_p99_ms]
      properties:
        records_in: {type: number}
        bytes_in: {type: number}
        bytes_out: {type: number}
        produce_p99_ms: {type: [number, 'null'], description: Null if there were no produce requests.}
    Sample:
      description: Rates are summed over all brokers. Latencies are those of the slowest broker.
      allOf: [{$ref: '#/components/schemas/Rates'}]
      type: object
      required: [time, requests, produce_p50_ms]
      properties:
        time: {type: integer}
        requests: {type: number}
        produce_p50_ms: {type: [number, 'null']}
        missing_brokers: {type: array, items: {type: integer}, description: The brokers that are not included in the sums.}
    BrokerActivity:
      allOf: [{$ref: '#/components/schemas/Rates'}]
      type: object
      required: [id, connections, size_bytes]
      properties:
        id: {type: integer}
        connections: {type: integer}
        size_bytes: {type: [integer, 'null']}
    Activity:
      type: object
      required: [interval_ms, samples, brokers]
      properties:
        interval_ms: {type: integer}
        samples: {type: array, items: {$ref: '#/components/schemas/Sample'}, description: 'The samples, oldest first.'}
        brokers: {type: array, items: {$ref: '#/components/schemas/BrokerActivity'}, description: The values of each broker in the last sample.}
    ClusterBroker:
      type: object
      required: [id, host, port, rack]
      properties:
        id: {type: integer}
        host: {type: string}
        port: {type: integer}
        rack: {type: [string, 'null']}
    Feature:
      type: object
      required: [name, finalized, supported_min, supported_max]
      properties:
        name: {type: string}
        finalized: {type: integer}
        supported_min: {type: integer}
        supported_max: {type: integer}
    Cluster:
      type: object
      required: [cluster_id, controller, topics, partitions, brokers, features]
      properties:
        cluster_id: {type: string}
        controller: {type: [integer, 'null']}
        topics: {type: integer}
        partitions: {type: integer}
        brokers: {type: array, items: {$ref: '#/components/schemas/ClusterBroker'}}
        features: {type: array, items: {$ref: '#/components/schemas/Feature'}}
    PartitionState:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [state]
      properties:
        state: {type: string, enum: [HEALTHY, UNDER-REPLICATED, UNDER-MIN-ISR, LEADERLESS]}
    LogDir:
      type: object
      required: [broker, path, state, total_bytes, usable_bytes]
      properties:
        broker: {type: integer}
        path: {type: string}
        state: {type: string, enum: [ONLINE, FULL, OFFLINE]}
        total_bytes: {type: [integer, 'null']}
        usable_bytes: {type: [integer, 'null']}
    VoterHealth:
      type: object
      required: [id, working]
      properties:
        id: {type: integer}
        working: {type: boolean}
    Problem:
      type: object
      required: [node, kind, severity, subject, text]
      properties:
        node: {type: [integer, 'null']}
        kind: {type: string}
        severity: {type: string, enum: [UNHEALTHY, WARNING]}
        subject: {type: [string, 'null']}
        text: {type: string}
    Health:
      description: See reference/cli.md#cluster-health.
      type: object
      required: [healthy, brokers, controller, partitions, offline_brokers, failed_coordinators, lost_racks, spare_racks, log_dirs, voters, problems,
        unresponsive_brokers]
      properties:
        healthy: {type: boolean}
        brokers: {type: integer}
        controller: {type: [integer, 'null']}
        partitions: {type: array, items: {$ref: '#/components/schemas/PartitionState'}, description: The partitions that are not healthy.}
        offline_brokers: {type: array, items: {type: integer}}
        failed_coordinators: {type: array, items: {type: integer}}
        lost_racks: {type: array, items: {type: string}}
        spare_racks: {type: [integer, 'null']}
        log_dirs: {type: array, items: {$ref: '#/components/schemas/LogDir'}}
        voters: {type: array, items: {$ref: '#/components/schemas/VoterHealth'}}
        problems: {type: array, items: {$ref: '#/components/schemas/Problem'}}
        unresponsive_brokers:
          description: The brokers that did not respond, each with the reason.
          type: array
          items: {type: object, required: [broker, reason], properties: {broker: {type: integer}, reason: {type: string}}}
    Broker:
      type: object
      required: [id, host, port, rack, state, silent, replicas, leaders]
      properties:
        id: {type: integer}
        host: {type: [string, 'null']}
        port: {type: [integer, 'null']}
        rack: {type: [string, 'null']}
        state: {type: string, enum: [RUNNING, DRAINED, OFFLINE]}
        silent: {type: boolean, description: 'The broker is unresponsive. Without an active controller, a failed broker keeps its previous state.'}
        replicas: {type: integer}
        leaders: {type: integer}
    VoterFault:
      type: object
      required: [id, reason]
      properties:
        id: {type: integer}
        reason: {type: string}
    StopVerdict:
      type: object
      required: [broker, can_stop, reasons, partitions, voters]
      properties:
        broker: {type: integer}
        can_stop: {type: boolean}
        reasons: {type: array, items: {type: string}}
        partitions: {type: array, items: {$ref: '#/components/schemas/PartitionState'}}
        voters: {type: array, items: {$ref: '#/components/schemas/VoterFault'}}
    Move:
      allOf: [{$ref: '#/components/schemas/PartitionId'}, {$ref: '#/components/schemas/Outcome'}]
      type: object
      required: [from, to]
      properties:
        from: {type: array, items: {type: integer}}
        to: {type: array, items: {type: integer}}
    RunningMove:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [from, to, copied_bytes, total_bytes, state, reason]
      properties:
        from: {type: array, items: {type: integer}}
        to: {type: array, items: {type: integer}}
        copied_bytes: {type: integer}
        total_bytes: {type: integer}
        state: {type: string}
        reason: {type: [string, 'null'], description: What the reassignment is waiting for.}
    QuorumNode:
      type: object
      required: [id, role, endpoints, directory_id, end_offset, silent_ms]
      properties:
        id: {type: integer}
        role: {type: string, enum: [LEADER, VOTER, OBSERVER]}
        endpoints: {type: [string, 'null']}
        directory_id: {type: string}
        end_offset: {type: [integer, 'null'], format: int64}
        silent_ms: {type: [integer, 'null']}
    Quorum:
      type: object
      required: [leader, epoch, high_watermark, nodes]
      properties:
        leader: {type: [integer, 'null']}
        epoch: {type: integer}
        high_watermark: {type: integer, format: int64}
        nodes: {type: array, items: {$ref: '#/components/schemas/QuorumNode'}}
    VoterChange:
      allOf: [{$ref: '#/components/schemas/Outcome'}]
      type: object
      required: [id]
      properties:
        id: {type: integer}
    PartitionChoice:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        topics: {type: array, items: {type: string}}
        regex: {type: boolean, description: Treats the topic names as regular expressions.}
        all: {type: boolean, description: Selects all topics. Use it instead of `topics`.}
        partitions: {type: string, description: 'A list such as `0,2`.'}
    Election:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [old_leader, new_leader, error]
      properties:
        old_leader: {type: [integer, 'null']}
        new_leader: {type: [integer, 'null']}
        error: {$ref: '#/components/schemas/ErrorName'}
    Candidate:
      type: object
      required: [broker, log, was_in_sync, last_epoch, start_offset, end_offset]
      properties:
        broker: {type: integer}
        log: {type: string}
        was_in_sync: {type: boolean}
        last_epoch: {type: [integer, 'null']}
        start_offset: {type: [integer, 'null']}
        end_offset: {type: [integer, 'null']}
    UncleanPreview:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [winner, may_lose_records, waits_for, replicas]
      properties:
        winner: {type: [integer, 'null']}
        may_lose_records: {type: boolean}
        waits_for: {type: array, items: {type: integer}}
        replicas: {type: array, items: {$ref: '#/components/schemas/Candidate'}}
    ElectionOrPreview:
      anyOf: [{$ref: '#/components/schemas/Election'}, {$ref: '#/components/schemas/UncleanPreview'}]
    TopicActivity:
      description: The totals are counters. They decrease when a broker restarts or loses a replica.
      type: object
      required: [time, size_bytes, records, records_in_total, bytes_in_total, bytes_out_total]
      properties:
        time: {type: integer}
        size_bytes: {type: integer, description: The total size of the partition leaders' logs.}
        records: {type: integer}
        records_in_total: {type: integer}
        bytes_in_total: {type: integer}
        bytes_out_total: {type: integer}
    TopicRow:
      type: object
      required: [name, topic_id, internal, partitions, replicas, under_replicated, leaderless, activity]
      properties:
        name: {type: string}
        topic_id: {type: [string, 'null']}
        internal: {type: boolean}
        partitions: {type: integer}
        replicas: {type: integer}
        under_replicated: {type: integer}
        leaderless: {type: integer}
        activity: {anyOf: [{$ref: '#/components/schemas/TopicActivity'}, {type: 'null'}]}
    TopicPage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/TopicRow'}}
    CreatedTopic:
      allOf: [{$ref: '#/components/schemas/Outcome'}]
      type: object
      required: [name, topic_id, partitions, replicas]
      properties:
        name: {type: string}
        topic_id: {type: [string, 'null']}
        partitions: {type: [integer, 'null']}
        replicas: {type: [integer, 'null']}
    NamedOutcome:
      allOf: [{$ref: '#/components/schemas/Outcome'}]
      type: object
      required: [name]
      properties:
        name: {type: string}
    TopicDeletion:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        topic_id: {type: string, description: 'The ID that a dry run returned. If the topic now has another ID, it is not deleted, and the status is 409.'}
    DeletedTopic:
      allOf: [{$ref: '#/components/schemas/NamedOutcome'}]
      type: object
      properties:
        topic_id: {type: string}
    Partition:
      type: object
      required: [partition, leader, epoch, replicas, isr, offline_replicas, start_offset, end_offset, error]
      properties:
        partition: {type: integer}
        leader: {type: [integer, 'null']}
        epoch: {type: [integer, 'null']}
        replicas: {type: array, items: {type: integer}}
        isr: {type: array, items: {type: integer}}
        offline_replicas: {type: array, items: {type: integer}}
        start_offset: {type: [integer, 'null'], format: int64}
        end_offset: {type: [integer, 'null'], format: int64}
        error: {$ref: '#/components/schemas/ErrorName'}
    PartitionRow:
      allOf: [{$ref: '#/components/schemas/Partition'}]
      type: object
      required: [size_bytes]
      properties:
        size_bytes: {type: [integer, 'null']}
    PartitionPage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [topic, is_compacted, is_copy, items]
      properties:
        is_compacted: {type: [boolean, 'null']}
        is_copy: {type: [boolean, 'null'], description: 'The topic is a mirror or is being restored, so clients cannot write to it.'}
        topic: {$ref: '#/components/schemas/TopicRow'}
        items: {type: array, items: {$ref: '#/components/schemas/PartitionRow'}}
    Synonym:
      type: object
      required: [name, value, source]
      properties:
        name: {type: string}
        value: {type: [string, 'null']}
        source: {type: string}
    Setting:
      allOf: [{$ref: '#/components/schemas/Synonym'}]
      type: object
      required: [read_only, sensitive, synonyms]
      properties:
        read_only: {type: boolean}
        sensitive: {type: boolean, description: 'If true, the value is null.'}
        synonyms: {type: array, items: {$ref: '#/components/schemas/Synonym'}}
    DescribedSetting:
      allOf: [{$ref: '#/components/schemas/Setting'}]
      type: object
      description: The additional fields are absent if this version does not know the setting.
      properties:
        description: {type: string}
        unit: {type: [string, 'null']}
        choices: {type: array, items: {type: string}, description: The allowed values. Empty if the setting is not limited to a list.}
        is_list: {type: boolean}
    Topic:
      type: object
      required: [name, topic_id, internal, partitions, configs]
      properties:
        name: {type: string}
        topic_id: {type: [string, 'null']}
        internal: {type: boolean}
        partitions: {type: array, items: {$ref: '#/components/schemas/Partition'}}
        configs: {type: array, items: {$ref: '#/components/schemas/Setting'}}
    SettingsChange:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        set: {type: array, items: {type: string}, description: Each item is `NAME=VALUE`.}
        unset: {type: array, items: {type: string}}
    SettingsOutcome:
      allOf: [{$ref: '#/components/schemas/Outcome'}]
      type: object
      required: [resource_type, resource_name]
      properties:
        resource_type: {type: string}
        resource_name: {type: string}
    Selection:
      type: object
      properties:
        order: {type: string, enum: [newest, oldest], default: newest}
        partitions: {type: array, items: {type: integer}}
        offset: {$ref: '#/components/schemas/Int64', description: The offset at which to start in each partition (inclusive).}
        from: {$ref: '#/components/schemas/Time'}
        to: {$ref: '#/components/schemas/Time'}
        filter: {type: string, description: See guides/console.md#search.}
        read_committed: {type: boolean, default: true}
        include_deleted: {type: boolean, description: 'With `from`, also read archived records that were trimmed or compacted from the topic.'}
        cursor: {type: string, description: The cursor from the previous response. All other options must be unchanged.}
    Search:
      allOf: [{$ref: '#/components/schemas/Selection'}]
      type: object
      properties:
        mode: {type: string, enum: [records, count, dead_letters], default: records}
        tail: {type: boolean, description: 'Starts at the end, and waits for up to one second for new records.'}
        limit: {type: integer, minimum: 1, maximum: 1000, default: 50}
        end_offsets: {type: array, items: {type: string}, description: 'For the partitions 0, 1 and so on, the offset before which the search ends.'}
    Field:
      type: object
      required: [size]
      properties:
        size: {type: integer, description: The size of the whole field in bytes.}
        text: {type: string, description: 'The content, if it is valid UTF-8.'}
        base64: {type: string, description: 'The content, if it is not valid UTF-8.'}
        cut: {type: boolean, description: The content is truncated.}
        decoded: {$ref: '#/components/schemas/Decoded'}
    Decoded:
      type: object
      required: [by, json, schema_id, schema_guid, schema_type, error]
      properties:
        by: {type: [string, 'null'], enum: [schema, fields, integer, null], description: How the field was decoded. Raw Protobuf fields and integers are guesses.}
        json: {type: [string, 'null']}
        cut: {type: boolean, description: The content of `json` is truncated.}
        schema_id: {type: [integer, 'null']}
        schema_guid: {type: [string, 'null']}
        schema_type: {type: [string, 'null']}
        error: {type: [string, 'null'], description: Why the record could not be decoded with the schema that it refers to.}
    Header:
      type: object
      required: [key, value]
      properties:
        key: {$ref: '#/components/schemas/Field'}
        value: {anyOf: [{$ref: '#/components/schemas/Field'}, {type: 'null'}]}
    Record:
      type: object
      required: [partition, offset, timestamp, key, value, headers, header_count, dead_letter]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64}
        key: {anyOf: [{$ref: '#/components/schemas/Field'}, {type: 'null'}]}
        value: {anyOf: [{$ref: '#/components/schemas/Field'}, {type: 'null'}]}
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}, description: At most the first 100 headers.}
        header_count: {type: integer}
        dead_letter:
          description: Set for the dead-letter records in the `records` of a search.
          type: [object, 'null']
          required: [topic, filter]
          properties:
            topic: {type: string, description: 'The original topic of the record, according to its headers.'}
            filter: {type: string, description: A filter that selects the records with the same original topic and error.}
    Unscanned:
      type: object
      required: [partition, start_offset, end_offset, reason, retried]
      properties:
        partition: {type: integer}
        start_offset: {type: [integer, 'null'], format: int64}
        end_offset: {type: [integer, 'null'], format: int64}
        reason: {type: string}
        retried: {type: boolean, description: Continuing with the cursor retries this range.}
    DeadLetters:
      type: object
      required: [reason, topic, count, first_time, last_time, filter, example, is_bare]
      properties:
        reason: {type: string}
        topic: {type: [string, 'null'], description: 'The original topic of the records, according to their headers.'}
        count: {type: integer}
        first_time: {type: integer, format: int64}
        last_time: {type: integer, format: int64}
        filter: {type: string, description: A filter that selects these dead-letter records.}
        is_bare: {type: boolean, description: These are dead-letter records of a share group without key and value. They cannot be resent.}
        example: {$ref: '#/components/schemas/Record'}
    SearchResult:
      description: The counts cover only this request.
      type: object
      required: [records, topic_id, matched, filter, scanned_records, scanned_bytes, unparsable, unparsable_example, remaining, uncounted_partitions, stopped, cursor, unscanned, dead_letters]
      properties:
        topic_id: {type: [string, 'null']}
        records: {type: array, items: {$ref: '#/components/schemas/Record'}}
        matched: {type: integer}
        filter: {type: string, description: 'The filter as it was interpreted, in the filter language of links. Empty if there is no filter.'}
        scanned_records: {type: integer}
        scanned_bytes: {type: integer}
        unparsable: {type: integer, description: The number of records whose value the filter needed but could not parse.}
        unparsable_example: {type: string, description: 'The location of one unparsable record, and the cause. Empty if there is none.'}
        remaining: {type: integer, format: int64, description: The number of offsets that remain to be scanned.}
        uncounted_partitions: {type: array, items: {type: integer}, description: 'Partitions that remain to be scanned, but whose leader could not be queried for offsets.'}
        stopped: {type: string, enum: [end, limit, time, error]}
        cursor: {type: [string, 'null'], description: The cursor for the next request. Null when the search is complete.}
        unscanned: {type: array, items: {$ref: '#/components/schemas/Unscanned'}}
        dead_letters: {type: array, items: {$ref: '#/components/schemas/DeadLetters'}}
    NewHeader:
      type: object
      required: [key]
      properties:
        key: {type: string}
        value: {type: [string, 'null']}
        value_base64: {type: [string, 'null']}
    NewRecord:
      description: A record without a value is a tombstone.
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        key: {type: [string, 'null']}
        key_base64: {type: [string, 'null']}
        value: {type: [string, 'null']}
        value_base64: {type: [string, 'null']}
        key_subject: {type: string, description: 'Treats the key as JSON, and encodes it with the latest schema of this subject.'}
        key_message: {type: string, description: The Protobuf message type of the key. The default is the first message.}
        value_subject: {type: string}
        value_message: {type: string}
        headers: {type: array, items: {$ref: '#/components/schemas/NewHeader'}}
        partition: {type: integer, description: 'By default, the partition is chosen from the dead-letter headers, the record''s origin, or its key.'}
        from_topic: {type: string, description: 'For a resent record, the topic that currently contains it.'}
        from_partition: {type: integer, description: The record's partition in `from_topic`.}
    SentRecord:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [offset, timestamp, size]
      properties:
        offset: {type: [integer, 'null'], description: Null in a dry run.}
        timestamp: {type: integer}
        size: {type: integer}
    Span:
      description: A time range. Ranges of different kinds can overlap. A gap takes its times from the neighboring ranges.
      allOf: [{$ref: '#/components/schemas/OffsetRange'}]
      type: object
      required: [kind, from_time, to_time]
      properties:
        kind: {type: string, enum: [archived, disk, waiting, gap]}
        from_time: {type: integer}
        to_time: {type: integer}
    PartitionTimeline:
      type: object
      required: [partition, spans]
      properties:
        partition: {type: integer}
        spans: {type: array, items: {$ref: '#/components/schemas/Span'}}
    Bucket:
      description: The values are estimates.
      type: object
      required: [from_time, to_time, records, bytes]
      properties:
        from_time: {type: integer}
        to_time: {type: integer}
        records: {type: integer}
        bytes: {type: integer}
    Timeline:
      type: object
      required: [topic, exists, is_archived, deleted_topic_id, now, from_time, to_time, archived_bytes, hourly_files_until, buckets, partitions_total, partitions]
      properties:
        topic: {type: string}
        exists: {type: boolean, description: 'If false, the topic exists only in the archive.'}
        is_archived: {type: boolean}
        deleted_topic_id: {type: [string, 'null'], description: The ID of a recently deleted topic of the same name that the archive has.}
        now: {type: integer}
        from_time: {type: [integer, 'null']}
        to_time: {type: [integer, 'null']}
        archived_bytes: {type: integer}
        hourly_files_until: {type: [integer, 'null']}
        buckets: {type: array, items: {$ref: '#/components/schemas/Bucket'}}
        partitions_total: {type: integer}
        partitions: {type: array, items: {$ref: '#/components/schemas/PartitionTimeline'}, description: At most the first 256 partitions.}
    ArchivedTopic:
      type: object
      required: [topic, partitions, lag, lag_bytes, lag_seconds, hourly_files_until]
      properties:
        topic: {type: string}
        partitions: {type: integer}
        lag: {type: [integer, 'null'], format: int64}
        lag_bytes: {type: integer}
        lag_seconds: {type: number}
        hourly_files_until: {type: [string, 'null'], description: A time in RFC 3339 format.}
    ArchiveFault:
      type: object
      required: [broker, reason, kind]
      properties:
        broker: {type: integer, description: 'The broker ID, or -1 if the error affects the whole cluster.'}
        reason: {type: string}
        kind: {type: string}
    Archive:
      type: object
      required: [cluster_id, topics, faults]
      properties:
        cluster_id: {type: string}
        topics: {type: array, items: {$ref: '#/components/schemas/ArchivedTopic'}}
        faults: {type: array, items: {$ref: '#/components/schemas/ArchiveFault'}}
    ErasurePlace:
      type: object
      required: [cluster, topic, place, state, reason, erased]
      properties:
        cluster: {type: [string, 'null'], description: Only the commands for a platform name it.}
        topic: {type: [string, 'null']}
        place: {type: string}
        state: {type: string, enum: [done, pending, impossible]}
        reason: {type: [string, 'null']}
        erased: {type: integer, description: The number of records or rows.}
    Erasure:
      type: object
      required: [id, state, principal, begun, ended, places]
      properties:
        id: {type: string}
        state: {type: string, enum: [done, pending, incomplete, cancelled]}
        principal: {type: string}
        begun: {type: [string, 'null']}
        ended: {type: [string, 'null']}
        places: {type: array, items: {$ref: '#/components/schemas/ErasurePlace'}}
    TableRow:
      type: object
      required: [table, kind, state, rows, files, size_bytes, unparsed, lag_seconds, complete_until, broker, problem]
      properties:
        table: {type: string, description: The name of its topic.}
        kind: {type: [string, 'null'], enum: [records, latest, null]}
        state: {type: string, enum: [starting, backfilling, following, stalled, stopped, dropping]}
        rows: {type: [integer, 'null']}
        files: {type: [integer, 'null']}
        size_bytes: {type: [integer, 'null']}
        unparsed: {type: [integer, 'null'], description: The number of values that did not fit their schema.}
        lag_seconds: {type: [number, 'null'], description: The table has all records that are older.}
        complete_until: {type: [string, 'null'], description: 'The same as a time, and also for the sources of links.'}
        broker: {type: [integer, 'null'], description: The broker that writes the table.}
        problem: {type: [string, 'null']}
    TableColumn:
      type: object
      required: [id, name, type]
      properties:
        id: {type: integer}
        name: {type: string, description: A nested field has the names of its parents before its own.}
        type: {type: string}
    TableDetail:
      allOf: [{$ref: '#/components/schemas/TableRow'}]
      type: object
      required: [location, metadata_location, snapshots, former_locations, columns]
      properties:
        location: {type: [string, 'null']}
        metadata_location: {type: [string, 'null']}
        snapshots: {type: [integer, 'null']}
        former_locations: {type: array, items: {type: string}, description: The last metadata files of the tables that have lost this name.}
        columns: {type: array, items: {$ref: '#/components/schemas/TableColumn'}}
    ReplayPart:
      allOf: [{$ref: '#/components/schemas/OffsetRange'}]
      type: object
      required: [partition, gaps]
      properties:
        partition: {type: integer}
        gaps: {type: array, items: {$ref: '#/components/schemas/OffsetRange'}}
    Replay:
      type: object
      required: [topic, into, from_ms, to_ms, link, partition_by, partitions]
      properties:
        topic: {type: string}
        into: {type: string}
        from_ms: {type: [integer, 'null'], description: The start of the time range.}
        to_ms: {type: [integer, 'null'], description: The end of the time range.}
        link: {type: [string, 'null'], description: The link that copies the records. A dry run creates no link.}
        partition_by:
          description: The first of these rules that applies to a record determines its partition.
          type: array
          items: {type: string, enum: [headers, murmur2, crc32, source]}
        partitions: {type: array, items: {$ref: '#/components/schemas/ReplayPart'}}
    Gap:
      allOf: [{$ref: '#/components/schemas/OffsetRange'}]
      type: object
      required: [partition]
      properties:
        partition: {type: integer}
    RestoredTopic:
      type: object
      required: [topic, partitions, cluster_id, source_topic, source_topic_id, records_until, deleted, status, gaps]
      properties:
        topic: {type: string}
        partitions: {type: integer}
        cluster_id: {type: string}
        source_topic: {type: string}
        source_topic_id: {type: string}
        records_until: {type: [string, 'null']}
        deleted: {type: [string, 'null']}
        status: {type: string}
        gaps: {type: array, items: {$ref: '#/components/schemas/Gap'}}
    LinkState:
      type: object
      required: [name, state, reason, cluster_id, failed, stalled, lag, lag_seconds, source, is_replay, is_promoted, position, kept, late_topics, audit]
      properties:
        audit:
          description: The last result of `tributary platform verify`, or null if there is none. See guides/verify.md.
          type: [object, 'null']
          required: [time_ms, from_ms, to_ms, deep, missing, doubled, unchecked]
          properties:
            time_ms: {type: integer, format: int64}
            from_ms: {type: [integer, 'null'], format: int64}
            to_ms: {type: [integer, 'null'], format: int64}
            deep: {type: boolean}
            missing: {type: integer, format: int64, description: 'Missing records, or offsets if records were not counted.'}
            doubled: {type: integer, format: int64}
            unchecked: {type: integer, format: int64, description: The number of `unchecked` findings.}
        name: {type: string}
        state: {type: string, description: See guides/links.md#monitor.}
        reason: {type: string}
        cluster_id: {type: [string, 'null']}
        failed: {type: integer}
        stalled: {type: integer}
        lag: {type: [integer, 'null'], format: int64}
        lag_seconds: {type: [number, 'null']}
        source: {type: array, items: {type: string}}
        is_replay: {type: boolean, description: The link's source is this cluster.}
        is_promoted: {type: boolean, description: 'The link runs, but copies no records, because all its mirrors are promoted.'}
        late_topics: {type: array, items: {type: string}, description: 'The topics in this cluster that are stuck, lag by more than a minute, or have an unknown lag.'}
        position: {type: [integer, 'null'], format: int64, description: The sum of the link's positions in the source partitions.}
        kept: {type: [integer, 'null']}
    LinkRow:
      allOf: [{$ref: '#/components/schemas/LinkState'}]
      type: object
      required: [partitions]
      properties:
        partitions: {type: integer}
    LinkDefinition:
      description: See guides/links.md#define-a-link.
      type: object
      examples:
        - {bootstrap: ['eu1:9092'], flows: [{topics: [orders.*]}]}
    LinkPartition:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [flow, source_topic, source_partition, broker, state, reason, is_promoting, position, lag, lag_seconds, kept, dropped, lost_offsets, unparsable]
      properties:
        flow: {type: string}
        source_topic: {type: string}
        source_partition: {type: integer}
        broker: {type: integer}
        state: {type: string}
        reason: {type: string}
        is_promoting: {type: boolean}
        position: {type: [integer, 'null'], format: int64}
        lag: {type: [integer, 'null'], format: int64}
        lag_seconds: {type: [number, 'null']}
        kept: {type: [integer, 'null']}
        dropped: {type: [integer, 'null']}
        lost_offsets: {type: integer}
        unparsable: {type: integer, description: The number of records whose value the filter could not parse.}
    RefusedTopic:
      type: object
      required: [topic, reason]
      properties:
        topic: {type: string}
        reason: {type: string}
    Link:
      allOf: [{$ref: '#/components/schemas/LinkState'}]
      type: object
      required: [definition, partitions, refused_topics]
      properties:
        definition: {anyOf: [{$ref: '#/components/schemas/LinkDefinition'}, {type: 'null'}]}
        partitions: {type: array, items: {$ref: '#/components/schemas/LinkPartition'}}
        refused_topics: {type: array, items: {$ref: '#/components/schemas/RefusedTopic'}}
        notes: {type: array, items: {$ref: '#/components/schemas/RefusedTopic'}, description: Notes about the topics that the link copies.}
        failbacks: {type: array, items: {$ref: '#/components/schemas/FailbackProgress'}, description: Those that are in progress or still have a side topic.}
        can_fail_back: {type: array, items: {type: string}, description: The topics whose copies the source cluster has promoted.}
        can_hand_over: {type: array, items: {type: string}, description: The writable topics that the source cluster mirrors.}
        waived_ms: {type: [integer, 'null'], description: When an operator last waived the link.}
        is_waived: {type: boolean, description: Nothing waits for the source cluster until it returns.}
    MirrorChoice:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        topics: {type: array, items: {type: string}, description: Mirrors in this cluster. The default is the whole link.}
    Promotion:
      allOf: [{$ref: '#/components/schemas/MirrorChoice'}]
      type: object
      properties:
        handover: {type: boolean, description: Waits until the source cluster hands the topics over.}
    Failover:
      allOf: [{$ref: '#/components/schemas/MirrorChoice'}]
      type: object
      properties:
        replace: {type: boolean, description: The original topics refuse writes when their cluster learns of the failover.}
    Failback:
      allOf: [{$ref: '#/components/schemas/MirrorChoice'}]
      type: object
      properties:
        force: {type: boolean, description: Aborts open transactions instead of waiting for them.}
        lossless: {type: boolean, description: Changes nothing if this cluster has open transactions or records that the other one lacks.}
        take_back: {type: boolean, description: 'Afterward, the mirrors become writable when the other cluster hands them over.'}
    FailbackProgress:
      type: object
      required: [topic, step, waits_for, saved_topic, kept_topic]
      properties:
        topic: {type: string}
        step: {type: string, description: See guides/failover.md#watch-a-failback.}
        waits_for: {type: string}
        saved_topic: {type: [string, 'null']}
        kept_topic: {type: [string, 'null']}
    MirrorState:
      type: object
      required: [topic, state]
      properties:
        topic: {type: string}
        state: {type: string}
    LinkChange:
      anyOf: [{$ref: '#/components/schemas/NamedOutcome'}, {$ref: '#/components/schemas/MirrorState'}]
    Cut:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [common_end, end, cut_offsets, cut_records, aborted_records, first_aborted, trimmed_offsets, saved_records, saved_topic, kept_topic]
      properties:
        common_end: {type: integer}
        end: {type: integer}
        cut_offsets: {type: integer}
        cut_records: {type: integer, description: The number of records to truncate.}
        aborted_records:
          type: integer
          description: The number of records before `common_end` whose commit marker is truncated, so that they become aborted.
        first_aborted: {type: [integer, 'null'], description: The offset of the first such record.}
        trimmed_offsets:
          type: [integer, 'null']
          description: The number of offsets that are deleted from the start, because the other cluster has trimmed them. Null if unknown.
        saved_records: {type: integer, description: The number of committed records that are copied into `saved_topic` first.}
        saved_topic: {type: [string, 'null']}
        kept_topic: {type: [string, 'null'], description: The topic for the records that the other cluster has trimmed.}
    Rewind:
      type: object
      required: [flow, to]
      properties:
        flow: {type: string}
        to: {type: string}
    SchemaReference:
      type: object
      required: [name, subject, version]
      properties:
        name: {type: string, description: 'The full name in Avro, the import path in Protobuf, or the value of a reference in JSON Schema.'}
        subject: {type: string}
        version: {type: integer}
    SchemaVersion:
      type: object
      required: [subject, version, id, type, schema, references, deleted]
      properties:
        subject: {type: [string, 'null']}
        version: {type: [integer, 'null']}
        id: {type: integer}
        type: {type: string, enum: [AVRO, PROTOBUF, JSON]}
        schema: {type: string}
        references: {type: array, items: {$ref: '#/components/schemas/SchemaReference'}}
        deleted: {type: boolean, description: The version is soft-deleted.}
    SubjectRow:
      type: object
      required: [subject, version, id, type, deleted]
      properties:
        subject: {type: string}
        version: {type: [integer, 'null'], description: 'The latest version. Null for deleted subjects, and for subjects after the first 1,000.'}
        id: {type: [integer, 'null']}
        type: {type: [string, 'null']}
        deleted: {type: boolean}
    SubjectPage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [has_registry, items]
      properties:
        has_registry: {type: boolean}
        items: {type: array, items: {$ref: '#/components/schemas/SubjectRow'}}
    SubjectSetting:
      type: object
      required: [subject, value, inherited]
      properties:
        subject: {type: [string, 'null']}
        value: {type: string}
        inherited: {type: boolean, description: 'The subject has no value of its own, and uses the default.'}
    SubjectChange:
      description: Specify either `value` or `reset`.
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        value: {type: string}
        reset: {type: boolean, description: Makes the subject use the registry's default again.}
    Subject:
      type: object
      required: [subject, compatibility, mode, versions]
      properties:
        subject: {type: string}
        compatibility: {$ref: '#/components/schemas/SubjectSetting'}
        mode: {$ref: '#/components/schemas/SubjectSetting'}
        versions: {type: array, items: {$ref: '#/components/schemas/SchemaVersion'}, description: 'The versions, oldest first.'}
    DiffLine:
      type: object
      required: [change, text]
      properties:
        change: {type: string, enum: [same, removed, added]}
        text: {type: string}
    SchemaDiff:
      type: object
      required: [subject, from, to, lines]
      properties:
        subject: {type: string}
        from: {type: integer}
        to: {type: integer}
        lines: {type: array, items: {$ref: '#/components/schemas/DiffLine'}}
    NewSchema:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      required: [schema]
      properties:
        schema: {type: string}
        type: {type: string, enum: [AVRO, PROTOBUF, JSON], description: 'By default, the type is detected from the schema text.'}
        references: {type: array, items: {$ref: '#/components/schemas/SchemaReference'}}
        normalize: {type: boolean}
    RegisteredSchema:
      type: object
      required: [subject, version, id, new]
      properties:
        subject: {type: string}
        version: {type: [integer, 'null'], description: Null in the dry run of a new version.}
        id: {type: [integer, 'null']}
        new: {type: boolean}
    SchemaDeletion:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        version: {type: integer, description: The default is all versions.}
        permanent: {type: boolean, description: 'After a permanent deletion, records with these schemas may no longer be decodable.'}
    DeletedSchemas:
      type: object
      required: [subject, versions, permanent]
      properties:
        subject: {type: string}
        versions: {type: array, items: {type: integer}}
        permanent: {type: boolean}
    LagPoint:
      type: object
      required: [time, lag, lag_seconds]
      properties:
        time: {type: integer}
        lag: {type: [integer, 'null']}
        lag_seconds: {type: [number, 'null']}
    Lag:
      allOf: [{$ref: '#/components/schemas/LagPoint'}]
      type: object
      required: [history, deleted_unread]
      properties:
        deleted_unread: {type: [integer, 'null'], format: int64, description: The number of offsets that were deleted before the group read them.}
        history: {type: array, items: {$ref: '#/components/schemas/LagPoint'}, description: 'The measurements, oldest first.'}
    LagPlace:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [offset, since]
      properties:
        offset: {type: integer, format: int64, description: The offset of the first record that the group has not read.}
        since: {type: integer, description: The group has not advanced in this partition since at least this time.}
    LagReason:
      type: object
      required: [kind, text, place, transactional_id]
      properties:
        kind:
          type: string
          enum: [unknown, caught_up, keeps_up, catching_up, steady, slow, no_members, rebalancing, unread, no_commits, stuck, held, lost, dead_letters_blocked]
        text: {type: string, description: 'The cause of the lag, in one sentence.'}
        place: {anyOf: [{$ref: '#/components/schemas/LagPlace'}, {type: 'null'}]}
        transactional_id: {type: [string, 'null'], description: The ID of the transaction that blocks the group.}
    TopicConsumer:
      type: object
      required: [group, state, lag, lag_seconds, reason]
      properties:
        group: {type: string}
        state: {type: string}
        lag: {type: [integer, 'null'], description: The group's lag in this topic.}
        lag_seconds: {type: [number, 'null']}
        reason: {$ref: '#/components/schemas/LagReason'}
    TopicProducer:
      type: object
      required: [client_id, principal, host, records_in, bytes_in, idle_ms]
      properties:
        client_id: {type: string}
        principal: {type: string}
        host: {type: string}
        records_in: {type: number, description: 'Records per second over the last 10 to 20 seconds, including duplicate and rejected batches.'}
        bytes_in: {type: number}
        idle_ms: {type: integer, description: The time since the producer's last batch.}
    ClientMetric:
      type: object
      required: [client_id, client_instance_id, software, name, labels, value, age_ms]
      properties:
        client_id: {type: string}
        client_instance_id: {type: string}
        software: {type: string}
        name: {type: string}
        labels: {type: string, description: 'Labels such as `node_id=1,partition=0`.'}
        value: {type: number}
        age_ms: {type: integer, description: The time since the client pushed the value.}
    TopicClients:
      type: object
      required: [groups, producers, metrics]
      properties:
        groups: {type: array, items: {$ref: '#/components/schemas/TopicConsumer'}}
        producers: {type: array, items: {$ref: '#/components/schemas/TopicProducer'}}
        metrics: {type: array, items: {$ref: '#/components/schemas/ClientMetric'}, description: 'The metrics that the clients have pushed, if a subscription requests them.'}
    GroupRow:
      type: object
      required: [group, coordinator, state, type, protocol_type, reason, activity]
      properties:
        group: {type: string}
        coordinator: {type: integer}
        state: {type: string}
        type: {type: string}
        protocol_type: {type: string}
        reason: {anyOf: [{$ref: '#/components/schemas/LagReason'}, {type: 'null'}]}
        activity: {anyOf: [{$ref: '#/components/schemas/Lag'}, {type: 'null'}]}
    GroupPage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/GroupRow'}}
    Assignment:
      type: object
      required: [topic, partitions]
      properties:
        topic: {type: string}
        partitions: {type: array, items: {type: integer}}
    Member:
      type: object
      required: [member_id, instance_id, client_id, host, topics, epoch, active_tasks, standby_tasks, assignment]
      properties:
        member_id: {type: string}
        instance_id: {type: [string, 'null']}
        client_id: {type: string}
        host: {type: string}
        topics: {type: array, items: {type: string}}
        epoch: {type: [integer, 'null']}
        active_tasks: {type: array, items: {type: string}}
        standby_tasks: {type: array, items: {type: string}}
        assignment: {type: array, items: {$ref: '#/components/schemas/Assignment'}}
    GroupOffset:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [committed_offset, start_offset, end_offset, lag, deleted_unread, member_id, error]
      properties:
        committed_offset: {type: [integer, 'null'], format: int64, description: 'For a share group, this is the start offset.'}
        start_offset: {type: [integer, 'null'], format: int64}
        deleted_unread: {type: [integer, 'null'], format: int64, description: The number of offsets that were deleted before the group read them.}
        end_offset: {type: [integer, 'null'], format: int64}
        lag: {type: [integer, 'null'], format: int64}
        member_id: {type: [string, 'null']}
        error: {$ref: '#/components/schemas/ErrorName'}
    Group:
      type: object
      required: [group, coordinator, state, type, assignor, epoch, total_lag, total_deleted_unread, reason, members, offsets, unread_partitions]
      properties:
        group: {type: string}
        coordinator: {type: integer}
        state: {type: string}
        type: {type: string}
        assignor: {type: string}
        epoch: {type: [integer, 'null']}
        total_lag: {type: [integer, 'null'], format: int64, description: Null if the lag of any partition is unknown.}
        total_deleted_unread: {type: [integer, 'null'], format: int64}
        reason: {$ref: '#/components/schemas/LagReason'}
        members: {type: array, items: {$ref: '#/components/schemas/Member'}}
        offsets: {type: array, items: {$ref: '#/components/schemas/GroupOffset'}}
        unread_partitions:
          type: array
          items: {$ref: '#/components/schemas/GroupOffset'}
          description: The partitions of an idle group's topics that have records, but no committed offset.
    RecordsInFlight:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [locked, awaiting_redelivery, awaiting_dead_letter, max_delivery_count, max_delivery_offset]
      properties:
        locked: {type: integer, description: The number of records that members have acquired.}
        awaiting_redelivery: {type: integer, description: The number of records that were delivered and are available again.}
        awaiting_dead_letter: {type: integer, description: The number of records whose dead-letter record is being written.}
        max_delivery_count: {type: integer, description: The highest delivery count of an unfinished record.}
        max_delivery_offset: {type: [integer, 'null'], format: int64, description: 'The first unfinished record with that count, or null.'}
    MovedOffset:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [prior_offset, new_offset, error]
      properties:
        prior_offset: {type: [integer, 'null']}
        new_offset: {type: integer}
        error: {$ref: '#/components/schemas/ErrorName'}
    DeletedOffset:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [error]
      properties:
        error: {$ref: '#/components/schemas/ErrorName'}
    TrimmedPartition:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [start_offset, error]
      properties:
        start_offset: {type: [integer, 'null'], format: int64}
        deleted_offsets: {type: integer, format: int64, description: The number of offsets that would be deleted. Only a dry run has this field.}
        error: {$ref: '#/components/schemas/ErrorName'}
    DeletedGroup:
      type: object
      required: [group, error]
      properties:
        group: {type: string}
        error: {$ref: '#/components/schemas/ErrorName'}
    Transaction:
      type: object
      required: [transactional_id, coordinator, state, producer_id, producer_epoch, timeout_ms, start_time_ms, partitions]
      properties:
        transactional_id: {type: string}
        coordinator: {type: integer}
        state: {type: string}
        producer_id: {type: integer, format: int64}
        producer_epoch: {type: integer}
        timeout_ms: {type: integer}
        start_time_ms: {type: [integer, 'null']}
        partitions: {type: array, items: {$ref: '#/components/schemas/PartitionId'}}
    HangingTransaction:
      allOf: [{$ref: '#/components/schemas/PartitionId'}]
      type: object
      required: [first_offset, producer_id, producer_epoch, transactional_id]
      properties:
        first_offset: {type: integer, format: int64}
        producer_id: {type: integer, format: int64}
        producer_epoch: {type: integer}
        transactional_id: {type: [string, 'null']}
    Transactions:
      type: object
      required: [transactions, hanging]
      properties:
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
        hanging: {type: [array, 'null'], items: {$ref: '#/components/schemas/HangingTransaction'}, description: Null if the search for hanging transactions failed.}
    FencedProducer:
      type: object
      required: [transactional_id, producer_id, previous_state, start_time_ms, partition_count]
      properties:
        transactional_id: {type: string}
        producer_id: {type: integer}
        previous_state: {type: string}
        start_time_ms: {type: [integer, 'null'], description: When the transaction began.}
        partition_count: {type: integer}
    AbortedTransaction:
      type: object
      required: [producer_id, first_offset]
      properties:
        producer_id: {type: integer}
        first_offset: {type: integer}
    Abort:
      anyOf: [{$ref: '#/components/schemas/FencedProducer'}, {type: array, items: {$ref: '#/components/schemas/AbortedTransaction'}}]
    User:
      type: object
      required: [name, mechanisms]
      properties:
        name: {type: string}
        mechanisms: {type: array, items: {type: string}}
    UserPage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ListedUser'}}
    ListedUser:
      allOf: [{$ref: '#/components/schemas/User'}]
      type: object
      required: [used_by_nodes]
      properties:
        used_by_nodes: {type: [boolean, 'null'], description: The cluster's nodes authenticate as this user. Null if a broker does not report this.}
    Force:
      type: object
      properties:
        force: {type: boolean, description: Applies the change even if it locks out the user that the nodes authenticate as.}
    Password:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      properties:
        password: {type: string}
        generate: {type: boolean, description: Generates a password. Use it instead of `password`.}
    ChangedUser:
      allOf: [{$ref: '#/components/schemas/User'}]
      type: object
      required: [password]
      properties:
        password: {type: [string, 'null'], description: The generated password. A dry run does not generate one.}
    DeletedUser:
      type: object
      required: [name, error]
      properties:
        name: {type: string}
        error: {type: [string, 'null']}
    RuleChoice:
      description: Specifies one ACL for each combination of the listed values. See operate/acls.md.
      type: object
      properties:
        principals: {type: array, items: {type: string}, description: '`anna` is short for `User:anna`.'}
        operations: {type: array, items: {type: string}}
        topics: {type: array, items: {type: string}}
        groups: {type: array, items: {type: string}}
        transactional_ids: {type: array, items: {type: string}}
        delegation_tokens: {type: array, items: {type: string}}
        tokens_of: {type: array, items: {type: string}}
        cluster: {type: boolean}
        prefix: {type: boolean, description: Treats the resource names as prefixes.}
        hosts: {type: array, items: {type: string}}
        producer: {type: boolean, description: Selects the permissions that a producer needs. Use it instead of `operations`.}
        consumer: {type: boolean, description: Selects the permissions that a consumer needs.}
    Right:
      type: object
      required: [host, operation, resource_type, resource_name, pattern_type]
      properties:
        host: {type: string}
        operation: {type: string}
        resource_type: {type: string}
        resource_name: {type: string}
        pattern_type: {type: string}
    Rule:
      allOf: [{$ref: '#/components/schemas/Right'}]
      type: object
      required: [principal, permission]
      properties:
        principal: {type: string}
        permission: {type: string}
    RulePage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Rule'}}
    Verdict:
      allOf: [{$ref: '#/components/schemas/Right'}]
      type: object
      required: [allowed, reason, rule, principal, brokers_disagree]
      properties:
        principal: {type: string}
        brokers_disagree: {type: boolean, description: 'Some brokers allow the operation and others deny it. In that case, `allowed` is true.'}
        allowed: {type: boolean}
        reason: {type: string}
        rule: {anyOf: [{$ref: '#/components/schemas/Rule'}, {type: 'null'}], description: The ACL that determines the result.}
    Quota:
      description: A null field is not part of the quota entity. An empty name stands for the default entity.
      type: object
      required: [user, client_id, ip, quota, value]
      properties:
        user: {type: [string, 'null']}
        client_id: {type: [string, 'null']}
        ip: {type: [string, 'null']}
        quota: {type: string}
        value: {type: number}
    QuotaPage:
      allOf: [{$ref: '#/components/schemas/Page'}]
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Quota'}}
    QuotaChange:
      allOf: [{$ref: '#/components/schemas/Change'}]
      type: object
      required: [quotas]
      properties:
        user: {type: string}
        each_user: {type: boolean}
        client_id: {type: string}
        each_client_id: {type: boolean}
        ip: {type: string}
        each_ip: {type: boolean}
        quotas: {type: array, items: {type: string}, description: 'Each item is `NAME=VALUE` to set a quota, or `NAME` to remove one.'}
    QuotaOutcome:
      allOf: [{$ref: '#/components/schemas/Outcome'}]
      type: object
      required: [quota]
      properties:
        quota: {type: string}
