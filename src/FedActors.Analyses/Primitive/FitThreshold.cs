namespace FedActors.Analyses.Primitive;

/// <summary>
/// The fewest people, at all sites together, on whom a part of a model may rest: a class, a level, a flag for missing values or
/// a leaf. Every kind of model asks this type whether a part is scarce.
/// </summary>
/// <param name="PeopleMin">The highest <c>cell-min</c> of the sites. With 1, nothing is scarce.</param>
/// <param name="RowsPerPerson">A bound on the rows of one person; 0 if each row counts as a person.</param>
internal sealed record FitThreshold(int PeopleMin, int RowsPerPerson = 0)
{
    // Fewer groups than this many times the threshold would leave a tree with hardly any leaves.
    private const int GroupsPerThreshold = 4;

    [JsonIgnore]
    public bool Applies => PeopleMin > 1;

    [JsonIgnore]
    public bool CountsPeople => RowsPerPerson > 0;

    /// <summary>The threshold for a part of which only the rows are counted.</summary>
    [JsonIgnore]
    public int RowsMin => Threshold.RowsMin(PeopleMin, RowsPerPerson);

    /// <summary>
    /// Returns the threshold for tables that belong to the run's author. No steward has said that their groups are people, so a
    /// handful of groups, such as machines or schools, count by their rows.
    /// </summary>
    public static FitThreshold ForAuthor(int cellMin, long groups, int rowsPerGroup) =>
        new(cellMin, rowsPerGroup > 1 && groups >= (long)GroupsPerThreshold * cellMin ? rowsPerGroup : 0);

    /// <summary>Nobody is scarce too, so that a model does not show whether a few people have a part.</summary>
    public bool IsScarce(long people) => Applies && people < PeopleMin;

    /// <summary>Returns whom the threshold counts in some rows.</summary>
    public People SelectPeople(People groups, int rows) => CountsPeople ? groups : People.OnePerRow(rows);
}
