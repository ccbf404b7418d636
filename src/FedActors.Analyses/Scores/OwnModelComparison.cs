using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Scores;

/// <summary>
/// Compares the federated model with a model fitted to one site's rows alone. Both predict the same held-out rows, so the
/// intervals are for paired differences. The result never leaves the site.
/// </summary>
internal static class OwnModelComparison
{
    public const string Kind = "comparison";
    public const string CutShort = "The own model reached the bound on its work. With more training, it might be better.";

    private const string Brier = "brier";
    private const string Title = "The federated model compared with this site's own model";

    /// <summary>
    /// Computes the comparison and stores it at the site. This method must not throw, because a failure would be visible
    /// outside the site.
    /// </summary>
    /// <param name="groups">The group of each held-out row; rows of a group count as one unit in the intervals.</param>
    /// <param name="own">
    /// Fits a model to the site's own training rows for each fold, and predicts the same held-out rows as the federated model.
    /// The function may add warnings.
    /// </param>
    public static void Keep(ISiteData data, string name, HeldOut federated, int[] groups, Func<List<string>, HeldOut> own)
    {
        AnalysisResult result;
        try
        {
            List<string> warnings = [];
            HeldOut alone = own(warnings);
            int[] rows =
                [.. Enumerable.Range(0, federated.Rows).Where(row => federated.HasPrediction(row) && alone.HasPrediction(row))];
            if (rows.Length < federated.Rows)
            {
                warnings.Add("Rows that one of the models cannot predict, such as rows with an unseen level, are excluded.");
            }

            result = rows.Length < 2 ? Without("This site has too few held-out rows for a comparison.")
                : Of(federated.Only(rows), alone.Only(rows), [.. rows.Select(row => groups[row])]);
            result = result with { Warnings = warnings.Count == 0 ? null : [.. warnings.Distinct()] };
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            result = Without(
                "A model cannot be fitted to this site's rows alone, so only the federated model is available for them. The "
                + $"fit for one of the folds failed: {error.Message}");
        }

        try
        {
            data.KeepPrivately(result with { Name = $"{name}-comparison", Kind = Kind });
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Ignore a failure to store the result: it must not affect the site's answer.
        }
    }

    /// <param name="isSmall">Whether to allow for few rows and few cases, as a site's test rows often have.</param>
    public static AnalysisResult Of(HeldOut federated, HeldOut own, int[] groups, bool isSmall = false)
    {
        if (!own.IsUsable || !federated.IsUsable)
        {
            return Without(
                $"There is no comparison, because {(own.IsUsable ? "the federated" : "the site's own")} model has diverged.");
        }

        PairedScore[] scores = Pair(federated, own, groups, isSmall);
        string[] header = ["Score", "Federated", "Own", "Difference (95 % CI)", "Better"];
        string[] better = ["own", "unclear", "federated"];
        string[][] rows = [.. scores.Select(score => score.ListCells().Append(better[score.Sign + 1]).ToArray())];
        return scores is [] ? Without("This site has too few events for a comparison.") : new AnalysisResult(Title)
        {
            Method = Verdict([.. scores.Select(score => score.Sign)]), Statistics = ListStatistics(scores, federated.Rows),
            Tables = [new($"On {federated.Rows} held-out rows", header, rows)],
        };
    }

    /// <summary>Returns each score of two models. Except for survival, the last one is a squared error.</summary>
    /// <inheritdoc cref="Of"/>
    public static PairedScore[] Pair(HeldOut one, HeldOut other, int[] groups, bool isSmall = true)
    {
        List<PairedScore> scores = [];
        int people = groups.Distinct().Count();
        foreach ((Measure first, Measure second) in Measure.All(one).Zip(Measure.All(other)))
        {
            double variance = groups.Index()
                .AggregateBy(row => row.Item, 0.0, (sum, row) => sum + first.Influence[row.Index] - second.Influence[row.Index])
                .Sum(group => group.Value * group.Value);
            if (isSmall && first.Key == Brier)
            {
                variance = Math.Max(variance, ExpectVariance(one, other));
            }

            int units = Math.Min(first.UnitsMax, people);
            variance *= isSmall ? Math.Pow(Distributions.Student95(units - 1) / Distributions.Normal95, 2) : 1;

            // The scores for which higher is better lie between 0 and 1.
            double most = first.Direction > 0 ? 1 : double.PositiveInfinity;
            Interval difference = ScoreIntervals.Normal(first.Value - second.Value, variance, -most, most);
            int sign = first.Direction * (difference.Lower > 0 ? 1 : difference.Upper < 0 ? -1 : 0);
            scores.Add(new(first.Key, first.Label, first.Value, second.Value, difference, sign)
            {
                IsFirstAhead = first.Direction * (first.Value - second.Value) > 0,
            });
        }

        return [.. scores];
    }

    /// <param name="scores">Those of the federated model and then the own.</param>
    public static Dictionary<string, double> ListStatistics(PairedScore[] scores, int rows)
    {
        var statistics = new Dictionary<string, double> { ["rows"] = rows };
        foreach ((string key, _, double federated, double own, Interval difference, _) in scores)
        {
            (statistics[$"{key}Federated"], statistics[$"{key}Own"]) = (federated, own);
            statistics[$"{key}Difference"] = difference.Estimate;
            statistics[$"{key}DifferenceLower"] = difference.Lower ?? difference.Estimate;
            statistics[$"{key}DifferenceUpper"] = difference.Upper ?? difference.Estimate;
        }

        return statistics;
    }

    /// <summary>
    /// Returns the variance of the difference in Brier scores if the truth lies midway between the models, where they are equally
    /// good. The observed variance lacks the cases that happen to be absent, so the lower predictions would win clearly.
    /// </summary>
    private static double ExpectVariance(HeldOut one, HeldOut other)
    {
        double sum = 0;
        for (int row = 0; row < one.Rows; row++)
        {
            (double mean, double square) = (0, 0);
            for (int at = row * one.Target.Width; at < (row + 1) * one.Target.Width; at++)
            {
                (double chance, double gap) = ((one.Values[at] + other.Values[at]) / 2, one.Values[at] - other.Values[at]);
                (mean, square) = (mean + (chance * gap), square + (chance * gap * gap));
            }

            sum += square - (mean * mean);
        }

        return 4 * sum / one.Rows / one.Rows;
    }

    private static string Verdict(List<int> signs) => (signs.Contains(1), signs.Contains(-1)) switch
    {
        (true, false) => "The federated model predicts this site's rows better than the site's own model.",
        (false, true) => "This site's own model predicts its rows better than the federated model.",
        (true, true) => "Each model is better by one score and worse by another.",
        _ => "Neither model is clearly better on this site's rows.",
    };

    public static AnalysisResult Without(string reason) => new(Title) { Method = reason };

    /// <param name="Direction">1 if higher values are better, otherwise -1.</param>
    /// <param name="Influence">Each row's contribution to the error, scaled so that the squares sum to the variance.</param>
    private sealed record Measure(string Key, string Label, int Direction, double Value, double[] Influence)
    {
        /// <summary>The rows that limit the degrees of freedom: for the AUC, those of the rarer class.</summary>
        public int UnitsMax { get; private init; } = Influence.Length;

        public static IEnumerable<Measure> All(HeldOut rows) => (rows.Target.Kind switch
        {
            PredictionKind.Probability => [Auc(rows), Mean(Brier, "Brier score", -1, rows, rows.SquaredError)],
            PredictionKind.Classes =>
                [Mean("accuracy", "Accuracy", 1, rows, rows.Correct), Mean(Brier, "Brier score", -1, rows, rows.SquaredError)],
            PredictionKind.Mean => [Mean("squaredError", "Mean squared error", -1, rows, rows.SquaredError)],
            _ => (Measure?[])[Concordance(rows.Pairs())],
        }).OfType<Measure>();

        private static Measure Mean(string key, string label, int direction, HeldOut rows, Func<int, double> ofRow)
        {
            double[] values = [.. Enumerable.Range(0, rows.Rows).Select(ofRow)];
            double mean = values.Average(), scale = Math.Sqrt(values.Length * (values.Length - 1.0));
            return new(key, label, direction, mean, [.. values.Select(value => (value - mean) / scale)]);
        }

        /// <summary>
        /// Uses DeLong's placement values: for each row, the fraction of the other class's rows against which it is ranked
        /// correctly.
        /// </summary>
        private static Measure? Auc(HeldOut rows)
        {
            double cases = rows.Outcomes.Sum(), others = rows.Rows - cases;
            if (cases < 2 || others < 2)
            {
                return null;
            }

            double[] scores = [.. rows.Values], placements = new double[rows.Rows];
            int[] order = [.. Enumerable.Range(0, rows.Rows)];
            Array.Sort(scores, order);
            (List<int> caseCounts, List<int> otherCounts) = ([], []);
            double casesAbove = cases, othersBelow = 0;
            for (int first = 0, end = 0; first < order.Length; first = end)
            {
                int tiedCases = 0;
                for (; end < order.Length && scores[end].Equals(scores[first]); end++)
                {
                    tiedCases += (int)rows.Outcomes[order[end]];
                }

                int tiedOthers = end - first - tiedCases;
                double ofCase = (othersBelow + (tiedOthers / 2.0)) / others, ofOther = (casesAbove - (tiedCases / 2.0)) / cases;
                foreach (int row in order.AsSpan(first..end))
                {
                    placements[row] = rows.Outcomes[row] == 1 ? ofCase : ofOther;
                }

                (casesAbove, othersBelow) = (casesAbove - tiedCases, othersBelow + tiedOthers);
                caseCounts.Add(tiedCases);
                otherCounts.Add(tiedOthers);
            }

            double auc = RocArea.Compute<int>([.. caseCounts], [.. otherCounts])!.Value;
            double Scale(int row) => Math.Sqrt(rows.Outcomes[row] == 1 ? cases * (cases - 1) : others * (others - 1));
            return new("auc", "AUC", 1, auc, [.. placements.Select((placement, row) => (placement - auc) / Scale(row))])
            {
                UnitsMax = (int)Math.Min(cases, others),
            };
        }

        private static Measure? Concordance(PairCounts pairs)
        {
            double all = pairs.Comparable.Sum(), index = pairs.Concordant.Sum() / all;
            return all == 0 ? null : new("concordance", "Concordance", 1, index,
                [.. pairs.Concordant.Zip(pairs.Comparable, (concordant, comparable) =>
                    2 * (concordant - (index * comparable)) / all)]);
        }
    }
}
