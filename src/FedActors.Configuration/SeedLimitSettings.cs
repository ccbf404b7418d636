using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

internal static class SeedLimitSettings
{
    public static SettingSection<ServerLimits> Section { get; } = new SettingSection<ServerLimits>()
        .Set("connections", Whole(4, 1_000_000), o => o.ConnectionsMax, "The most connections; a node has up to two. More are not accepted until one ends.")
        .Set("sessions", Whole(1, 1_000_000), o => o.SessionsMax, "The most nodes at a time; more are refused as overloaded and told when to come again.")
        .Set("members", Whole(0, 1000), o => o.MembersMax,
            "The most nodes that are members of the Akka.NET cluster; further ones take part in rounds as guests. 0: all are guests.")
        .Set("runs-max", Whole(1, 1000), o => o.RunsMax,
            "The most runs under way at a time: the present run of the queue and those of `fedactors start --now`. One more is refused.")
        .Set("watchers", Whole(1, 1000), o => o.WatchersMax, "The most seeds that watch this one while it leads.")
        .Set("handshake-timeout", Duration(Seconds(0.1), Seconds(300)), o => o.HandshakeTimeout,
            "How long a TLS handshake may take; then the connection is closed.")
        .Set("head-timeout", Duration(Seconds(0.1), Seconds(300)), o => o.HeadTimeout,
            "How long the first line and headers of a request may take; a head that dribbles is cut off.")
        .Set("idle-timeout", Duration(Seconds(1), Seconds(86400)), o => o.IdleTimeout,
            "How long a connection stays open between requests; too short costs nodes a handshake for each model and update.")
        .Set("request-line", SmallSize(512, 65536), o => o.RequestLineBytesMax, "The longest first line of a request.")
        .Set("header", SmallSize(1024, 1 << 20), o => o.HeaderBytesMax, "The most bytes of all headers of a request together; more are refused with 431.")
        .Set("headers", Whole(10, 1000), o => o.HeadersMax, "The most headers of a request.")
        .Set("body", SmallSize(1024, 1 << 20), o => o.BodyBytesMax, "The longest body of a request that is no update: what operators post.")
        .Set("bytes-per-second-min", SmallSize(1, 1_000_000_000), o => o.BytesPerSecondMin,
            "A body that comes, or an answer that is read, more slowly than so much a second is cut off, so that nobody holds a connection by dribbling. What came "
            + "of an update is kept.")
        .Set("slow-grace", Duration(Seconds(2), Seconds(3600)), o => o.SlowGrace,
            "How long a body or an answer may be slower than that: links that stall for a moment are forgiven.")
        .Set("streams", Whole(1, 1000), o => o.StreamsMax, "The most requests at a time on one HTTP/2 connection.")
        .Set("stream-window", SmallSize(65535, int.MaxValue), o => o.StreamWindowBytes,
            "What one HTTP/2 request may send ahead: the window over the round trip is the most it reaches, 160 MiB/s at 50 ms. That much memory per request at "
            + "worst.")
        .Set("connection-window", SmallSize(65535, int.MaxValue), o => o.ConnectionWindowBytes,
            "What all requests of one HTTP/2 connection may send ahead together; at least stream-window.")
        .Set("requests-per-second", Whole(1, 1_000_000), o => (int)o.RequestsPerSecond, (o, v) => o with { RequestsPerSecond = v },
            "The most requests of one certificate in a second, in the long run; more are refused and told when to come again.")
        .Set("requests-burst", Whole(1, 2_000_000).OrNull(2), o => o.RequestsBurst,
            "The most requests of one certificate at once. null is twice requests-per-second.")
        .Set("requests-at-once", Whole(1, 1000), o => o.RequestsPerIdentityMax,
            "The most requests of one certificate under way at a time, without its sessions; more are refused and told when to come again.")
        .Set("sessions-at-once", Whole(2, 1000), o => o.SessionsPerIdentityMax,
            "The most sessions of one certificate at a time, 2 or more, those included that have not said yet who they are; a node needs one, and a second one for "
            + "a moment when its line has broken.")
        .Set("upload-per-second", Size(1, 1L << 46), o => o.UploadBytesPerSecond,
            "The most bytes of updates of one certificate in a second, in the long run; more are refused and told when to come again.")
        .Set("upload-burst", Size(1, 1L << 46), o => o.UploadBytesBurst, "The most bytes of updates of one certificate at once.")
        .Set("uploads", Whole(1, 1000), o => o.UploadsPerIdentityMax, "The most uploads of one certificate at a time.")
        .Set("update", Size(64 << 10, 1L << 42), o => o.UploadBytesMax, "The longest update; a model of d parameters needs 4 d bytes and a little.")
        .Set("chunk", Size(64 << 10, 1L << 42), o => o.ChunkBytesMax,
            "The longest piece of an update in one request; smaller ones lose less when a link is cut, and need a round trip each.")
        .Set("update-head", SmallSize(256, 100_000_000), o => o.UpdateHeadBytesMax, "The longest head of an update: names and shapes of its tensors.")
        .Set("spool", Size(64 << 10, 1L << 46), o => o.SpoolBytesMax,
            "What all updates that wait to be added may take on disk; when it is full, nodes are told to come again.")
        .Set("updates-per-node", Whole(1, 100), o => o.UpdatesPerClientMax, "The most updates of one node that wait; the oldest makes room.")
        .Set("memory-update", SmallSize(0, 16 << 20), o => o.MemoryUpdateBytesMax,
            "Updates up to this long wait in memory, which is much faster than files; a node whose seed dies sends such a one again.")
        .Set("memory-updates", Size(0, 1L << 39), o => o.MemoryUpdatesBytesMax, "What all updates in memory may take; further ones go to disk.")
        .Set("enclosed", SmallSize(0, ServerLimits.EnclosedBytesTop), o => o.EnclosedBytesMax,
            "Models and updates up to this long travel within their messages, which saves small rounds a request each; 0 for none, at most 16 KiB.")
        .Set("open-timeout", Duration(Seconds(0.1), Seconds(300)), o => o.OpenTimeout, "How long a connected node may take to say who it is.")
        .Set("ping-interval", Duration(Seconds(0.1), Seconds(3600)), o => o.PingInterval,
            "A session on which nothing came for so long is asked for a sign of life.")
        .Set("ping-timeout", Duration(Seconds(0.1), Seconds(3600)), o => o.PingTimeout, "How long that sign may take; then the session counts as lost.")
        .Set("session-queue", Whole(4, 1_000_000), o => o.SessionQueueMax,
            "The most messages that wait for a node that does not read; one more, and its session is cut.")
        .Set("fragments", Whole(1, 65536), o => o.FragmentsMax, "The most pieces that one message may come in without bringing a byte.")
        .Set("messages-per-second", Whole(1, 1_000_000), o => o.MessagesPerSecond,
            "The most messages of one session in a second, in the long run; a session that sends more is read more slowly.")
        .Set("messages-burst", Whole(1, 2_000_000), o => o.MessagesBurst, "The most messages of one session at once.")
        .Set("greetings-per-second", Whole(1, 1_000_000), o => o.GreetingsPerSecond,
            "About so many greetings a second come from all nodes together: more nodes are told to greet less often, and silence is then noticed later.")
        .Set("pings-per-second", Whole(1, 1_000_000), o => o.PingsPerSecond,
            "About so often in a second nodes ask this seed for a sign of life, all together: more nodes are told to ask less often, and a seed that hangs is then "
            + "noticed later. Up to this many nodes ask each second.")
        .Set("mailbox-patience", Duration(Seconds(0.1), Seconds(3600)), o => o.MailboxPatience,
            "How long a message waits for an aggregator that does not keep up before its session is told to come again.")
        .Set("registrations", Whole(1, 1000), o => o.RegistrationsMax,
            "The most processes that are noted in the store at a time: when all nodes come at once, they do not take the store from the lease.")
        .Set("sweep", Duration(Seconds(0.05), Seconds(60)), o => o.SweepInterval,
            "How often open sessions are checked for certificates that were revoked or have expired.")
        .Set("stop-timeout", Duration(TimeSpan.Zero, Seconds(3)), o => o.StopTimeout,
            "How long a stop waits for requests that are under way; the whole stop has 10 s.")
        .Set("refusal-lines-per-second", Whole(1, 1_000_000), o => o.RefusalLinesPerSecond,
            "The most log lines a second about refusals; further ones are counted, so that nobody can fill the disk.")
        .Then((section, o) => o.SpoolBytesMax >= o.UploadBytesMax
            ? o
            : throw section.Error("spool",
                $"found {o.SpoolBytesMax} bytes, less than one update may have (seed-node.limits.update, {o.UploadBytesMax} bytes); wanted is as much or more."))
        .Then((section, o) => o.ConnectionWindowBytes >= o.StreamWindowBytes
            ? o
            : throw section.Error("connection-window",
                $"found {o.ConnectionWindowBytes} bytes, less than one request may send ahead (seed-node.limits.stream-window, {o.StreamWindowBytes} bytes); wanted is as much or more."));

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
