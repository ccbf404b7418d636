namespace FedActors.Sites.Terms;

/// <summary>What a node tells the seed while it does not take part in the present run.</summary>
internal sealed record SiteDecision
{
    /// <summary>Null from a node that ends because its data do not fit.</summary>
    public Acceptance? Decision { get; init; }

    /// <summary>The run that it has decided on; null if it does not know the run yet.</summary>
    public string? Run { get; init; }

    /// <summary>Why, as a clause about the site, without anything of its rows; null in a message of another kind.</summary>
    public string? Flaw { get; init; }

    /// <summary>Sent alone, instead of a table's description, by a site whose script has its own data.</summary>
    public bool? HasOwnData { get; init; }

    /// <summary>The site's <c>cell-min</c>. Sent alone, in a run with folds, by a site that does not describe its table.</summary>
    public int? Threshold { get; init; }
}

/// <summary>Where a site stands on a run.</summary>
internal enum Acceptance
{
    /// <summary>It reads the run's description or its own data.</summary>
    Considering,

    /// <summary>A person at the site has to decide.</summary>
    Waiting,
    Accepted,
    Declined,
}
