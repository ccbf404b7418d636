namespace FedActors.Core.Findings;

// Findings on what the test scores are worth.
[JsonDerivedType(typeof(FewGroups), "few-groups")]
[JsonDerivedType(typeof(BaselineUnbeaten), "baseline-unbeaten")]
[JsonDerivedType(typeof(SmoothingBetter), "smoothing-better")]
[JsonDerivedType(typeof(ClassMissed), "class-missed")]
internal partial record Finding
{
    private const double ChiSquared95 = 3.84;

    private static IEnumerable<Finding> CheckScores(ModelEvidence evidence) =>
    [
        .. BaselineUnbeaten.Find(evidence),
        .. SmoothingBetter.Find(evidence),
        .. FewGroups.Find(evidence),
        .. ClassMissed.Find(evidence),
    ];

    /// <summary>Classes that the sites have, and that the model hardly finds. It does not say which site holds them.</summary>
    /// <param name="IsRestricted">Whether the run's settings keep automatic training from adapting to the sites.</param>
    /// <param name="HasLackedSites">Whether a site was absent for a part of the training.</param>
    public sealed record ClassMissed(IReadOnlyList<string> Classes, bool IsRestricted, bool HasLackedSites) : Note
    {
        /// <summary>Whether a site has not permitted the sums for a fit of the network's last layer.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool LacksSums { get; init; }

        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence is not { IsExperiment: false, Summary.MissedClasses: { } classes })
            {
                return [];
            }

            bool isFree = evidence.Run?.Automatic is { ChoosesEnd: true } and ({ ChoosesSteps: true } or { ShortensTasks: true });
            bool canBeFree = evidence.Run is { IsEvaluation: false, Versions: null, Privacy: null, Local.ExamplePrivacy: null };
            bool hasLacked = evidence.LostSites is not [] || evidence.ListDeparted().Any() || evidence.Control?.JoinedAt > 0;
            bool lacksSums = evidence.Control?.LastLayer is { LacksConsent: true };
            return [new ClassMissed(classes, IsRestricted: canBeFree && !isFree, hasLacked) { LacksSums = lacksSums }];
        }

        public override string Describe()
        {
            const string Free = "Train with training.automatic = true, and state neither run.rounds, training.epochs, "
                + "training.steps-max, training.optimizer nor a strategy. ";
            const string Repeat = "Repeat the run while all sites are connected. ";
            const string Permit = "If all sites permit own-sums, the run can fit the network's last layer to all classes. ";
            return $"the model misses the {(Classes.Count == 1 ? "class" : "classes")} {string.Join(", ", Classes)}: it finds "
                + $"fewer than a quarter of those test rows. {(IsRestricted ? Free : "")}{(HasLackedSites ? Repeat : "")}"
                + (LacksSums ? Permit : "")
                + "If a class is rare, divide each class's probability by its share of the rows, and take the highest.";
        }
    }

    /// <summary>The test rows belong to so few groups that even their interval is uncertain.</summary>
    public sealed record FewGroups(long Groups) : Note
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
    public sealed record BaselineUnbeaten(string? Season, bool HasHorizon) : Note
    {
        // A forecast can be the baseline itself, whose errors were summed in another order.
        private const double Rounding = 1e-6;

        /// <summary>Whether the model leads, but by no more than chance.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsUnclear { get; init; }

        /// <summary>The model's RMSE over the baseline's; null for classes, and in the results of earlier releases.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public double? Ratio { get; init; }

        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence.Summary is not { Baselines: [var first, ..] baselines } summary)
            {
                return [];
            }

            SummaryScore model = summary.Find(first.Metric)!;
            int sign = model.Metric == SummaryMetric.Rmse ? 1 : -1;
            Baseline best = baselines.Reverse().MinBy(each => sign * each.Score)!;
            double? ratio = model.Metric == SummaryMetric.Rmse && best.Score > 0 ? model.Estimate / best.Score : null;
            bool isUnbeaten = sign * (model.Estimate - best.Score) >= -Rounding * best.Score;
            bool isUnclear = !isUnbeaten && ratio is { } known && CanBeChance(1 / known, summary);
            return isUnbeaten || isUnclear
                ? [new BaselineUnbeaten(best.Season, evidence.HasHorizon) { IsUnclear = isUnclear, Ratio = ratio }]
                : [];
        }

        public override string Describe()
        {
            string last = $"the last {Season ?? "known value"}";
            if (HasHorizon && Ratio is >= 1 - Rounding and <= 1 + Rounding)
            {
                return $"the forecast repeats {last}, because the run has found nothing that predicts these series better.";
            }

            string figure = Ratio is { } ratio ? $": it has {ratio:0.00} times that error" : "";
            string advice =
                HasHorizon ? "A shorter horizon or more history may help." : "To let it read recent values, set model.horizon.";
            return $"on the test rows, the model is {(IsUnclear ? "not clearly" : "no")} better than repeating {last}{figure}. "
                + advice;
        }
    }

    /// <summary>The test rows clearly favour smoothing alone, although the validation rows did not.</summary>
    /// <param name="Ratio">The forecast's RMSE over that of smoothing.</param>
    public sealed record SmoothingBetter(double Ratio) : Note
    {
        // Neighbouring rows have similar errors, so even many of them can show a smaller loss by chance.
        private const double RatioMin = 1.25;

        public static IEnumerable<Finding> Find(ModelEvidence evidence) =>
            evidence is { OverSmoothing: >= RatioMin and var ratio, Summary: { } summary } && !CanBeChance(ratio, summary)
                ? [new SmoothingBetter(ratio)]
                : [];

        public override string Describe() =>
            $"on the test rows, the forecast has {Ratio:0.00} times the error of exponential smoothing, so the series may have "
            + "changed. Train again with later rows or a smaller data.test-share, so that this period helps to choose the model.";
    }

    /// <summary>Applies the likelihood-ratio test at 95 % that also compares a model with a constant.</summary>
    /// <param name="ratio">The larger RMSE over the smaller one.</param>
    private static bool CanBeChance(double ratio, ModelSummary summary) => 2 * summary.Rows * Math.Log(ratio) <= ChiSquared95;
}
