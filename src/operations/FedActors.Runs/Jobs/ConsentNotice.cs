namespace FedActors.Runs.Jobs;

/// <summary>The words in which a site grants <see cref="SitePermissions.OwnSums"/>.</summary>
internal static class ConsentNotice
{
    private const string Grant = "node.policy.permissions += own-sums";

    /// <summary>The lines for the site's node.conf.</summary>
    public const string Settings = $"""
        # This site agrees that a masked model's run may continue without it, give it less work or admit it late. The seed
        # node can then work out this site's own sums as if they were unmasked, including those of single rows. Without the
        # next line, such a run waits for this site.
        {Grant}

        """;

    public const string OfInit = "Because you hold these files, their sites consent that a masked model's run continues without "
        + "them, gives them less work or admits them late. The seed node can then work out their own sums, as if unmasked. To "
        + "withdraw that, delete the line with own-sums in a site's node.conf.";

    /// <summary>Names the sites that a run cannot do without, or returns null if it has none or has not begun.</summary>
    public static string? DescribeCore(RunStatus run) => run.Indispensable is [_, ..] sites
        ? $"run {run.RunId} cannot do without {string.Join(", ", sites)}, and waits if one of them is absent"
        : null;

    /// <summary>Asks a new site's steward, and adds the consent to the node's file if the answer is yes.</summary>
    /// <param name="answers">The steward's terminal; null if nobody can be asked, which means no.</param>
    public static void Ask(string file, TextReader? answers, TextWriter output)
    {
        output.WriteLine("May a masked model's run continue without this site, give it less work or admit it late? The seed node "
            + "could then work out this site's own sums as if they were unmasked, including those of single rows.");
        output.Write(answers is null ? "" : "Type yes to consent; the default is no: ");
        if (!string.Equals(answers?.ReadLine()?.Trim(), "yes", StringComparison.OrdinalIgnoreCase))
        {
            output.WriteLine($"No consent is given, so such runs wait for this site. To consent later, add `{Grant}` to {file}.");
            return;
        }

        File.AppendAllText(file, $"\n{Settings}");
        output.WriteLine($"The site consents. To withdraw that, delete the line with own-sums in {file}.");
    }
}
