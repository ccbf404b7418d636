namespace FedActors.Analyses.Scores;

/// <summary>Whether a site's rows still are what an earlier model has learnt there. Answers carry the numbers.</summary>
internal enum RowsFit
{
    Unclear,
    Fitting,

    /// <summary>The earlier model no longer fits them, and the new one has adapted to them.</summary>
    Changed,

    /// <summary>They have changed so that the earlier model predicts the opposite of the outcomes.</summary>
    Reversed,
}

/// <summary>
/// Finds a damaged export, which the paired loss cannot: the damage is in the test rows too, where it favours the new model.
/// The check uses all rows, because the earlier model must fit those that it has learnt best of all. See decision 88.
/// </summary>
internal static class EarlierFit
{
    // The slope of the outcomes on a model's predictions is about 1. Below one half, a constant has a lower squared error.
    private const double SlopeMin = 0.5, StandardErrors = 2.5;

    // The share of the earlier model's loss beyond a constant's that the new model must have removed. A site that has always
    // been unlike the others is served equally badly by both.
    private const double AdaptedShare = 0.2;

    // A standard error needs this many rows outside the most frequent class.
    private const int MinorityMin = 20;

    /// <param name="hasSameSites">Whether the same sites have trained both models. Otherwise their levels may differ.</param>
    public static RowsFit Check(PairedPredictions rows, bool hasSameSites)
    {
        int count = rows.Outcomes.Length;
        if (count < ComparisonRule.RowsMin || rows.People.All < ComparisonRule.PeopleMin || HasFewCases(rows))
        {
            return RowsFit.Unclear;
        }

        double[][] outcomes = [.. Enumerable.Range(0, count).Select(rows.CodeOutcome)];
        double constant = rows.ListLosses(Enumerable.Repeat(Average(outcomes), count)).Sum();
        (double earlier, double newer) = (rows.ListLosses(rows.Earlier).Sum(), rows.ListLosses(rows.New).Sum());
        bool hasAdapted = earlier > constant && earlier - newer >= AdaptedShare * (earlier - constant);
        double gain = (earlier - newer) / earlier;
        return EstimateSlope(rows.Earlier, outcomes, rows.People) switch
        {
            // A model adapts little to a small site, and opposite predictions are strong evidence by themselves.
            { Upper: < 0 } when hasAdapted || gain >= ComparisonRule.Tolerance => RowsFit.Reversed,
            { Upper: < SlopeMin } when hasAdapted => RowsFit.Changed,
            _ when hasAdapted && hasSameSites && gain >= ComparisonRule.Harm => RowsFit.Changed,
            { Lower: > 0, Estimate: >= SlopeMin } => RowsFit.Fitting,
            _ => RowsFit.Unclear,
        };
    }

    private static bool HasFewCases(PairedPredictions rows) =>
        rows.Classes > 0 && rows.Outcomes.Length - rows.Outcomes.CountBy(label => label).Max(same => same.Value) < MinorityMin;

    private static double[] Average(double[][] rows) => [.. rows[0].Select((_, at) => rows.Average(row => row[at]))];

    /// <summary>Returns null if the predictions are constant. The interval allows for people with several rows.</summary>
    private static Interval? EstimateSlope(double[][] predictions, double[][] outcomes, People people)
    {
        (double[] meanPrediction, double[] meanOutcome) = (Average(predictions), Average(outcomes));
        double[] squares = new double[people.All], products = new double[people.All];
        for (int row = 0; row < predictions.Length; row++)
        {
            for (int at = 0; at < meanOutcome.Length; at++)
            {
                double centred = predictions[row][at] - meanPrediction[at];
                squares[people[row]] += centred * centred;
                products[people[row]] += centred * (outcomes[row][at] - meanOutcome[at]);
            }
        }

        if (predictions.All(row => row.SequenceEqual(predictions[0])))
        {
            return null;
        }

        double slope = products.Sum() / squares.Sum();
        double residuals = products.Zip(squares, (product, square) => Math.Pow(product - (slope * square), 2)).Sum();
        double margin = StandardErrors * Math.Sqrt(residuals) / squares.Sum();
        return new(slope, slope - margin, slope + margin);
    }
}
