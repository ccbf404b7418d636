namespace FedActors.Network.Server;

/// <summary>The information that the network layer needs while this seed node leads a run.</summary>
internal sealed record LeaderTerms
{
    public required IInbox<RunInput> Aggregator { get; init; }

    /// <summary>
    /// The template for welcome messages. The client, incarnation and heartbeat interval are set per node; the
    /// template's heartbeat interval is the minimum.
    /// </summary>
    public required WelcomeTerms Welcome { get; init; }

    /// <summary>Supplies <see cref="WelcomeTerms.Description"/>. An operator can change it during the run.</summary>
    public Func<Sha256Digest?>? Description { get; init; }

    public required ModelShape Shape { get; init; }

    /// <summary>The compression of updates. Uncompressed updates are also accepted.</summary>
    public UpdateCompression Compression { get; init; } = UpdateCompression.None;

    /// <summary>Whether each round chooses its compression, or the layout of its ring.</summary>
    public bool IsAdaptive { get; init; }

    /// <summary>Whether updates are masked or encrypted, in which case they do not have the model's tensors.</summary>
    public bool IsMasked { get; init; }

    /// <summary>Whether secure aggregation can make updates longer than the model's ring.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>Whether tasks are queries, each of which specifies the length of its answers.</summary>
    public bool AsksQueries { get; init; }

    /// <summary>Carries the follow-up queries; null if the aggregator sends none.</summary>
    public FollowUpLinks? FollowUps { get; init; }

    /// <summary>Receives the progress of the sites' tasks, on any thread.</summary>
    public Action<TaskSignal>? Signalled { get; init; }

    /// <summary>
    /// Verifies the receipt in each UpdateReady message before the message reaches the aggregator; null if the run uses no
    /// receipts.
    /// </summary>
    public OfferedReceipts? Receipts { get; init; }

    /// <summary>
    /// A callback that returns the reason why a node cannot be admitted yet. If the callback is null, all nodes are admitted.
    /// </summary>
    public Func<PeerIdentity, Refusal?>? Refusal { get; init; }

    /// <summary>
    /// The minimum number of nodes expected. It determines the heartbeat interval of the first nodes to connect.
    /// </summary>
    public int MembersMin { get; init; }

    /// <summary>
    /// The maximum number of rounds by which an update may be late and still count; 0 if late updates are refused.
    /// </summary>
    public int StalenessMax { get; init; }
}
