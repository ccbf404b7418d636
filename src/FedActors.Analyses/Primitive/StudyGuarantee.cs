namespace FedActors.Analyses.Primitive;

/// <summary>The differential privacy of a study's results.</summary>
/// <param name="Colluders">The number of sites whose noise the guarantee does not rely on.</param>
internal sealed record StudyGuarantee(double Epsilon, double Delta, int Colluders, int RowsPerPerson, int SitesPerPerson)
{
    /// <summary>What each site reported before the run, including the run's cost.</summary>
    public IReadOnlyDictionary<string, BudgetBalance>? Budgets { get; init; }

    /// <summary>Whether every site identifies people by <c>data.csv.group</c>. Otherwise a row counts as a person.</summary>
    public bool HasGroups { get; init; }

    /// <summary>The day on which the sites first answered this question; null if it is new.</summary>
    public DateOnly? StoredOn { get; init; }
}

/// <summary>The state of a privacy budget.</summary>
/// <param name="Left">
/// The largest epsilon that one more run can have at the default delta. It exceeds the difference of the other two values,
/// because epsilons add up more slowly than their sum.
/// </param>
internal sealed record BudgetBalance(double Spent, double EpsilonMax, double Delta, double Left)
{
    public override string ToString() => $"epsilon {Spent:0.###} of {EpsilonMax} spent at delta {Delta:0.##e0}; "
        + (Left > 0 ? $"one more run can have epsilon {Left} at the default delta of 1e-6 "
            + "(epsilons add up to less than their sum, and count for less at a larger delta)"
            : "nothing is left");
}
