namespace FedActors.Core.Lifecycle;

/// <summary>A site's decision on a run, as the seed node knows it.</summary>
/// <param name="Cause">Why the site declines; null unless it does.</param>
/// <param name="Text">The site's explanation. It is shown to people and never interpreted.</param>
internal sealed record SiteVerdict(string Site, Acceptance Decision, DeclineCause? Cause = null, string? Text = null)
{
    /// <summary>Why the site's node is unable to do the run's work; null if it has not failed.</summary>
    public NodeFailure? Failure { get; init; }

    /// <summary>Whether the site is not taking part at present.</summary>
    [JsonIgnore]
    public bool Objects => Decision is Acceptance.Waiting or Acceptance.Declined;

    /// <summary>Whether waiting would not help.</summary>
    [JsonIgnore]
    public bool IsFinal =>
        Decision == Acceptance.Declined && Cause is not (null or DeclineCause.Busy or DeclineCause.Unavailable);

    /// <summary>Whether the site will join without anybody's help, when it has read its data or has a free place.</summary>
    [JsonIgnore]
    public bool IsComing => Decision == Acceptance.Considering || Cause == DeclineCause.Busy;
}

/// <summary>The state of a site's decision on a run.</summary>
internal enum Acceptance
{
    /// <summary>The site is reading the run's description or its own data.</summary>
    Considering,

    /// <summary>The run is awaiting manual approval at the site.</summary>
    Waiting,

    Accepted,

    Declined,
}

/// <summary>Why a site does not take part in a run. The names are part of the protocol and the stored format.</summary>
internal enum DeclineCause
{
    /// <summary>A fault at the site that may pass, such as an unreachable database or an outdated node.</summary>
    Unavailable,

    /// <summary>The node has reached <c>node.runs-max</c>.</summary>
    Busy,

    /// <summary>The site's policy or disclosure threshold forbids the run.</summary>
    Policy,

    /// <summary>A person has rejected the run or withdrawn the approval.</summary>
    Rejected,

    /// <summary>The run lists its sites, and this site is not among them.</summary>
    NotListed,

    NoDataSet,

    NoColumn,

    /// <summary>The site's data, script or methods cannot do what the run asks for.</summary>
    Misfit,

    /// <summary>The site's certificate is revoked. Only the seed node reports this cause.</summary>
    Revoked,

    /// <summary>The site's script or assembly is not the one that the run names. It is stored as <see cref="Misfit"/>.</summary>
    Code,
}

/// <summary>The sites of a federation, whatever runs they take part in.</summary>
/// <param name="Known">All sites that have connected or are expected to, including revoked ones.</param>
internal sealed record SiteRoster(IReadOnlySet<string> Known, IReadOnlySet<string> Connected, IReadOnlySet<string> Revoked)
{
    public static SiteRoster Empty { get; } = new(new HashSet<string>(), new HashSet<string>(), new HashSet<string>());

    /// <summary>The known sites that are not revoked, in ordinal order.</summary>
    public IEnumerable<string> Valid => Known.Except(Revoked).Order(StringComparer.Ordinal);

    public bool IsSameAs(SiteRoster other) =>
        Known.SetEquals(other.Known) && Connected.SetEquals(other.Connected) && Revoked.SetEquals(other.Revoked);
}
