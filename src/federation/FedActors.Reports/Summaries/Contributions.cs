namespace FedActors.Reports.Summaries;

/// <summary>Concludes what each site has given to training, and words it for every screen.</summary>
internal static class Contributions
{
    /// <summary>Pacing trims many tasks a little. A site that does more than this share counts as doing whole ones.</summary>
    public const double WholeShare = 0.9;

    private const int NamedMax = 5;
    private const string Memory = "memory";

    /// <param name="explain">Returns why the site has missed rounds or has had shortened tasks.</param>
    public static Contribution[] List(SiteShare share, SiteEstimate site, Func<SiteCause> explain)
    {
        if (share.Counted == 0)
        {
            return [Create(ContributionKind.Nothing, "nothing", explain())];
        }

        if (site.CountedSums == site.Counted)
        {
            return [Create(ContributionKind.ClassSums, "only sums for the last layer", explain())];
        }

        List<Contribution> reduced = [];
        var shortage = new SiteCause(Memory, NodeFailure.Memory.Describe());
        if (site.Limit is { Layers: { } layers })
        {
            string what = layers == 1 ? "only the last layer" : $"only the last {layers} layers";
            reduced.Add(Create(ContributionKind.LaterLayers, what, shortage));
        }

        if (site.Limit is { BatchMax: { } rows } limit)
        {
            SiteCause cause = limit.IsStated ? new("batch-max", "its node states trainer.batch-max") : shortage;
            reduced.Add(Create(ContributionKind.SmallerBatches, $"batches of at most {Figures.Count(rows, "example")}", cause));
        }

        if (share.TaskShare <= WholeShare)
        {
            string what = $"tasks shortened to {Figures.Percent(share.TaskShare)}";
            reduced.Add(Create(ContributionKind.ShortenedTasks, what, explain()));
        }

        return reduced is [] ? [new Contribution(ContributionKind.WholeTasks, "whole tasks")] : [.. reduced];
    }

    /// <summary>Returns a line for each site that has not given whole tasks, unless its finding says all of that.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<SiteShare>? shares)
    {
        SiteShare[] reduced = [.. (shares ?? []).Where(NeedsLine).OrderByDescending(site => site.Gave![0].Kind)];
        foreach (SiteShare site in reduced.Take(NamedMax))
        {
            yield return $"{site.Name} gave {Describe(site)}";
        }

        if (reduced.Length > NamedMax)
        {
            yield return $"{Figures.Count(reduced.Length - NamedMax, "more site")} gave less than whole tasks";
        }
    }

    public static string Describe(SiteShare site) =>
        site.Gave is { } gave ? string.Join("; ", gave.Select(each => each.Description)) : "-";

    private static bool NeedsLine(SiteShare site) => site.Gave?[0].Kind switch
    {
        ContributionKind.SmallerBatches or ContributionKind.LaterLayers or ContributionKind.ClassSums => true,
        ContributionKind.ShortenedTasks => site.Finding is null || site.IsLeftOut,

        // A site that no round has selected lacks nothing, and any other that has given nothing has a finding.
        _ => false,
    };

    private static Contribution Create(ContributionKind kind, string what, SiteCause cause) =>
        new(kind, $"{what}, because {cause.Clause}") { Cause = cause.Word };
}

/// <summary>Why a site has given less than the others.</summary>
/// <param name="Word">The name for programs.</param>
/// <param name="Clause">The words after "because".</param>
internal sealed record SiteCause(string Word, string Clause);
