namespace FedActors.Reports.Views;

/// <summary>Renders the reasons for a run's state.</summary>
internal static class ConditionText
{
    private const int NamedMax = 5;

    /// <summary>Returns sentences without the last full stop, or null if there is nothing to report.</summary>
    public static string? Explain(RunCondition state)
    {
        List<string> sentences = [];
        if (state.Notice is { } notice)
        {
            sentences.Add(notice.Cause);
        }

        if (state.Departed.Count > 0)
        {
            sentences.Add(DescribeDeparted(state.Departed));
        }

        sentences.AddRange(DescribeUndecided(state.NotAccepted));
        if (state is { Wait: { } wait, Notice: not RunNotice.Waiting })
        {
            sentences.Add($"It is waiting for {LifecycleText.NameAwaited(wait)}");
        }

        return sentences is [] ? null : string.Join(". ", sentences);
    }

    /// <summary>Returns a sentence for each site that has not accepted the run. Sites awaiting approval come first.</summary>
    public static IEnumerable<string> DescribeUndecided(IReadOnlyList<SiteVerdict> sites)
    {
        foreach (SiteVerdict site in sites.OrderBy(site => site.Decision != Acceptance.Waiting).Take(NamedMax))
        {
            yield return LifecycleText.DescribeVerdict(site);
        }

        if (sites.Count > NamedMax)
        {
            yield return $"{sites.Count - NamedMax} more sites are not taking part yet";
        }
    }

    private static string DescribeDeparted(IReadOnlyList<string> sites)
    {
        string named = string.Join(", ", sites.Order(StringComparer.Ordinal).Take(NamedMax));
        return sites.Count switch
        {
            1 => $"{named} has left",
            <= NamedMax => $"{named} have left",
            _ => $"{named} and {sites.Count - NamedMax} more have left",
        };
    }
}
