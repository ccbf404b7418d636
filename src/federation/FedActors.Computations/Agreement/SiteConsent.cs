namespace FedActors.Computations.Agreement;

/// <summary>The terms on which a site takes part in a model's run whose sites may change.</summary>
/// <param name="IsGiven">Whether the seed node may learn the site's own sums.</param>
/// <param name="SitesMin">The fewest sites that the site's policy or approval allows in a sum.</param>
internal sealed record SiteConsent(bool IsGiven, int SitesMin = 1)
{
    public const string Setting = "\"own-sums\" in node.policy.permissions";

    public static SiteConsent Given { get; } = new(IsGiven: true);

    /// <summary>Null if no earlier run restricts the site.</summary>
    public CohortHistory? History { get; init; }

    /// <summary>Whether the site answers a run with fixed sites even if that reveals other sites beside its history.</summary>
    public bool AllowsRepeats { get; init; }

    public static SiteConsent Read(DataSetRules rules) => new(rules.PermitsOwnSums, rules.SitesMin)
    {
        AllowsRepeats = rules.Approval == ApprovalMode.Manual || rules.Permissions.HasFlag(SitePermissions.ChangedSites),
    };

    /// <summary>Returns why the site must not answer in a run with this core, as a clause, or null.</summary>
    public string? ValidateCore(string site, IReadOnlyList<string> core, bool isMasked = true)
    {
        if (!isMasked)
        {
            return SitesMin > 1 ? $"the policy or approval of {site} requires {SitesMin} sites in every sum" : null;
        }

        if (IsGiven)
        {
            return null;
        }

        if (!core.Contains(site))
        {
            return $"sums with and without {site} would reveal its own sums, " + (SitesMin > 1
                ? $"but its policy or approval requires {SitesMin} sites in every sum"
                : $"and it has not consented with {Setting}");
        }

        int least = Math.Max(SitesMin, SecAggSetting.CohortMin);
        return core.Distinct().Count() < least ? $"{site} requires the same {least} or more sites in every sum" : null;
    }
}
