namespace FedActors.Sites.Terms;

/// <summary>
/// Translates the refusals of nodes that send no <see cref="SiteDecision.Cause"/>. Their texts are released and fixed.
/// </summary>
internal static class LegacyDecisions
{
    private static readonly (DeclineCause Cause, string[] Phrases)[] Known =
    [
        (DeclineCause.Policy, ["policy: ", "(node.policy.cell-min)", "the approved description"]),
        (DeclineCause.Busy, ["(node.runs-max)"]),
        (DeclineCause.Rejected, ["has rejected it", "has withdrawn the approval"]),
        (DeclineCause.NotListed, ["it is not in run.sites"]),
        (DeclineCause.NoDataSet, ["it offers no "]),
        (DeclineCause.NoColumn, ["the site offers no such column", "its file has no column", "the column to predict. Set"]),
        (DeclineCause.Misfit,
        [
            "not fit the run", "its own table", "has not installed the analysis method", "rejects the settings",
            "the run predicts ", "data.ignored names", "data.where", "looks like an identifier", "has a value that",
        ]),
    ];

    /// <summary>An unknown text counts as a fault that may pass, so that it never ends a run.</summary>
    public static DeclineCause CauseOf(string flaw) => Known
        .Where(known => known.Phrases.Any(phrase => flaw.Contains(phrase, StringComparison.Ordinal)))
        .Select(known => known.Cause).FirstOrDefault(DeclineCause.Unavailable);
}
