namespace FedActors.Runs.Tabular;

/// <summary>The words in which a site grants <see cref="SitePermissions.OwnSums"/>.</summary>
internal static class ConsentNotice
{
    /// <summary>The lines for the site's node.conf.</summary>
    public const string Settings = """
        # This site agrees that a masked model's run may continue without it, give it less work or admit it late. The seed
        # node can then work out this site's own sums as if they were unmasked, including those of single rows. A network
        # may also ask for the sums of each class that reaches this site's threshold. Without the next line, such a run waits
        # for this site, and a network's last layer is only trained.
        node.policy.permissions += own-sums

        """;

    public const string OfInit = "Because you hold these files, their sites consent that a masked model's run continues without "
        + "them, gives them less work or admits them late, and that later runs have other sites. The seed node can then work out "
        + "their own sums, as if unmasked. To withdraw that, delete the line with own-sums in a site's node.conf.";

    public const string InBrief =
        "A run may continue without a site, or give it less work. The seed node can then work out that site's own sums.";
}
