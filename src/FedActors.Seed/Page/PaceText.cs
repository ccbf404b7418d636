namespace FedActors.Seed.Page;

/// <summary>Says which site delays a run's rounds, and what would help.</summary>
/// <param name="sites">The sites, each with its typical task time.</param>
internal sealed class PaceText(RunStatus run, PagePacing pacing, IReadOnlyList<PageSite> sites)
{
    // A site's rows explain its delay if it has clearly more than the next slowest site, and a similar time for each.
    private const double MoreRowsMin = 1.2, RowTimeMax = 1.5;

    private const int RoundsMin = 6;

    /// <summary>Returns null if there is nothing to say yet.</summary>
    public string? Describe(PageDelay? delay)
    {
        string[] blocking = [.. sites.Where(site => run.IsFailing && site.HasMissedOpenRound).Select(site => site.Name)];
        if (blocking.Length > 0)
        {
            return $"Round {run.Committed + 1} cannot complete without {string.Join(", ", blocking)}.";
        }

        // The wait for a missing site does not show that it is slow.
        PageSite[] present = [.. sites.Where(site => site.Status.Attention != Attention.Missing)];
        if (delay is not null && Array.Find(present, site => site.Client == delay.Client) is { } slow)
        {
            return $"{slow.Name} finished last in {delay.Last} of the last {delay.Rounds} rounds. The other sites waited "
                + $"{Figures.Seconds(delay.Seconds)} for it, {100 * delay.Share:0} % of the time. {Advise(slow)}";
        }

        if (Array.Find(present, site => site.IsStraggler) is { } straggler)
        {
            return $"{straggler.Name} is a {straggler.Status.Text}. {Advise(straggler)}";
        }

        bool isKnown = run.Committed >= RoundsMin && sites.Count(site => site.TaskSeconds is not null) > 1;
        return isKnown && present.Length == sites.Count && !run.IsFailing ? "No single site is delaying the rounds." : null;
    }

    private string Advise(PageSite site) => pacing.Kind switch
    {
        _ when run.IsStudy => Explain(site),
        "deadline" => $"{Explain(site)} To give slow sites less work in the next run, set `run.deadline = auto`.",
        "automatic" => $"{Explain(site)} Automatic pacing decides how long each round waits for it.",
        _ => Explain(site),
    };

    private string Explain(PageSite site)
    {
        if (site.IsRegion)
        {
            return "The region's own dashboard shows which of its sites is slow.";
        }

        if (site.SlowCause is SlowCause.Link or SlowCause.BusyMachine)
        {
            return Explain(site.SlowCause.Value);
        }

        PageSite? next = sites.Where(other => other.Client != site.Client && other.Examples > 0)
            .MaxBy(other => other.TaskSeconds);
        double? rows = (double?)site.Examples / next?.Examples, time = site.TaskSeconds / next?.TaskSeconds;
        bool isLarger = rows >= MoreRowsMin && time > 1 && time <= RowTimeMax * rows;
        if (isLarger && next?.TaskSeconds is { } others && site.TaskSeconds is { } own)
        {
            return $"It has more training rows: {site.Examples} in {Figures.Seconds(own)}, against {next.Examples} in "
                + $"{Figures.Seconds(others)} at {next.Name}.";
        }

        return site.SlowCause is { } cause ? Explain(cause) : "Check its machine and its network connection.";
    }

    private static string Explain(SlowCause cause)
    {
        string words = Slowness.Describe(cause);
        return $"{char.ToUpperInvariant(words[0])}{words[1..]}. {Slowness.Advise(cause)}";
    }
}
