namespace FedActors.Data.Sources;

/// <summary>What a site's steward should act on. It describes the site's rows, and must not leave the site.</summary>
/// <param name="Predictors">The skipped columns that predict the label.</param>
/// <param name="GroupsOverlap">Whether groups defeat the time split.</param>
internal sealed record RowWarnings(IReadOnlyList<WithheldPredictor> Predictors, bool GroupsOverlap)
{
    public const string Overlap = "most test rows are earlier than the last training row, because groups are held out whole. "
        + "The scores describe new groups, not later times. If the groups are not people, remove data.csv.group";

    public static RowWarnings None { get; } = new([], GroupsOverlap: false);

    /// <summary>The results of <see cref="SchemaFit.ListUnknownAllowed"/>.</summary>
    public IReadOnlyList<string> UnknownAllowed { get; init; } = [];

    /// <summary>The site's own <see cref="IgnoredColumns"/> that its table lacks. They prevent a new run.</summary>
    public IReadOnlyList<string> UnknownIgnored { get; init; } = [];

    /// <summary>Joins the sites of one process, so that each kind of warning appears once.</summary>
    public static RowWarnings Join(IEnumerable<RowWarnings> sites) => sites.Aggregate(
        None, (all, own) => new([.. all.Predictors, .. own.Predictors], all.GroupsOverlap || own.GroupsOverlap)
        {
            UnknownAllowed = [.. all.UnknownAllowed.Union(own.UnknownAllowed)],
        });

    public IEnumerable<string> Describe() =>
        WithheldPredictor.Warn(Predictors).Concat(GroupsOverlap ? [Overlap] : []).Concat(UnknownAllowed);

    /// <summary>Returns the warnings as lines among the notes on a table.</summary>
    public IEnumerable<string> ToNotes() => Describe().Select(warning => $"warning: {warning}");
}
