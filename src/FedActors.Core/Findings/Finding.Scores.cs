namespace FedActors.Core.Findings;

// Findings on what the test scores are worth.
[JsonDerivedType(typeof(FewGroups), "few-groups")]
[JsonDerivedType(typeof(BaselineUnbeaten), "baseline-unbeaten")]
internal partial record Finding
{
    private static IEnumerable<Finding> CheckScores(ModelEvidence evidence) =>
    [
        .. BaselineUnbeaten.Find(evidence),
        .. FewGroups.Find(evidence),
    ];

    /// <summary>The test rows belong to so few groups that even their interval is uncertain.</summary>
    public sealed record FewGroups(long Groups) : Finding
    {
        private const int GroupsMin = 10;

        public static IEnumerable<Finding> Find(ModelEvidence evidence) =>
            evidence.Summary?.Groups is long groups and < GroupsMin ? [new FewGroups(groups)] : [];

        public override string Describe() =>
            $"the scores are unreliable, because they rest on only {Groups} group{(Groups == 1 ? "" : "s")} of data.csv.group. "
            + "Other groups can score far better or worse. Raise data.test-share, or add groups.";
    }

    /// <summary>A model of a series is no better than repeating an earlier label.</summary>
    /// <param name="Season">The length of the repeated season; null for the last value.</param>
    public sealed record BaselineUnbeaten(string? Season, bool HasHorizon) : Finding
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence.Summary is not { Baselines: [var first, ..] baselines } summary)
            {
                return [];
            }

            SummaryScore model = summary.Find(first.Metric)!;
            int sign = model.Metric == SummaryMetric.Rmse ? 1 : -1;
            Baseline best = baselines.Reverse().MinBy(each => sign * each.Score)!;
            return sign * model.Estimate >= sign * best.Score ? [new BaselineUnbeaten(best.Season, evidence.HasHorizon)] : [];
        }

        public override string Describe() =>
            $"on the test rows, the model is no better than repeating the last {Season ?? "known value"}. "
            + (HasHorizon ? "A shorter horizon or more history may help." : "To let it read recent values, set model.horizon.");
    }
}
