namespace FedActors.Reports.Tabular.Studies;

/// <summary>Facts about the run that produced a <see cref="StudyResult"/>. The report omits facts that are null.</summary>
/// <param name="Run">The run's name.</param>
internal sealed record StudyFacts(string Run, StudyHost Host)
{
    /// <summary>The run's <c>description</c> setting.</summary>
    public string? Purpose { get; init; }

    public string? Federation { get; init; }

    /// <summary>The operator who started the run.</summary>
    public string? RequestedBy { get; init; }

    /// <summary>The run whose model this one had to beat.</summary>
    public string? Predecessor { get; init; }

    public StudyPlan? Plan { get; init; }

    /// <summary>The requested data set and row filter.</summary>
    public DataRequest? Data { get; init; }

    /// <summary>The table of columns that the sites of a cluster have agreed on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ColumnTable? Columns { get; init; }

    /// <summary>The permissions that the analyses and their validation required from each site.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>Why the run's model is a partial result: wait-expired or unmaskings-spent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partial { get; init; }

    /// <summary>The number of committed rounds.</summary>
    public int? Rounds { get; init; }

    /// <summary>The number of site responses that have a signed receipt in the journal.</summary>
    public int? Receipts { get; init; }

    public StudyCourse? Course { get; init; }

    public DateTimeOffset? Finished { get; init; }

    /// <summary>The SHA-256 digest of the run description that the sites accepted, in hexadecimal.</summary>
    public string? DescriptionDigest { get; init; }

    /// <summary>The SHA-256 of the result's JSON.</summary>
    public string? ResultDigest { get; init; }

    /// <summary>The hash of the journal's last record.</summary>
    public string? RecordDigest { get; init; }

    /// <summary>The command that regenerates the report.</summary>
    public string? Command { get; init; }
}

/// <summary>The environment in which a study ran. The rows stay at separate sites only on a cluster.</summary>
internal enum StudyHost { Process, Simulation, Cluster }
