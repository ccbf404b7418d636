namespace FedActors.Runs.Tabular;

/// <summary>The words in which a site grants <see cref="SitePermissions.UnmaskedUpdates"/>.</summary>
internal static class UnmaskedNotice
{
    /// <summary>The lines for the site's node.conf.</summary>
    public const string Settings = """
        # This site takes part in runs whose settings exclude masks, such as a robust rule. The seed node then sees this site's
        # updates, which can reveal its rows. Without the next line, the site declines such a run.
        node.policy.permissions += unmasked-updates

        """;

    public const string OfInit = "The sites also take part in runs whose settings exclude masks, in which the seed node sees "
        + "each update. To withdraw that, delete the line with unmasked-updates in a site's node.conf.";

    public const string InBrief = "A run whose settings exclude masks may show the seed node each site's updates.";
}
