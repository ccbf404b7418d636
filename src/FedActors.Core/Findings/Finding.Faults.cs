namespace FedActors.Core.Findings;

// Findings on sites whose trainer or data is probably faulty.
[JsonDerivedType(typeof(FaultyUpdates), "faulty-updates")]
[JsonDerivedType(typeof(ReversedLabel), "reversed-label")]
[JsonDerivedType(typeof(OtherUnits), "other-units")]
[JsonDerivedType(typeof(SiteBadlyServed), "site-badly-served")]
[JsonDerivedType(typeof(TimesRepeated), "times-repeated")]
internal partial record Finding
{
    private static IEnumerable<Finding> CheckSites(ModelEvidence evidence) =>
    [
        .. FaultyUpdates.Find(evidence),
        .. ReversedLabel.Find(evidence),
        .. SiteBadlyServed.Find(evidence),
        .. TimesRepeated.Find(evidence),
    ];

    /// <summary>A site whose node has held back its trainer's updates.</summary>
    public sealed record FaultyUpdates(string Site, int Updates, int FirstRound) : Note
    {
        // A site that was never excluded is named if it has this many faults, and one in so many rounds.
        private const int FaultsMin = 2, RoundsPerFault = 10;

        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence.Last is not { Control.Updates.Suspects: var suspects } last)
            {
                yield break;
            }

            foreach (SuspectSite site in suspects)
            {
                bool isFrequent = site.Faults >= FaultsMin && site.Faults * RoundsPerFault >= last.Round.Value;
                if (site.WasExcluded || isFrequent)
                {
                    yield return new FaultyUpdates(evidence.NameSite(site.Site), site.Faults, site.FirstRound);
                }
            }
        }

        public override string Describe() =>
            $"the trainer of {Site} is probably broken: from round {FirstRound} on, {Updates} of its updates were far larger "
            + "than the other sites' and did not fit its own rows. They were held back, so the model may lack what only that "
            + "site knows. Check its training code, learning rate and hardware, and start the run again.";
    }

    /// <summary>A site at which the model predicts the opposite of the label.</summary>
    public sealed record ReversedLabel(string Site) : Question
    {
        // A model that has learnt nothing is worse than guessing at every second site.
        private const double PooledSkillMin = 1;

        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            CentreRow[] scored = evidence.ClassCount == 2 ? [.. evidence.FinalScores] : [];
            IEnumerable<string> reversed = scored
                .Where(site => LabelCheck.IsReversed(LabelCheck.MeasureSkill(site.Metrics), scored.Length))
                .Select(site => evidence.NameSite(site.Centre));
            return LabelCheck.MeasureSkill(evidence.Sites.Metrics) < PooledSkillMin
                ? []
                : reversed.Union(evidence.ReversedSites).Select(site => new ReversedLabel(site));
        }

        public override string Explain() =>
            $"the label may be reversed at {Site}: a model of the sites is clearly worse than guessing there. If that "
            + "site codes the label the other way round, correct its table.";

        public override string WriteAnswer() => "data.csv.confirmed-label=true";

        private protected override bool IsAnswered(IReadOnlyList<Confirmation> given) =>
            given.Any(answer => answer.Covers(Site, column: null));
    }

    /// <summary>The pooled accuracy hides a site at which the model fails. A summary has it as <c>siteWarning</c>.</summary>
    /// <param name="AccuracyMax">The accuracy at the worst site or, under masks, a bound on it.</param>
    /// <param name="CanLimitWeight">Whether <c>run.examples-max</c> applies to the model.</param>
    public sealed record SiteBadlyServed(double AccuracyMax, bool CanLimitWeight) : Note
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            double? pooled = evidence.Sites.Metrics?.Accuracy ?? evidence.Summary?.Find(SummaryMetric.Accuracy)?.Estimate;
            double? maskedBound = evidence.Sites.WorstFrom + (1.0 / ScoreDigits.Steps);
            double? worst = maskedBound ?? evidence.FinalScores.Min(site => site.Accuracy);

            // A site has less than half of the pooled accuracy if several of its classes are swapped.
            return evidence.HasRealSites && worst is { } accuracy && 2 * accuracy < pooled
                ? [new SiteBadlyServed(accuracy, CanLimitWeight: evidence.Run is not null)]
                : [];
        }

        public override string Describe()
        {
            const string Limit = " If a large site holds other classes than the rest, limit its weight with run.examples-max.";
            return $"at one or more sites, the model is right for at most {Figures.Percent(AccuracyMax)} of the rows. Check "
                + $"that all sites mean the same by their columns.{(CanLimitWeight ? Limit : "")}";
        }
    }

    /// <summary>A forecast's series has several rows for some times.</summary>
    public sealed record TimesRepeated(string Column) : Note
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence) =>
            evidence is { HasHorizon: true, RepeatedTimeColumn: { } column } ? [new TimesRepeated(column)] : [];

        public override string Describe() =>
            $"some values of {Column} occur twice in a series, for example when summer time ends. Each counts once, with the "
            + "mean of its values as history.";
    }

    /// <summary>A numeric column or label whose values at some sites have another order of magnitude.</summary>
    public sealed record OtherUnits(string Column, bool IsLabel, IReadOnlyList<string> Sites, bool IsLarger) : Question
    {
        public override string Explain() =>
            $"{(IsLabel ? "the label" : "column")} \"{Column}\" has far {(IsLarger ? "larger" : "smaller")} values at "
            + $"{string.Join(", ", Sites)} than elsewhere. If a site uses another unit, convert the values in its table or with "
            + "its data.derive.";

        public override string WriteAnswer() => $"data.csv.confirmed-units+={QuoteForRunFile(Column)}";

        private protected override bool IsAnswered(IReadOnlyList<Confirmation> given) =>
            Sites.All(site => given.Any(answer => answer.Covers(site, Column)));
    }
}
