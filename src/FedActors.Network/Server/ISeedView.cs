namespace FedActors.Network.Server;

/// <summary>What a seed lets operators see and wish. Called by request threads; may ask the store, and throws where that fails.</summary>
internal interface ISeedView
{
    /// <summary>How the seed stands; from memory, so that it answers when the store does not.</summary>
    SeedStatus Status();

    /// <summary>Why the seed's own certificate lets it do no work at this moment, as a sentence; null where it is valid.</summary>
    string? CertificateFlaw();

    /// <summary>The status of any run, also of one that is queued or has ended; null if there is no such run.</summary>
    /// <param name="problem">Why this seed cannot tell; else null.</param>
    RunStatus? Status(string run, out Problem? problem);

    /// <summary>All sites with what they do in a run, the queue's present one unless given; null if there is no such run.</summary>
    IReadOnlyList<MemberRow>? Members(string? run = null);

    IReadOnlyList<RunRow> Runs();

    /// <summary>Committed rounds from the given one on; null where there is no such run.</summary>
    IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax);

    /// <summary>Where the model of a round is, of the last one where none is given; null where there is no such run or round.</summary>
    /// <param name="round">The round; 0 for the initial model, null for the last.</param>
    /// <param name="site">Who asks which of its updates has counted last; null where nobody does.</param>
    /// <param name="problem">Why it cannot be had, where the round was committed and its model is no longer kept; else null.</param>
    ModelPlace? Model(string run, int? round, ClientId? site, out Problem? problem);

    /// <summary>Who took part in a run, and what the sites say of its models; null where there is no such run.</summary>
    CentresSummary? Centres(string run);

    /// <summary>How a run reads tables, and its model section, as JSON of the seed's own; null where there is no such run, or none with a schema.</summary>
    JsonDocument? Schema(string run);

    /// <summary>What the rows of all sites of a run are like, as JSON of the seed's own; null where nobody has added them up.</summary>
    JsonDocument? Statistics(string run);

    /// <summary>The result of a run of analyses, as JSON of the seed's own; null if there is no such run.</summary>
    /// <param name="run">Null for the newest run of analyses.</param>
    /// <param name="problem">Why the run has none, or none yet; else null.</param>
    JsonDocument? Result(string? run, out Problem? problem);

    /// <summary>Completes when a run that this seed leads may have ended.</summary>
    Task RunsChanged { get; }

    /// <summary>Stops a run of analyses and starts it again without those sites; null if there is no such run.</summary>
    /// <param name="problem">Why it is refused; else null.</param>
    RunRow? Restart(string run, IReadOnlyList<string> without, string by, out Problem? problem);

    /// <summary>Keeps what a site says of a run's models; false where there is no such run.</summary>
    /// <param name="problem">Why it cannot be true, where the run has no such model yet; else null.</param>
    bool Report(string run, ClientId client, CentreReport report, out Problem? problem);

    /// <summary>Notes a run that is to be led when the present one, and those that wait already, have ended; null where it cannot be.</summary>
    /// <param name="problem">Why it cannot be; else null.</param>
    /// <param name="isConcurrent">Whether it is to begin now instead, beside the others.</param>
    RunRow? Start(string settings, string by, out Problem? problem, bool isConcurrent = false);

    /// <summary>Keeps the weights that a run is to start from.</summary>
    /// <returns>Why they cannot be kept; null where they are.</returns>
    Problem? Keep(Sha256Digest digest, Stream file, string by);

    /// <summary>Notes what an operator wants of a run; false where there is no such run.</summary>
    /// <param name="by">Who wants it, for the log.</param>
    /// <param name="problem">Why the run cannot heed it, where there is such a run; else null.</param>
    bool SetWish(string run, RunWish wish, string by, out Problem? problem);

    /// <summary>Resumes a run with another quorum; false if there is no such run.</summary>
    /// <inheritdoc cref="SetWish"/>
    bool Resume(string run, QuorumChange change, string by, out Problem? problem);
}

/// <summary>Hears what nodes say of their tables, and tells them what the run wants of them. What both say is JSON of the seed's own.</summary>
internal interface ITableRegistry
{
    /// <summary>Answers a node.</summary>
    /// <param name="node">Who speaks, by its certificate.</param>
    /// <param name="said">What it says; null where it only asks.</param>
    /// <param name="after">The version of the last answer that it knows: a later one is waited for, for a moment.</param>
    Task<(byte[]? Answer, Problem? Problem)> AnswerAsync(PeerIdentity node, byte[]? said, int after, CancellationToken cancellation);

    /// <summary>The sites that have asked within the last few seconds.</summary>
    IReadOnlyList<string> Asking { get; }

    /// <summary>Why a node that cannot answer queries gets no brief; null if the run asks none.</summary>
    Refusal? RefusalOfOlder(PeerIdentity node);
}
