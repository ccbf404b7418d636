namespace FedActors.Analyses.Scores;

/// <summary>What the losses on the same rows say about a new model.</summary>
internal enum LossVerdict
{
    TooFewRows,

    /// <summary>It is clearly worse, by more than <see cref="ComparisonRule.Tolerance"/>.</summary>
    Worse,

    /// <summary>It seems worse by <see cref="ComparisonRule.Harm"/> or more, but chance can explain that.</summary>
    Doubtful,
    Similar,

    /// <summary>It is clearly better.</summary>
    Better,
}

/// <summary>Decides whether a new model may replace an earlier one. See decision 88.</summary>
internal static class ComparisonRule
{
    /// <summary>The rise of the loss, as a share of the earlier model's, that must not be accepted.</summary>
    public const double Harm = 0.1;

    /// <summary>Without a tolerance, the interval alone would reject one in forty models that are equally good.</summary>
    public const double Tolerance = Harm / 2;

    /// <summary>With fewer rows or people, the interval itself is unreliable.</summary>
    public const int RowsMin = 30, PeopleMin = 10;

    public static LossVerdict Decide(PairedLosses sums)
    {
        if (sums.Rows < RowsMin || sums.People < PeopleMin)
        {
            return LossVerdict.TooFewRows;
        }

        double earlier = sums.Earlier / sums.Rows;
        return sums.EstimateDifference() switch
        {
            { Upper: < 0 } => LossVerdict.Better,
            { Lower: > 0, Estimate: var rise } when rise > Tolerance * earlier => LossVerdict.Worse,
            { Estimate: var rise } when rise > Harm * earlier => LossVerdict.Doubtful,
            _ => LossVerdict.Similar,
        };
    }
}
