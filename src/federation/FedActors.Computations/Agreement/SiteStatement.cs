namespace FedActors.Computations.Agreement;

/// <summary>What a site has decided about changes of sites. The site signs it, and a later statement replaces it.</summary>
internal sealed record SiteStatement(DateTimeOffset Time)
{
    /// <summary>Whether results with and without the site may be computed; null if its steward has not decided.</summary>
    public bool? Consents { get; init; }

    /// <summary>The data sets for which the site permits <c>own-sums</c>, which includes that consent; null for none.</summary>
    public IReadOnlyList<string>? OwnSums { get; init; }

    /// <summary>The key digests of the revoked sites whose removal the steward has approved; null for none.</summary>
    public IReadOnlyList<string>? Removals { get; init; }

    /// <summary>Whether the two statements differ at most in their time.</summary>
    public bool Repeats(SiteStatement other) => Consents == other.Consents
        && (OwnSums ?? []).SequenceEqual(other.OwnSums ?? []) && (Removals ?? []).SequenceEqual(other.Removals ?? []);
}
