namespace FedActors.Reports.Studies;

/// <summary>What a report says about the run behind a <see cref="StudyResult"/>. A fact that is null is not mentioned.</summary>
/// <param name="Run">The run's name.</param>
internal sealed record StudyFacts(string Run, StudyHost Host)
{
    /// <summary>The run's <c>description</c> setting.</summary>
    public string? Purpose { get; init; }

    public string? Federation { get; init; }

    /// <summary>The operator who started the run.</summary>
    public string? RequestedBy { get; init; }

    public StudyPlan? Plan { get; init; }

    /// <summary>The data set and the rows that the run asks for.</summary>
    public DataRequest? Data { get; init; }

    /// <summary>What the analyses and their validation needed each site to permit.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>How many rounds were committed.</summary>
    public int? Rounds { get; init; }

    /// <summary>How many answers the journal holds a site's signed receipt for.</summary>
    public int? Receipts { get; init; }

    public DateTimeOffset? Finished { get; init; }

    /// <summary>The SHA-256 of the description that the sites accepted, in hexadecimal.</summary>
    public string? DescriptionDigest { get; init; }

    /// <summary>The SHA-256 of the result's JSON.</summary>
    public string? ResultDigest { get; init; }

    /// <summary>The hash of the journal's last record.</summary>
    public string? RecordDigest { get; init; }

    /// <summary>The command that writes the report again.</summary>
    public string? Command { get; init; }
}

/// <summary>Where a study ran. Only on a cluster do the rows stay at separate sites.</summary>
internal enum StudyHost { Process, Simulation, Cluster }
