namespace FedActors.Network.Client;

/// <summary>How a node keeps in touch with the leading seed.</summary>
internal sealed record NodeLinkOptions
{
    /// <summary>Seeds to begin with, as https addresses; one or more.</summary>
    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>Name and version of the program, for the seeds' logs.</summary>
    public required string Software { get; init; }

    /// <summary>Which process of the site this is. All links of a node share one; a seed lets the newer process replace the older.</summary>
    public Guid Boot { get; init; } = Guid.NewGuid();

    /// <summary>The concurrent run whose lane is dialled; empty for the queue. Null lets the seed choose, as for older nodes.</summary>
    public string? Lane { get; init; }

    /// <summary>Only the queue's link carries the cluster's messages and decides whether the node counts as connected.</summary>
    public bool IsConcurrent => Lane is { Length: > 0 };

    /// <summary>The run that this link is for: where another one is led, it gives up. Null takes whichever is led.</summary>
    public string? RunId { get; init; }

    /// <summary>The model this node can train; a run with another one is refused in words. Null takes what the run has.</summary>
    public ModelShape? Shape { get; init; }

    /// <summary>
    /// Whether this process has taken part in a run before. Then another model is no mistake of its settings: it passes that run over, and does not end. A link that has once been let in knows that by itself.
    /// </summary>
    public bool HasServed { get; init; }

    /// <summary>The digest of the tensors that the node does not train, where it trains only some; null where it trains all.</summary>
    public Sha256Digest? Rest { get; init; }

    /// <summary>Takes the place of <see cref="Rest"/> if the node's trainer holds the other tensors; else null.</summary>
    public IModelFit? Fit { get; init; }

    /// <summary>What this node's model computes, as <see cref="WelcomeTerms.Design"/> has it; null to take any.</summary>
    public string? Design { get; init; }

    /// <summary>Decides on each welcome; null takes part in any run.</summary>
    public ISessionGate? Gate { get; init; }

    /// <summary>How often the seed is asked for a sign of life.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long that sign may take before the seed counts as gone.</summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a seed may take to answer the first frame.</summary>
    public TimeSpan WelcomeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    public TransferOptions Transfers { get; init; } = new();

    /// <summary>
    /// Where a process that stops leaves what has come of a model, for the one after it; used by nothing else. Null leaves nothing.
    /// </summary>
    public string? Downloads { get; init; }

    /// <summary>Where the last model is kept; links of one process may share one.</summary>
    public ModelCache Cache { get; init; } = new();
}

/// <summary>
/// The last model fetched, so that a task repeated after a change of leader costs no second download, and the next model perhaps only the step to it. Safe for
/// many threads.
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

    /// <summary>The model that is here, which is let go: kept, it would only stand in the way of the next one.</summary>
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
