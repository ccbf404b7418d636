using FedActors.Data.Tables.Layout;

namespace FedActors.Analyses.Fitters.Contests.Costs;

/// <summary>The largest inputs of <c>model.kind = auto</c>. docs/reference/automatic-model.md lists them.</summary>
internal static class ContestLimits
{
    public const int Sites = 1000, Columns = 50_000, TextColumns = 16, Classes = FrequentLevels.CountMax;

    public const int RowsAtSite = 100_000_000;

    /// <summary>A row adds about 2^32 to a linear model's gradient, whose sum must fit in 63 bits.</summary>
    public const long Rows = 1_000_000_000;

    /// <summary>A site keeps a margin for each row and class in one array.</summary>
    public const long RowsTimesClasses = 2_000_000_000;

    /// <summary>An answer holds the gradients of two forms, for the present sites and for those that have stayed.</summary>
    public const int Weights = Query.AnswerLengthMax / 4;

    /// <summary>Refuses a file whose header or number of lines is beyond the limits, without parsing its rows.</summary>
    /// <exception cref="DataRequestException">The file is too large.</exception>
    public static void RequireFile(DataOptions data, DataRequest request, string? directory = null)
    {
        if (data.Source != DataSource.Csv || FileOutline.Read(data.Csv.PathIn(directory), data.Csv.Table) is not { } file)
        {
            return;
        }

        string[] unused =
        [
            .. request.Ignored, .. data.Request.Ignored, .. data.Csv.Table.Ignored,
            .. (request.Table ?? data.Request.Table)?.ListStated(ColumnUse.Unused) ?? [],
        ];
        int features = file.Names.ExceptBy(unused.Select(Wording.Key), Wording.Key).Count() - 1;
        bool takesAll = request.Columns is [] && data.Request.Columns is [];
        string? excess = takesAll ? FindColumnExcess(features) : null;
        if (excess is null && file.HasMoreRowsThan(RowsAtSite))
        {
            excess = DescribeRowExcess();
        }

        if (excess is not null)
        {
            throw new DataRequestException(file.Path, excess, excess);
        }
    }

    /// <summary>Returns why a table is too large for a site, as a sentence; null if it is not.</summary>
    public static string? FindExcessAtSite(ContestSize own) => own switch
    {
        { Rows: > RowsAtSite } => DescribeRowExcess(),
        _ when own.Rows * own.Outputs > RowsTimesClasses =>
            $"a site's rows times the classes exceed {RowsTimesClasses:#,0}, the limit of model.kind = auto. Merge classes, or "
            + "divide the table among several sites.",
        _ => FindColumnExcess(own.Columns),
    };

    /// <summary>Returns why a run is too large, as a sentence; null if it is not.</summary>
    public static string? FindExcess(ContestSize all) => all switch
    {
        { Texts: > TextColumns } =>
            $"a model can read {TextColumns} columns of free text, and the table has {all.Texts}. List some in data.ignored.",
        { Sites: > Sites } => $"the run has {all.Sites:#,0} sites, and the limit of model.kind = auto is {Sites:#,0}. Group them "
            + "in regions.",
        { Classes: > Classes } =>
            $"the label has {all.Classes:#,0} classes, and the limit of model.kind = auto is {Classes:#,0}. Merge classes.",
        { Rows: > Rows } =>
            $"the sites have {all.Rows:#,0} rows, and the limit of model.kind = auto is {Rows:#,0}. Narrow data.where.",
        _ when all.PlainTerms * all.Outputs > Weights =>
            $"a linear model of these columns and classes has {all.PlainTerms * all.Outputs:#,0} weights, and the limit of "
            + $"model.kind = auto is {Weights:#,0}. Choose columns with data.columns, or merge classes.",
        _ => FindColumnExcess(all.Columns),
    };

    private static string? FindColumnExcess(int columns) => columns > Columns
        ? $"the table has {columns:#,0} columns besides the label, and the limit of model.kind = auto is {Columns:#,0}. Choose "
            + "some with data.columns."
        : null;

    private static string DescribeRowExcess() =>
        $"the table has more than {RowsAtSite:#,0} rows, the limit of model.kind = auto at one site. Export fewer rows, or "
        + "divide them among several sites.";
}
