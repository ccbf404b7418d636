namespace FedActors.Network.Server;

/// <summary>What the network side must know while this seed leads.</summary>
internal sealed record LeaderTerms
{
    public required IInbox<RunInput> Aggregator { get; init; }

    /// <summary>What nodes are told; version, client, incarnation and heartbeat are filled in for each, the heartbeat given being the least.</summary>
    public required WelcomeTerms Welcome { get; init; }

    /// <summary>Gives <see cref="WelcomeTerms.Description"/>, which an operator can change while the run goes on.</summary>
    public Func<Sha256Digest?>? Description { get; init; }

    public required ModelShape Shape { get; init; }

    /// <summary>In how few bytes updates travel; as they were trained they are taken too.</summary>
    public UpdateCompression Compression { get; init; } = UpdateCompression.None;

    /// <summary>Whether updates are masked or encrypted: what comes is no model then.</summary>
    public bool IsMasked { get; init; }

    /// <summary>Whether they are hidden in a way that the first nodes that masked do not know.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>Whether tasks ask centres for more than to train: for their half of a strategy, for whole models, or to keep an update until it is called for.</summary>
    public bool NamesStrategy { get; init; }

    /// <summary>Whether tasks are queries, each of which says how long its answers are.</summary>
    public bool AsksQueries { get; init; }

    /// <summary>The least version of the protocol whose nodes understand the run's tasks.</summary>
    public int VersionMin => AsksQueries ? ProtocolVersion.Queries
        : NamesStrategy ? ProtocolVersion.Strategies : IsEncrypted ? ProtocolVersion.Encrypting : IsMasked ? ProtocolVersion.Masking : 1;

    /// <summary>Checks receipts before the aggregator hears of their offers; null where the run keeps none.</summary>
    public OfferedReceipts? Receipts { get; init; }

    /// <summary>Why a node is not let in yet, though this seed leads; null where all are.</summary>
    public Func<PeerIdentity, Refusal?>? Refusal { get; init; }

    /// <summary>How many nodes are awaited at least: with so many in mind the first ones are told how often to greet.</summary>
    public int MembersMin { get; init; }

    /// <summary>How many rounds late an update may come and still count: 0 where late updates are refused.</summary>
    public int StalenessMax { get; init; }
}
