namespace FedActors.Promises.Tests.Inputs;

/// <summary>The sites' rows, and what to learn from them.</summary>
/// <param name="Name">Says how the problem was drawn and changed. A kind trains only once for each name.</param>
/// <param name="Columns">The features; empty for images.</param>
internal sealed record Problem(string Name, Target Target, string[] Columns, SiteRows[] Sites)
{
    public static readonly string[] SiteNames = ["harbour", "island", "meadow", "quarry", "valley"];

    public Source Source { get; init; }

    /// <summary>Whether the sites declare <see cref="Row.Pseudonym"/> as the person.</summary>
    public bool HasGroups { get; init; }

    /// <summary>Whether each site has only two of five wards, so that no site can learn the risks of all rows alone.</summary>
    public bool HasSpecialties { get; init; }

    /// <summary>The columns that the user has told the run to leave out.</summary>
    public string[] Ignored { get; init; } = [];

    /// <summary>The layers of a CNN; null for the default ones.</summary>
    public string[]? Layers { get; init; }

    /// <summary>Null unless the rows are series.</summary>
    public Forecast? Forecast { get; init; }

    public string Label => Target == Target.Class ? nameof(Row.Outcome) : nameof(Row.Amount);

    public bool HasImages => Columns is [];

    public Row[] Pooled => [.. Sites.SelectMany(site => site.Rows)];

    public Row[] Fresh => [.. Sites.SelectMany(site => site.Fresh)];

    public string[] Classes => Target == Target.Class ? ListLevels(Label) : [];

    public string[] ListLevels(string column) =>
        [.. Pooled.Select(row => (string)row.Read(column)!).Distinct().Order(StringComparer.Ordinal)];

    public Problem Rename(string change) => this with { Name = $"{Name}, {change}" };

    public Problem ChangeSites(string change, Func<SiteRows, SiteRows> apply) =>
        Rename(change) with { Sites = [.. Sites.Select(apply)] };

    public Problem Ignore(string column) => Rename($"without {column}") with { Ignored = [column] };

    public Problem SupplyAs(Source source) => source == Source ? this : Rename($"as {source}") with { Source = source };
}

/// <param name="Fresh">Further rows of this site, which no run trains on.</param>
internal sealed record SiteRows(string Name, Row[] Rows, Row[] Fresh)
{
    /// <summary>The earlier rows of the fresh series.</summary>
    public Row[] History { get; init; } = [];

    public SiteRows Change(Func<Row, Row> apply) =>
        new(Name, [.. Rows.Select(apply)], [.. Fresh.Select(apply)]) { History = [.. History.Select(apply)] };
}

/// <param name="Horizon">The value of <c>model.horizon</c>.</param>
/// <param name="FindPhase">Returns a day's place in the season; null if the series have no season.</param>
internal sealed record Forecast(string Horizon, Func<DateOnly, int>? FindPhase);

internal enum Target { Class, Number, Survival }

/// <summary>Which wards the sites have; see <see cref="Problem.HasSpecialties"/>.</summary>
internal enum SiteMix { Alike, Specialties }

/// <summary>How a site hands over its rows. All but the first are sources of a C# program.</summary>
internal enum Source { File, FileInProgram, ReaderWithArray, OneHotView, VectorView, Dataset }

internal enum Shape
{
    Ordinary,

    /// <summary>Five classes, of which two occur at one site each.</summary>
    UnlikeSites,

    /// <summary>The risk depends on a product of two columns.</summary>
    Interaction,

    OnlyCategories,
    RareOutcome,
    TwoPeaks,
    LongTail,
    SeveralVisits,

    /// <summary>Each site has two rows of a third class.</summary>
    RareClass,

    FiveClasses,
    RandomWalk,

    /// <summary>A random walk whose fresh rows fill the horizon.</summary>
    WholeWalk,
    FourYears,
    ClosedDays,
}
