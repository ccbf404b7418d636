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

    /// <summary>Whether a person answers with the mean of their rows, so that more rows need no more noise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AveragesRows { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfImages { get; init; }

    /// <summary>
    /// States what is protected, from whom, and what is public. Approvals, results and model files all use this.
    /// </summary>
    public string Describe(int sites)
    {
        string place = SitesPerPerson == 1 ? "one site" : $"up to {SitesPerPerson} sites";
        string declared =
            IsOfImages ? "The classes and the size of the images" : "The column names, and any declared levels and bounds,";
        double ratio = Math.Ceiling(100 * Math.Exp(Epsilon)) / 100;
        return string.Create(CultureInfo.InvariantCulture,
            $"Noise was added so that including or omitting {DescribeUnit()} at {place} makes any result at most {ratio} "
            + $"times as likely, apart from a chance of 1 in {1 / Delta:#,0} (differential privacy with epsilon {Epsilon}). "
            + $"On a cluster, this holds against the researcher and the seed node, {DescribeOthers(sites)}. "
            + $"That chance is delta, {Delta:0.##e0}. {declared} are public.");
    }

    public StudyGuarantee AddBudget(string site, BudgetBalance budget) =>
        this with { Budgets = new Dictionary<string, BudgetBalance>(Budgets!) { [site] = budget } };

    private string DescribeUnit() => this switch
    {
        { IsOfImages: true } => "a person with one image",
        { HasGroups: true } => "one person's rows",
        _ => "a person with one row",
    };

    private string DescribeOthers(int sites) => Colluders switch
    {
        _ when Colluders >= sites - 1 => "whatever the other sites do",
        0 => "provided that no site helps them",
        1 => "even with the help of 1 site",
        _ => $"even with the help of {Colluders} sites",
    };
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
