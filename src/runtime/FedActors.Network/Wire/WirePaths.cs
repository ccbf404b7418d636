namespace FedActors.Network.Wire;

/// <summary>The paths, headers and media types shared by nodes and seed nodes.</summary>
internal static class WirePaths
{
    /// <summary>The WebSocket for a node's session.</summary>
    public const string Session = "/v1/session";

    /// <summary>The WebSocket through which a standby monitors the leader.</summary>
    public const string Peer = "/v1/peer";

    /// <summary>
    /// The WebSocket through which a standby, or a node without a session, exchanges cluster messages with the leader.
    /// </summary>
    public const string Cluster = "/v1/cluster";

    /// <summary>The query parameter of <see cref="Cluster"/> that identifies the connecting process.</summary>
    public const string ClusterProcess = "process";

    /// <summary>The query parameter that names a concurrent run. An empty value means the run queue.</summary>
    public const string RunQuery = "run";

    /// <summary>The query parameter for a node's protocol version when it asks for runs or joins the cluster.</summary>
    public const string ProtocolQuery = "protocol";

    /// <summary>The header in which a seed node states its protocol version to nodes.</summary>
    public const string ProtocolHeader = "Fedactors-Protocol";

    public const string ConcurrentRuns = "/v1/concurrent-runs";
    /// <summary>The subprotocol of the WebSocket that carries a TLS connection through an ingress, on any path.</summary>
    public const string TunnelProtocol = "fedactors.tunnel.v1";

    /// <summary>The WebSocket that <c>check --connection</c> measures, and its query parameter for an invitation's ID.</summary>
    public const string Probe = "/v1/probe", ProbeInvitation = "invitation";

    /// <summary>The header of a probe's upgrade response in which a standby names the leader's address.</summary>
    public const string ProbeLeader = "Fedactors-Leader";

    public const string Blobs = "/v1/blobs/";
    public const string Updates = "/v1/updates/";

    /// <summary>The header with the number of bytes of an update that have been received.</summary>
    public const string UploadOffset = "Upload-Offset";

    /// <summary>The header with an update's total length in bytes.</summary>
    public const string UploadLength = "Upload-Length";

    /// <summary>
    /// The header that makes the upload of a query's answer also act as the UpdateReady message, which saves a round trip.
    /// </summary>
    public const string UploadOffers = "Upload-Offers";

    /// <summary>
    /// The header with which a node indicates that it accepts a delta against the model that it already has (RFC 3229).
    /// </summary>
    public const string AcceptStep = "A-IM";

    /// <summary>The header that marks a response as a delta (RFC 3229).</summary>
    public const string Step = "IM";

    /// <summary>The header that names a delta's base model (RFC 3229).</summary>
    public const string StepBase = "Delta-Base";

    /// <summary>The name of the delta encoding in the A-IM and IM headers.</summary>
    public const string StepName = "fedactors-step";

    /// <summary>
    /// The header of a session's upgrade response that gives the minimum interval between the node's pings, in milliseconds.
    /// </summary>
    public const string PingMilliseconds = "Ping-Milliseconds";

    /// <summary>The header with which a node announces that it may close a silent session in order to open another.</summary>
    public const string SessionSilent = "Session-Silent";

    /// <summary>The header of a session's upgrade request that says how long the node's last connection took.</summary>
    public const string ConnectMilliseconds = "Connect-Milliseconds";

    /// <summary>The media type of refusals (RFC 9457).</summary>
    public const string ProblemType = "application/problem+json";

    public static string Blob(Sha256Digest digest) => Blobs + digest;

    public static string Update(TaskKey key, Sha256Digest body) => $"{Updates}{key.Round.Value}.{key.Attempt}.{key.Slot}/{body}";
}
