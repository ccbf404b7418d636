namespace FedActors.Analyses.SiteModels;

/// <summary>How much some rows say about their label. For a rare outcome, that depends on the cases.</summary>
/// <param name="Cases">The people who have another label than the most common one.</param>
internal sealed record CaseCount(int People, int Cases)
{
    // An outcome is rare if fewer than one in this many people have it.
    private const int PeoplePerCase = 5;

    // The usual minimum for validating a prediction model at a new site.
    private const double CasesWanted = 100;

    /// <summary>The size of a site that has as many cases of a common outcome. It is at most <see cref="People"/>.</summary>
    public int EffectivePeople => Math.Min(People, PeoplePerCase * Cases);

    /// <summary>Between 0 and 1. It is 1 if the outcome is common, or if there are enough cases.</summary>
    public double Sufficiency => Math.Clamp(Cases / CasesWanted, (double)EffectivePeople / People, 1);

    /// <param name="chosen">At least one row.</param>
    public static CaseCount Count(ModelRows rows, RowSplit split, int[] chosen)
    {
        double usual = chosen.CountBy(row => rows.Outcomes[row]).MaxBy(each => each.Value).Key;
        return new(split.CountPeople(chosen), split.CountPeople(chosen.Where(row => rows.Outcomes[row] != usual)));
    }
}
