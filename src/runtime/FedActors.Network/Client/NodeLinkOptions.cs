namespace FedActors.Network.Client;

/// <summary>The options of a node's link to the leader.</summary>
internal sealed record NodeLinkOptions
{
    /// <summary>The https addresses of one or more initial seed nodes.</summary>
    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>The program's name and version, for the seed nodes' logs.</summary>
    public required string Software { get; init; }

    /// <summary>
    /// Identifies this node process. All of a node's links share the value, and a newer process supersedes an older one.
    /// </summary>
    public Guid Boot { get; init; } = Guid.NewGuid();

    /// <summary>The concurrent run to connect to; empty for the run queue. If null, the seed node chooses the run.</summary>
    public string? Lane { get; init; }

    /// <summary>
    /// Whether the link serves a concurrent run. Only the run queue's link carries cluster messages and determines whether the
    /// node counts as connected.
    /// </summary>
    public bool IsConcurrent => Lane is { Length: > 0 };

    /// <summary>The run that this link serves; the link gives up if another run is active. Null accepts any run.</summary>
    public string? RunId { get; init; }

    /// <summary>
    /// The model shape that this node can train; a run with another shape is refused. Null accepts the run's shape.
    /// </summary>
    public ModelShape? Shape { get; init; }

    /// <summary>
    /// Whether this process has taken part in a run before. If so, a model mismatch is not a configuration error, and the node
    /// skips the run instead of exiting. The link behaves as if this were true after its first session.
    /// </summary>
    public bool HasServed { get; init; }

    /// <summary>The digest of the tensors that the node does not train; null if it trains all tensors.</summary>
    public Sha256Digest? Rest { get; init; }

    /// <summary>
    /// Checks the run's model in place of the <see cref="Rest"/> digest, if the node's trainer holds the untrained tensors;
    /// otherwise null.
    /// </summary>
    public IModelFit? Fit { get; init; }

    /// <summary>Whether untrusted code has named the node's tensors, so that an objection must not quote them.</summary>
    public bool HidesTensors { get; init; }

    /// <summary>
    /// This node's model architecture details, in the format of <see cref="WelcomeTerms.Design"/>; null to accept any
    /// architecture.
    /// </summary>
    public string? Design { get; init; }

    /// <summary>Decides whether to join the run that a welcome message announces; null to take part in any run.</summary>
    public ISessionGate? Gate { get; init; }

    /// <summary>Whether a concurrent run's first session sends its hello before the welcome, which saves a round trip.</summary>
    public bool GreetsEarly { get; init; }

    /// <summary>Takes a follow-up query without blocking. Null if every query must be a task.</summary>
    public Action<FollowUpQuery>? FollowUp { get; init; }

    /// <summary>The interval between pings to the seed node.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long to wait for a pong before a <see cref="SilenceProbe"/> may end the session.</summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a seed node may take to answer the node's first frame.</summary>
    public TimeSpan WelcomeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    public TransferOptions Transfers { get; init; } = new();

    /// <summary>A dedicated directory in which a stopping process saves a partial model download; null to save nothing.</summary>
    public string? Downloads { get; init; }

    /// <summary>The cache for the last model. Links in one process may share it.</summary>
    public ModelCache Cache { get; init; } = new();
}

/// <summary>
/// Caches the last downloaded model, so that a task repeated after a failover needs no download and the next model may need
/// only a delta. Thread-safe.
/// </summary>
internal sealed class ModelCache
{
    private readonly Lock _lock = new();
    private Sha256Digest _digest;
    private ModelVector? _model;

    internal ModelVector? Find(Sha256Digest digest)
    {
        lock (_lock)
        {
            return _digest == digest ? _model : null;
        }
    }

    /// <summary>Removes and returns the cached model, so that its memory can be freed for the next model.</summary>
    internal (Sha256Digest Digest, ModelVector Model)? Take()
    {
        lock (_lock)
        {
            (ModelVector? model, _model) = (_model, null);
            return model is null ? null : (_digest, model);
        }
    }

    internal void Keep(Sha256Digest digest, ModelVector model)
    {
        lock (_lock)
        {
            (_digest, _model) = (digest, model);
        }
    }
}
