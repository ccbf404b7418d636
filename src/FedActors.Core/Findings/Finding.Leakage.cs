namespace FedActors.Core.Findings;

// The finding that a column probably gives the label away.
[JsonDerivedType(typeof(LabelLeak), "label-leak")]
internal partial record Finding
{
    /// <summary>A model is nearly perfect because of a few columns, or is perfect on many test rows.</summary>
    /// <param name="Columns">The suspects; empty if only a cluster's sites can apply the model.</param>
    /// <param name="Share">Their share of the effect of all columns.</param>
    /// <param name="Score">See <see cref="FitScore.Describe"/>.</param>
    public sealed record LabelLeak(
        string Label, IReadOnlyList<string> Columns, double Share, string Score, int? Round,
        [property: JsonConverter(typeof(RecordConverters.Word<ColumnSource>))] ColumnSource Source) : Note
    {
        private const double OneColumnShare = 0.6, TwoColumnsShare = 0.85;

        /// <summary>
        /// Also compares the log loss and the errors with a constant's. An AUC stays moderate if a leak misses a few cases of a
        /// rare class.
        /// </summary>
        public static IEnumerable<LabelLeak> Find(ModelEvidence evidence)
        {
            if (evidence is not { Fit: { } fit, ClassCount: 2, Summary: { Privacy: null } summary })
            {
                return Find(evidence.Fit);
            }

            FitScore[] Read(SummaryMetric metric, FitMeasure measure) => summary.Find(metric) is { } score
                ? [new(measure, score.Estimate) { Constant = score.Constant, Rows = summary.Rows, IsHeldOut = true }]
                : [];
            FitScore[] loss = Read(SummaryMetric.LogLoss, FitMeasure.Loss);
            return Find(fit with { Scores = [.. fit.Scores, .. loss, .. Read(SummaryMetric.Accuracy, FitMeasure.Accuracy)] });
        }

        public override string Describe() => ToWarning().ToString();

        /// <summary>Returns the form that JSON has as <c>leak</c>.</summary>
        public LeakWarning ToWarning()
        {
            string model = Round is null ? "the model" : $"the model of round {Round}";
            string[] quoted = [.. Columns.Select(name => $"\"{name}\"")];
            string names = quoted is [_, .., var last] ? $"{string.Join(", ", quoted[..^1])} and {last}" : string.Concat(quoted);
            string reliance =
                $"It relies most on {names} ({100 * Share:0} % of the effect of all columns), which may leak the label";
            (string suspicion, string column) = Columns.Count switch
            {
                0 => ("A column may leak the label", "a column"),
                1 => (reliance, "that column"),
                _ => (reliance, "such a column"),
            };
            return new LeakWarning(
                $"{model} is nearly perfect, with {Score}",
                suspicion,
                $"if {column} is known only after the label \"{Label}\" is known, or is derived from the label, {Advise()}");
        }

        private static IEnumerable<LabelLeak> Find(TableFit? fit)
        {
            if (fit?.Scores.FirstOrDefault(each => each.IsNearlyPerfect) is not { } score)
            {
                return [];
            }

            IReadOnlyList<ColumnShare> ranked = fit.RankColumns();
            int count = Math.Max(CountDominant(ranked), score.IsPerfect ? 1 : 0);
            ColumnShare[] suspects = [.. ranked.Take(count)];
            if (count == 0 || suspects.Any(each => fit.Harmless.Contains(each.Column)))
            {
                return [];
            }

            string[] names = [.. suspects.Select(each => each.Column)];
            double share = Math.Round(suspects.Sum(each => each.Share), 2);
            return [new LabelLeak(fit.Label, names, share, score.Describe(), score.Round, fit.Source)];
        }

        /// <summary>Returns the number of columns that dominate the predictions, or 0 if they depend on many.</summary>
        private static int CountDominant(IReadOnlyList<ColumnShare> ranked)
        {
            if (ranked is [var first, var second, _, _, _, ..]
                && first.Share + second.Share >= TwoColumnsShare
                && second.Share >= first.Share / 2)
            {
                return 2;
            }

            return ranked is [{ Share: >= OneColumnShare }, _, ..] ? 1 : 0;
        }

        private string Advise()
        {
            string ignored = string.Join(", ", Columns.Select(QuoteForRunFile).DefaultIfEmpty("NAME"));
            return Source switch
            {
                ColumnSource.Formula => "remove the column from the formula",
                ColumnSource.KnownInAdvance => "remove the column from `model.known`",
                ColumnSource.Declaration => "remove the column from `person-privacy` in the run file or, with --epsilon, set "
                    + $"`data.ignored = [{ignored}]`",
                _ => $"exclude the column with `data.ignored = [{ignored}]` in the run file",
            };
        }
    }
}
