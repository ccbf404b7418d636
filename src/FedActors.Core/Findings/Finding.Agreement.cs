namespace FedActors.Core.Findings;

// Findings on what a run leaves out. They are raised when the sites have described their tables.
[JsonDerivedType(typeof(UnknownIgnored), "unknown-ignored")]
[JsonDerivedType(typeof(SitesIdle), "sites-idle")]
[JsonDerivedType(typeof(RowsHeldBack), "rows-held-back")]
internal partial record Finding
{
    /// <summary>A name in <c>data.ignored</c> matches no column of any site. Only stored results have this finding.</summary>
    /// <param name="Nearest">The most similar column that the run uses; null if it uses none.</param>
    public sealed record UnknownIgnored(string Name, string? Nearest) : Note
    {
        public override string Describe()
        {
            string nearest = Nearest is null ? "" : $" The nearest name is \"{Nearest}\".";
            return $"the run ignores \"{Name}\", but no site has such a column.{nearest} If data.ignored is misspelt, the "
                + "intended column is still used.";
        }
    }

    /// <summary>Sites below their disclosure threshold take part in a model's run without their rows.</summary>
    public sealed record SitesIdle(IReadOnlyList<string> Sites) : Note
    {
        public static Finding[] Find(IReadOnlyList<string> sites) => sites is [] ? [] : [new SitesIdle(sites)];

        public override string Describe() =>
            $"the rows of {string.Join(", ", Sites)} are not used, because they are fewer than node.policy.cell-min. Such a site "
            + "still receives the model, and contributes to later runs once it has enough rows.";
    }

    /// <summary>Sites leave rows out of training in rounds, because the run's rows are close to an earlier run's.</summary>
    /// <param name="RowsMax">The most rows that these sites hold back together.</param>
    public sealed record RowsHeldBack(IReadOnlyList<string> Sites, long RowsMax) : Note
    {
        public override string Describe() =>
            $"the model lacks at most {Figures.Count(RowsMax, "row")} of {string.Join(", ", Sites)}. They are held back, because "
            + "comparing this result with earlier ones could otherwise reveal fewer people than node.policy.cell-min.";
    }
}
