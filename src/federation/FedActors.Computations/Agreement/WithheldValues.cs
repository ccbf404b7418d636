namespace FedActors.Computations.Agreement;

/// <summary>What the seed node makes of a list whose values sites withhold, and what it tells the operator.</summary>
/// <param name="found">Each site's description of the column.</param>
internal sealed class WithheldValues(IReadOnlyList<(string Site, SiteColumn Column)> found)
{
    private readonly string[] _sites = [.. found.Where(each => each.Column.NeedsAllowance).Select(each => each.Site)];

    public bool Exist => _sites is not [];

    /// <summary>Why no run can use the column; null if a site has named a value, or none withholds any.</summary>
    public string? Obstacle => IsWhollyWithheld(found.Select(each => each.Column)) ? $"{Reason} ({Advice})" : null;

    /// <summary>What follows the column's name if the run uses the column without some of its values.</summary>
    public string Remark =>
        $": values that {SchemaMerge.Names(_sites)} may not disclose count as \"{SchemaColumn.Other}\" ({Advice})"
        + (MayBeRespelt ? ". If they are other names for the other sites' values, map them with data.csv.spellings" : "");

    /// <summary>The topic of <see cref="Remark"/>, unless the run names the column.</summary>
    public ColumnTopic Topic => MayBeRespelt ? ColumnTopic.Respelt : ColumnTopic.RareLevels;

    /// <summary>Whether a site shares none of its values. It may only spell them differently.</summary>
    private bool MayBeRespelt => found.Any(each => each.Column is { HasOwnValues: true, Words: [] });

    public static string Reason => "its values stay at the sites until a steward allows the column";

    private static string Advice => "if it identifies nobody, `fedactors site allow` at the site releases them";

    public static bool IsWhollyWithheld(IEnumerable<SiteColumn> column) =>
        column.Any(own => own.NeedsAllowance) && column.All(own => own.Words is []);

    /// <summary>Returns the levels with one for the withheld values.</summary>
    public static (IReadOnlyList<string> Levels, string Other) AddOther(IReadOnlyList<string> levels) =>
        FrequentLevels.FindOther(levels) is { } known ? (levels, known) : ([.. levels, SchemaColumn.Other], SchemaColumn.Other);

    /// <summary>Refuses a column that the run names, because that allows none of its values.</summary>
    /// <param name="setting">The setting in which the run can list the values itself.</param>
    /// <exception cref="AgreementException">No site has named a value.</exception>
    public void RequireAny(string name, string setting)
    {
        if (Obstacle is not null)
        {
            throw new AgreementException($"the run needs the values of \"{name}\", but they stay at {SchemaMerge.Names(_sites)}, "
                + "because they could identify people. If they identify nobody, each steward can allow the column that "
                + $"holds them with `fedactors site allow` or data.csv.categorical, or the run can list them in {setting}.")
            {
                WithheldColumn = name,
            };
        }
    }
}
