openapi: 3.0.3
info:
  title: Synod admin API
  version: "1"
  description: |
    Every node serves this API at its `http.port`. A response may gain fields in a later release;
    ignore those that you do not know. A request with an unknown field is rejected.

    With TLS, an operator's client certificate allows every operation, and a member's allows reading.
    OpenAPI 3.0 cannot state this, so the operations list only the tokens. Without TLS, reading needs
    a token only if the node has `admin.read.token.file`, and admin operations need the token of
    `admin.token.file`, or a direct connection from loopback if the node has none.
  license:
    name: Apache-2.0
servers:
  - url: /
security:
  - {}
  - readToken: []
  - adminToken: []
paths:
  /health:
    get:
      operationId: getLiveness
      summary: The liveness probe. It is also served without TLS.
      security: []
      responses:
        "200":
          description: The node runs, recovers or waits to join.
          content: &live
            application/json:
              schema:
                type: object
                required: [live, reason]
                properties:
                  live: {type: boolean}
                  reason: {type: string, description: "Why not, or an empty string."}
        "503":
          description: The node has failed or is stuck, and should be restarted.
          content: *live
  /ready:
    get:
      operationId: getReadiness
      summary: The readiness probe. It is also served without TLS.
      security: []
      responses:
        "200":
          description: The node is in contact with a quorum and has caught up.
          content: &ready
            application/json:
              schema:
                type: object
                required: [ready, reason]
                properties:
                  ready: {type: boolean}
                  reason: {type: string, description: "Why not, or an empty string."}
        "503":
          description: The node is starting, has no quorum, lags or has failed.
          content: *ready
  /metrics:
    get:
      operationId: getMetrics
      summary: Returns the node's metrics in Prometheus's text format.
      responses:
        "200":
          description: The metrics.
          content:
            text/plain:
              schema: {type: string}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/openapi.yaml:
    get:
      operationId: getDescription
      summary: Returns this document.
      security: []
      responses:
        "200":
          description: The OpenAPI description.
          content:
            application/yaml:
              schema: {type: string}
        "403": {$ref: "#/components/responses/Forbidden"}
  /v1/status:
    get:
      operationId: getStatus
      summary: Returns the node's settings, metrics, warnings and failure.
      responses:
        "200":
          description: The status, also of a node that has failed or is not ready.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/events:
    get:
      operationId: getEvents
      summary: Returns the most recent events that the node has logged.
      parameters:
        - $ref: "#/components/parameters/AfterEvent"
      responses:
        "200":
          description: The events, the oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties:
                  events:
                    type: array
                    items: {$ref: "#/components/schemas/Event"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/latency:
    get:
      operationId: getLatency
      summary: Returns the cumulative histogram of each commit stage, and the latency events.
      parameters:
        - $ref: "#/components/parameters/AfterEvent"
      responses:
        "200":
          description: The latencies since the node started.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Latency"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/latency/tail:
    get:
      operationId: getLatencyTail
      summary: Returns the slowest recent commits, and the CPU time of the process's threads.
      parameters:
        - name: after
          in: query
          description: Omits the commits up to this `number`.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        "200":
          description: Up to 1,024 commits beyond the p90, the slowest first.
          content:
            application/json:
              schema:
                type: object
                required: [commits, threadCpuNs]
                properties:
                  commits:
                    type: array
                    items:
                      type: object
                      description: "`startUs` is since the Unix epoch, and the other times are since that start. `commands` counts the commands that share them."
                      required: [number, startUs, sentNs, quorumNs, durationNs]
                      additionalProperties: {type: integer, format: int64}
                  threadCpuNs:
                    type: object
                    description: The total for each of Linux's thread names, without its digits.
                    additionalProperties: {type: integer, format: int64}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/latency/recent:
    get:
      operationId: getRecentLatency
      summary: Returns the percentiles of each commit stage for every second of the last two minutes.
      parameters:
        - name: after
          in: query
          description: Omits the intervals up to this `timeMs`.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        "200":
          description: The intervals, the oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [intervals]
                properties:
                  intervals:
                    type: array
                    items: {$ref: "#/components/schemas/LatencyInterval"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/members:
    get:
      operationId: listMembers
      summary: Returns the latest configuration that the node knows, and each member's progress.
      parameters:
        - name: probe
          in: query
          description: Answers at once, without probing the members. `statuses` is then empty.
          schema: {type: boolean, enum: [false]}
      responses:
        "200": {$ref: "#/components/responses/Membership"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: changeMembers
      summary: Changes members, quorums, versions or agreed settings. Send it to the leader.
      security: [{adminToken: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Change"}
            example:
              edits: [{op: promote, id: 4}, {op: remove, id: 1}]
              expect: 2
              request: 815
      responses:
        "200": {$ref: "#/components/responses/Membership"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409":
          description: The change is invalid. Correct the request.
          content: &changeFailure
            application/json:
              schema: {$ref: "#/components/schemas/ChangeFailure"}
        "421":
          description: This node is not the leader. Send the request to `leader`.
          content: *changeFailure
        "503":
          description: A member is down, lags or lacks support. Repeat the request later.
          content: *changeFailure
        "504":
          description: The outcome is unknown. Repeat the request at whichever node leads.
          content: *changeFailure
  /v1/leader:
    post:
      operationId: transferLeadership
      summary: Transfers leadership. Send it to the leader.
      security: [{adminToken: []}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                leader:
                  type: integer
                  minimum: 0
                  description: The new leader's id. By default the leader chooses an up-to-date server.
      responses:
        "200":
          description: The transfer is complete.
          content:
            application/json:
              schema:
                type: object
                required: [leader]
                properties:
                  leader: {type: integer, description: The new leader's id.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409":
          description: The id is not that of a member that can lead.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Error"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/snapshot:
    post:
      operationId: takeSnapshot
      summary: Saves a snapshot. A witness refuses, and so does a leader that is not alone.
      security: [{adminToken: []}]
      responses:
        "200":
          description: The snapshot is on disk.
          content:
            application/json:
              schema:
                type: object
                required: [instance]
                properties:
                  instance: {type: integer, format: int64}
        "202":
          description: The snapshot is still being saved. Repeat the request.
          content:
            application/json:
              schema: {type: object}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/state-hash:
    get:
      operationId: getStateHash
      summary: Returns the running hash, after any snapshot that is being saved or loaded.
      security: [{adminToken: []}]
      parameters:
        - name: full
          in: query
          description: >-
            Also hashes the bytes of the state machine's snapshot, regardless of their order.
            The node applies nothing meanwhile, so the clients of a
            leader wait. The response may take up to 15 minutes.
          schema: {type: boolean, enum: [true]}
      responses:
        "200":
          description: Nodes with the same `appliedThrough` and `hashVersion` have the same hash.
          content:
            application/json:
              schema:
                type: object
                required: [appliedThrough, stateHash, hashVersion]
                properties:
                  appliedThrough: {type: integer, format: int64}
                  stateHash: {type: string, pattern: "^[0-9a-f]{16}$"}
                  hashVersion: {type: integer}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /relay/{id}/v1/{operation}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: integer}}
      - {name: operation, in: path, required: true, schema: {type: string}}
    get:
      operationId: relayRead
      summary: Asks a member for `status`, `events`, `members` or `latency/recent` with the caller's token.
      responses: &relayed
        "200":
          description: >-
            The member's response, whose status may also be an error. If it comes from another node
            than this one, it has the header `Synod-Member`.
          content:
            application/json:
              schema: {type: object}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotRelayed"}
        "502": {$ref: "#/components/responses/NotRelayed"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: relayAction
      summary: Sends `leader` or `snapshot` to a member with the caller's token.
      security: [{adminToken: []}]
      responses: *relayed
components:
  securitySchemes:
    readToken:
      type: http
      scheme: bearer
      description: The content of `admin.read.token.file`.
    adminToken:
      type: http
      scheme: bearer
      description: The content of `admin.token.file`.
  parameters:
    AfterEvent:
      name: after
      in: query
      description: Omits the events up to this number.
      schema: {type: integer, format: int64, minimum: 0}
  responses:
    BadRequest:
      description: The query or the body is malformed. Nothing has changed.
      content: &error
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unauthorized:
      description: The token is missing or wrong.
      content: *error
    Forbidden:
      description: >-
        The request needs TLS, the admin address or the admin token, or it may come from another
        web site.
      content: *error
    Unavailable:
      description: The node is starting, could not perform the operation, or did not answer in time.
      content: *error
    NotRelayed:
      description: There is no such member or operation (404), or the member did not answer (502).
      content: *error
    Membership:
      description: The configuration.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Membership"}
  schemas:
    Error:
      type: object
      required: [error]
      properties:
        error: {type: string, description: The cause and the remedy.}
    Settings:
      type: object
      description: Settings by name, as in a settings file.
      additionalProperties: {type: string}
    Stale:
      type: boolean
      description: >-
        Whether the node's thread has been blocked for 5 seconds. The response is then out of date
        and names no leader, and requests that need the thread fail at once.
    Status:
      type: object
      required: [settings, metrics, warnings, role, failure, ready, notReadyReason, stale, startedMs]
      properties:
        settings: {$ref: "#/components/schemas/Settings"}
        metrics:
          type: object
          description: The metrics by name and labels. Durations are in nanoseconds.
          additionalProperties: {type: integer, format: int64}
        warnings:
          type: array
          items: {type: string}
        role:
          type: string
          enum: [server, witness, proposer, observer, non-voting-witness, removed]
        failure:
          type: string
          description: Why the node has stopped voting, or an empty string.
        ready: {type: boolean, description: Whether `/ready` answers with 200.}
        notReadyReason: {type: string}
        stale: {$ref: "#/components/schemas/Stale"}
        startedMs: {$ref: "#/components/schemas/TimeMs"}
        isAdminToken: {type: boolean, description: Whether the token of this request is the node's admin token.}
    Event:
      type: object
      required: [number, timeMs, level, kind, message]
      properties:
        number: {type: integer, format: int64, description: Counts from 1 after each start.}
        timeMs: {$ref: "#/components/schemas/TimeMs"}
        level: {type: string, enum: [debug, info, warn, error]}
        kind:
          type: string
          enum: [start, recovery, election, role, quorum, snapshot, membership, pause, warning]
        message: {type: string}
    Latency:
      type: object
      required: [node, startedMs, nowMs, missed, stages, events]
      properties:
        node: {type: integer}
        startedMs: {$ref: "#/components/schemas/TimeMs"}
        nowMs: {$ref: "#/components/schemas/TimeMs"}
        missed:
          type: integer
          format: int64
          description: The number of commits and votes with an untimed stage.
        stages:
          type: object
          description: A compressed HdrHistogram of nanoseconds for each stage that has occurred.
          additionalProperties: {type: string, format: byte}
        events:
          type: array
          items:
            type: object
            required: [number, kind, startUs, durationUs, detail, description]
            properties:
              number: {type: integer, format: int64}
              kind: {type: string}
              startUs: {type: integer, format: int64, description: Since the Unix epoch.}
              durationUs: {type: integer, format: int64}
              detail: {type: integer, format: int64}
              description: {type: string, description: "The detail as text, such as a callback and its principal."}
    LatencyInterval:
      type: object
      required: [timeMs, stages]
      properties:
        timeMs: {$ref: "#/components/schemas/TimeMs"}
        stages:
          type: object
          description: A summary for each stage that has occurred in the interval.
          additionalProperties:
            type: object
            required: [count, meanNs, p50Ns, p90Ns, p99Ns, p999Ns, maxNs]
            properties:
              count: {type: integer, format: int64}
              meanNs: {type: integer, format: int64}
              p50Ns: {type: integer, format: int64}
              p90Ns: {type: integer, format: int64}
              p99Ns: {type: integer, format: int64}
              p999Ns: {type: integer, format: int64}
              maxNs: {type: integer, format: int64}
    TimeMs:
      type: integer
      format: int64
      description: Milliseconds since the Unix epoch.
    Membership:
      type: object
      required: [clusterId, nodeId, number, leaderId, members, phase1Quorum, phase2Quorum,
        applicationVersion, formatVersion, settings, revoked, statuses, adminApis]
      properties:
        clusterId: {type: integer, format: int64}
        nodeId: {type: integer, description: The node that answers.}
        number: {type: integer, description: Every change increments this number.}
        leaderId: {type: integer, description: "The leader's id, or -1 if the node knows none."}
        ballot:
          type: integer
          format: int64
          description: If nodes name different leaders, the one with the highest ballot is right.
        stale: {$ref: "#/components/schemas/Stale"}
        members:
          type: array
          items:
            type: object
            required: [id, role, address]
            properties:
              id: {type: integer}
              role:
                type: string
                enum: [server, witness, proposer, observer, non-voting-witness]
              address: {type: string}
        phase1Quorum: {type: integer, description: The number of voters that elect a leader.}
        phase2Quorum: {type: integer, description: The number of voters that commit a command.}
        applicationVersion: {type: integer}
        formatVersion: {type: integer}
        settings: {$ref: "#/components/schemas/Settings"}
        revoked: {type: array, items: {type: string}, description: The ids of the revoked certificates.}
        statuses:
          type: object
          description: The status of each member that has answered, by id.
          additionalProperties: {$ref: "#/components/schemas/MemberStatus"}
        health:
          type: object
          description: What follows from `statuses`. It is absent if the members were not probed.
          required: [tolerance, canTakeOver, problems]
          properties:
            tolerance: {type: integer, description: "How many more members can fail, or -1 if no leader could be elected."}
            canTakeOver: {type: array, items: {type: integer}, description: The members that could be elected now.}
            problems: {type: array, items: {type: string}}
        adminApis:
          type: object
          description: Each member's host and HTTP port by id, if all have this node's `http.port`.
          additionalProperties: {type: string}
    MemberStatus:
      type: object
      required: [storedThrough, appliedThrough, lag, isCaughtUp, problem, isReady, unreachable,
        minApplicationVersion, maxApplicationVersion, maxFormatVersion, durability, maxCommandLength]
      properties:
        storedThrough: {type: integer, format: int64}
        appliedThrough: {type: integer, format: int64}
        lag: {type: integer, format: int64, description: The chosen instances that it has yet to apply.}
        isCaughtUp: {type: boolean}
        problem: {type: string, description: "Why it could not vote, or an empty string."}
        isReady: {type: boolean, description: Whether it passes its own readiness check.}
        unreachable: {type: array, items: {type: integer}, description: The members to which it cannot send.}
        minApplicationVersion: {type: integer}
        maxApplicationVersion: {type: integer}
        maxFormatVersion: {type: integer}
        durability: {type: string}
        maxCommandLength: {type: integer}
    Change:
      type: object
      required: [edits]
      additionalProperties: false
      properties:
        edits:
          type: array
          description: All edits take effect in one change. An edit that already holds has no effect.
          items: {$ref: "#/components/schemas/Edit"}
        expect:
          type: integer
          minimum: 0
          description: Rejects the request unless the cluster is in this configuration; 0 for any.
        request:
          type: integer
          format: int64
          description: >-
            A number other than 0 that no different request uses. It lets a repetition succeed
            although `expect` no longer matches.
    Edit:
      oneOf:
        - description: Adds an observer or a non-voting witness.
          type: object
          required: [op, address]
          additionalProperties: false
          properties:
            op: {type: string, enum: [add]}
            address: {type: string}
            isWitness: {type: boolean, default: false}
        - description: Lets a member vote, stops it from voting, or removes it.
          type: object
          required: [op, id]
          additionalProperties: false
          properties:
            op: {type: string, enum: [promote, demote, remove]}
            id: {type: integer, minimum: 0}
        - description: Takes the next steps of a replacement. It must be the only edit.
          type: object
          required: [op, id]
          additionalProperties: false
          properties:
            op: {type: string, enum: [replace]}
            id: {type: integer, minimum: 0}
            address: {type: string, description: By default the address of the member.}
        - description: Changes a member's address.
          type: object
          required: [op, id, address]
          additionalProperties: false
          properties:
            op: {type: string, enum: [move]}
            id: {type: integer, minimum: 0}
            address: {type: string}
        - description: Sets the quorums; 0 for a majority.
          type: object
          required: [op, phase1, phase2]
          additionalProperties: false
          properties:
            op: {type: string, enum: [quorums]}
            phase1: {type: integer, minimum: 0}
            phase2: {type: integer, minimum: 0}
        - description: Sets `lease.ms`, `lease.drift.percent`, `durability` or `max.command.length`.
          type: object
          required: [op, name, value]
          additionalProperties: false
          properties:
            op: {type: string, enum: [set]}
            name: {type: string}
            value: {type: string}
        - description: Revokes a certificate, or undoes its revocation.
          type: object
          required: [op, certificate]
          additionalProperties: false
          properties:
            op: {type: string, enum: [revoke]}
            certificate: {type: string, description: The id that `synod cert list` prints.}
            undo: {type: boolean}
        - description: Activates a version of the state machine or of the engine's formats.
          type: object
          required: [op, version]
          additionalProperties: false
          properties:
            op: {type: string, enum: [application-version, format-version]}
            version: {type: integer, minimum: 0}
    ChangeFailure:
      type: object
      required: [error]
      properties:
        error: {type: string}
        reason:
          type: string
          enum: [invalid, not-leader, not-ready, outcome-unknown]
          description: Absent while the node starts.
        leaderId: {type: integer}
        leader: {type: string, description: "The leader's admin API, if the node knows it."}
