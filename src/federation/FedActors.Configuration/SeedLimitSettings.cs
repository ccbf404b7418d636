using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

internal static class SeedLimitSettings
{
    public static SettingSection<ServerLimits> Section { get; } = new SettingSection<ServerLimits>()
        .Set("connections", Whole(4, 1_000_000), o => o.ConnectionsMax,
            "The maximum number of connections; a node uses up to two. Further connections are not accepted until one closes.")
        .Set("sessions", Whole(1, 1_000_000), o => o.SessionsMax,
            "The maximum number of connected nodes. Further nodes are refused with an overload error and a retry delay.")
        .Set("members", Whole(0, 1000), o => o.MembersMax,
            "The maximum number of nodes that join the Akka.NET cluster. Further nodes take part in rounds as non-member nodes "
            + "(guests). 0 admits no node as a cluster member.")
        .Set("runs-max", Whole(1, 1000), o => o.RunsMax,
            "The maximum number of concurrent runs, counting the active run from the queue and all runs started with "
            + "`fedactors start --now`. Further runs are refused.")
        .Set("watchers", Whole(1, 1000), o => o.WatchersMax,
            "The maximum number of standby seed nodes that monitor this seed node while it is the leader.")
        .Set("handshake-timeout", Duration(Seconds(0.1), Seconds(300)), o => o.HandshakeTimeout,
            "How long a TLS handshake may take before the connection is closed.")
        .Set("head-timeout", Duration(Seconds(0.1), Seconds(300)), o => o.HeadTimeout,
            "How long a peer may take to send the request line and headers before the connection is closed.")
        .Set("idle-timeout", Duration(Seconds(1), Seconds(86400)), o => o.IdleTimeout,
            "How long an idle connection stays open between requests. If it is too short, nodes need a new handshake for each "
            + "model and update.")
        .Set("request-line", SmallSize(512, 65536), o => o.RequestLineBytesMax, "The maximum length of a request line.")
        .Set("header", SmallSize(1024, 1 << 20), o => o.HeaderBytesMax,
            "The maximum total size of a request's headers. Larger requests are refused with status 431.")
        .Set("headers", Whole(10, 1000), o => o.HeadersMax, "The maximum number of headers in a request.")
        .Set("body", SmallSize(1024, 1 << 20), o => o.BodyBytesMax,
            "The maximum size of a request body other than an update, such as an operator's request.")
        .Set("bytes-per-second-min", SmallSize(1, 1_000_000_000), o => o.BytesPerSecondMin,
            "The minimum transfer rate of request and response bodies, in bytes per second. Slower transfers are aborted, so "
            + "that a peer cannot hold a connection indefinitely. If an upload is aborted, the part already received is kept.")
        .Set("slow-grace", Duration(Seconds(2), Seconds(3600)), o => o.SlowGrace,
            "How long a transfer may stay slower than seed-node.limits.bytes-per-second-min before it is aborted. This allows "
            + "for brief stalls.")
        .Set("streams", Whole(1, 1000), o => o.StreamsMax, "The maximum number of concurrent requests on one HTTP/2 connection.")
        .Set("stream-window", SmallSize(65535, int.MaxValue), o => o.StreamWindowBytes,
            "The HTTP/2 flow-control window of one request. Throughput is limited to the window divided by the round-trip "
            + "time: 160 MiB/s at 50 ms with the default. Each request may use this much memory.")
        .Set("connection-window", SmallSize(65535, int.MaxValue), o => o.ConnectionWindowBytes,
            "The HTTP/2 flow-control window of one connection. It must be at least stream-window.")
        .Set("requests-per-second", Whole(1, 1_000_000), o => (int)o.RequestsPerSecond, (o, v) => o with { RequestsPerSecond = v },
            "The maximum sustained request rate per certificate. Excess requests are refused with a retry delay.")
        .Set("requests-burst", Whole(1, 2_000_000).OrNull(2), o => o.RequestsBurst,
            "The maximum burst of requests per certificate. null uses twice requests-per-second.")
        .Set("requests-at-once", Whole(1, 1000), o => o.RequestsPerIdentityMax,
            "The maximum number of concurrent requests per certificate, excluding sessions. Excess requests are refused with a "
            + "retry delay.")
        .Set("sessions-at-once", Whole(2, 1000), o => o.SessionsPerIdentityMax,
            "The maximum number of concurrent sessions per certificate, including sessions that have not identified themselves "
            + "yet. It must be at least 2: a node needs one, and briefly a second when it reconnects.")
        .Set("upload-per-second", Size(1, 1L << 46), o => o.UploadBytesPerSecond,
            "The maximum sustained upload rate per certificate, in bytes per second. Excess uploads are refused with a retry "
            + "delay.")
        .Set("upload-burst", Size(1, 1L << 46), o => o.UploadBytesBurst, "The maximum burst of uploaded bytes per certificate.")
        .Set("uploads", Whole(1, 1000), o => o.UploadsPerIdentityMax,
            "The maximum number of concurrent uploads per certificate.")
        .Set("update", Size(64 << 10, 1L << 42), o => o.UploadBytesMax,
            "The maximum size of an update. An update needs slightly more than 4 bytes per model parameter.")
        .Set("chunk", Size(64 << 10, 1L << 42), o => o.ChunkBytesMax,
            "The maximum size of one upload request. Smaller chunks lose less data when a connection breaks, but each needs a "
            + "round trip.")
        .Set("update-head", SmallSize(256, 100_000_000), o => o.UpdateHeadBytesMax,
            "The maximum size of an update's header, which lists the names and shapes of its tensors.")
        .Set("spool", Size(64 << 10, 1L << 46), o => o.SpoolBytesMax,
            "The maximum disk space for updates that are waiting to be aggregated. When it is full, nodes are asked to retry "
            + "later.")
        .Set("updates-per-node", Whole(1, 100), o => o.UpdatesPerClientMax,
            "The maximum number of pending updates per node. The oldest is discarded first.")
        .Set("memory-update", SmallSize(0, 16 << 20), o => o.MemoryUpdateBytesMax,
            "Updates up to this size are buffered in memory, which is much faster than writing them to disk. If the seed node "
            + "fails, nodes resend the buffered updates. Answers to analysis and tree queries are buffered up to this size or "
            + "4 MiB, whichever is larger.")
        .Set("memory-updates", Size(0, 1L << 39), o => o.MemoryUpdatesBytesMax,
            "The maximum memory for all pending updates. Further updates are written to disk.")
        .Set("enclosed", SmallSize(0, ServerLimits.EnclosedBytesTop), o => o.EnclosedBytesMax,
            "Models and updates up to this size are embedded in control messages, which saves one request each. 0 disables "
            + "this; the maximum is 16 KiB. Unless it is 0, answers to queries of up to 4 MiB are embedded too, if the link "
            + "is fast enough.")
        .Set("open-timeout", Duration(Seconds(0.1), Seconds(300)), o => o.OpenTimeout,
            "How long a connected node may take to identify itself.")
        .Set("ping-interval", Duration(Seconds(0.1), Seconds(3600)), o => o.PingInterval,
            "How long a session may be idle before it is pinged.")
        .Set("ping-timeout", Duration(Seconds(0.1), Seconds(3600)), o => o.PingTimeout,
            "How long to wait for the reply to a ping before the session is considered lost. Any other data from the node, "
            + "and the progress of its transfers, count as a reply.")
        .Set("session-queue", Whole(4, 1_000_000), o => o.SessionQueueMax,
            "The maximum number of messages queued for a node that is not reading from its connection. If the queue overflows, "
            + "the session is closed.")
        .Set("fragments", Whole(1, 65536), o => o.FragmentsMax, "The maximum number of empty WebSocket frames in one message "
            + "from a node.")
        .Set("messages-per-second", Whole(1, 1_000_000), o => o.MessagesPerSecond,
            "The maximum sustained message rate per session. A faster session is throttled.")
        .Set("messages-burst", Whole(1, 2_000_000), o => o.MessagesBurst, "The maximum burst of messages per session.")
        .Set("greetings-per-second", Whole(1, 1_000_000), o => o.GreetingsPerSecond,
            "The approximate limit on heartbeats per second from all nodes together. If the limit would be exceeded, each node "
            + "is given a longer heartbeat interval, so failures are detected later.")
        .Set("pings-per-second", Whole(1, 1_000_000), o => o.PingsPerSecond,
            "The approximate limit on pings per second from all nodes to this seed node. Each node pings once per second "
            + "unless that would exceed the limit. In that case nodes ping less often, so a hung seed node is detected later.")
        .Set("mailbox-patience", Duration(Seconds(0.1), Seconds(3600)), o => o.MailboxPatience,
            "How long a message waits for an overloaded aggregator before the sending node is asked to reconnect later.")
        .Set("registrations", Whole(1, 1000), o => o.RegistrationsMax,
            "The maximum number of node registrations written to the store concurrently. This keeps the store available for "
            + "lease renewals when all nodes connect at once.")
        .Set("sweep", Duration(Seconds(0.05), Seconds(60)), o => o.SweepInterval,
            "How often open sessions are checked for revoked or expired certificates.")
        .Set("stop-timeout", Duration(TimeSpan.Zero, Seconds(3)), o => o.StopTimeout,
            "How long shutdown waits for requests in progress. The whole shutdown is limited to 10 s.")
        .Set("refusal-lines-per-second", Whole(1, 1_000_000), o => o.RefusalLinesPerSecond,
            "The maximum number of refusals logged per second. Further refusals are only counted, so that a peer cannot fill "
            + "the disk.")
        .Then((section, o) => o.SpoolBytesMax >= o.UploadBytesMax
            ? o
            : throw section.Error("spool",
                $"found {o.SpoolBytesMax} bytes, less than the maximum size of one update (seed-node.limits.update, "
                + $"{o.UploadBytesMax} bytes); expected at least that size."))
        .Then((section, o) => o.ConnectionWindowBytes >= o.StreamWindowBytes
            ? o
            : throw section.Error("connection-window",
                $"found {o.ConnectionWindowBytes} bytes, less than the window of one request (seed-node.limits.stream-window, "
                + $"{o.StreamWindowBytes} bytes); expected at least that size."));

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
