namespace FedActors.Network.Wire;

/// <summary>The addresses, headers and media types that both sides must write alike.</summary>
internal static class WirePaths
{
    /// <summary>A node's WebSocket.</summary>
    public const string Session = "/v1/session";

    /// <summary>The WebSocket over which a seed watches another one.</summary>
    public const string Peer = "/v1/peer";

    /// <summary>The WebSocket over which a seed that follows, or a data centre without a session, exchanges the cluster's messages with the seed that leads.</summary>
    public const string Cluster = "/v1/cluster";

    /// <summary>The query of <see cref="Cluster"/> that tells one process from the next.</summary>
    public const string ClusterProcess = "process";

    /// <summary>The query that names a concurrent run's lane; empty for the queue.</summary>
    public const string RunQuery = "run";

    /// <summary>The query in which a node that asks for a brief names its protocol version; absent before version 5.</summary>
    public const string ProtocolQuery = "protocol";
    public const string ConcurrentRuns = "/v1/concurrent-runs";
    public const string Blobs = "/v1/blobs/";
    public const string Updates = "/v1/updates/";

    /// <summary>The header that says how many bytes of an update have been received.</summary>
    public const string UploadOffset = "Upload-Offset";

    /// <summary>The header that says how many bytes an update has in all.</summary>
    public const string UploadLength = "Upload-Length";

    /// <summary>The header with which a node says that a step from the model it has would do (RFC 3229).</summary>
    public const string AcceptStep = "A-IM";

    /// <summary>The header that says that a step was sent (RFC 3229).</summary>
    public const string Step = "IM";

    /// <summary>The header that names the model from which a step leads (RFC 3229).</summary>
    public const string StepBase = "Delta-Base";

    /// <summary>What those headers call a step.</summary>
    public const string StepName = "fedactors-step";

    /// <summary>The header of a session's upgrade that says how many milliseconds a node is to leave between its questions for a sign of life.</summary>
    public const string PingMilliseconds = "Ping-Milliseconds";

    /// <summary>The media type of refusals (RFC 9457).</summary>
    public const string ProblemType = "application/problem+json";

    public static string Blob(Sha256Digest digest) => Blobs + digest;

    public static string Update(TaskKey key, Sha256Digest body) => $"{Updates}{key.Round.Value}.{key.Attempt}.{key.Slot}/{body}";
}
