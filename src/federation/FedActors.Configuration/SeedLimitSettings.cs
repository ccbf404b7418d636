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
        .Set("bytes-per-second-min", SmallSize(1, 1_000_000_000), o => o.BytesPerSecondMin,
            "The minimum transfer rate of request and response bodies, in bytes per second. Slower transfers are aborted, so "
            + "that a peer cannot hold a connection indefinitely. If an upload is aborted, the part already received is kept.")
        .Set("slow-grace", Duration(Seconds(2), Seconds(3600)), o => o.SlowGrace,
            "How long a transfer may stay slower than seed-node.limits.bytes-per-second-min before it is aborted. This allows "
            + "for brief stalls.")
        .Set("stream-window", SmallSize(65535, int.MaxValue), o => o.StreamWindowBytes,
            "The HTTP/2 flow-control window of one request. Throughput is limited to the window divided by the round-trip "
            + "time: 160 MiB/s at 50 ms with the default. Each request may use this much memory.")
        .Set("connection-window", SmallSize(65535, int.MaxValue), o => o.ConnectionWindowBytes,
            "The HTTP/2 flow-control window of one connection. It must be at least stream-window.")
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
        .Set("ping-interval", Duration(Seconds(0.1), Seconds(3600)), o => o.PingInterval,
            "How long a session may be idle before it is pinged.")
        .Set("ping-timeout", Duration(Seconds(0.1), Seconds(3600)), o => o.PingTimeout,
            "How long to wait for the reply to a ping before the session is considered lost. Any other data from the node, "
            + "and the progress of its transfers, count as a reply.")
        .Set("pings-per-second", Whole(1, 1_000_000), o => o.PingsPerSecond,
            "The approximate limit on pings per second from all nodes to this seed node. Each node pings once per second "
            + "unless that would exceed the limit. In that case nodes ping less often, so a hung seed node is detected later.")
        .Retired(
            "watchers", "handshake-timeout", "head-timeout", "idle-timeout", "request-line", "header", "headers", "body",
            "streams", "requests-per-second", "requests-burst", "requests-at-once", "sessions-at-once", "upload-per-second",
            "upload-burst", "uploads", "updates-per-node", "memory-update", "memory-updates", "enclosed", "open-timeout",
            "session-queue", "fragments", "messages-per-second", "messages-burst", "greetings-per-second", "mailbox-patience",
            "registrations", "sweep", "stop-timeout", "refusal-lines-per-second")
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
