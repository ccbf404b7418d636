using System.Globalization;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Studies;

namespace FedActors.Analyses.Tests;

/// <summary>Validates an analysis on an in-memory table, and collects the results that stay at the sites.</summary>
internal sealed record ValidationCase(IReadOnlyList<Dictionary<string, string>> Table, string Formula)
{
    public string Kind { get; init; } = "glm";

    public string Family { get; init; } = "binomial";

    public ValidationPlan Plan { get; init; } = new() { FoldColumn = "fold" };

    public int CellMin { get; init; } = 1;

    public bool IsMasked { get; init; }

    public Func<int, SitePermissions> Permissions { get; init; } = _ =>
        SitePermissions.TestScores | SitePermissions.FiguresBySite;

    public Dictionary<int, AnalysisResult> Kept { get; } = [];

    /// <summary>240 rows at three sites in four folds. At site 2, x has the opposite effect on y.</summary>
    public static List<Dictionary<string, string>> MadeUp() => [.. Enumerable.Range(0, 240).Select(i =>
    {
        double x = Math.Round((4 * (i * 89 % 241) / 241.0) - 2, 1), z = Math.Round(i * (i + 7) % 241 / 241.0, 2);
        int noise = ((i * i * i) + (5 * i)) % 241;
        (string Name, double Value)[] cells =
        [
            ("site", i % 3), ("fold", i / 3 % 4), ("x", x), ("z", z), ("v", 1000 + (3 * x) + (noise / 24.0)),
            ("y", noise / 241.0 < 1 / (1 + Math.Exp(-(x * (i % 3 == 2 ? -0.3 : 1.5)) - z)) ? 1 : 0),
            ("t", 1 + (noise / (x > 0 ? 8 : 4))), ("e", i % 5 > 0 ? 1 : 0),
        ];
        return cells.ToDictionary(cell => cell.Name, cell => cell.Value.ToString(CultureInfo.InvariantCulture));
    })];

    public AnalysisResult Run()
    {
        var settings = new Dictionary<string, IReadOnlyList<string>> { ["formula"] = [Formula] };
        if (Kind == "glm")
        {
            settings["family"] = [Family];
        }

        var plan = new StudyPlan([new AnalysisSpec(Kind, Kind, settings)]) { Validation = Plan };
        Cohort cohort = Cohort.Of(Table, StudyNeeds.Of(plan, MethodCatalogue.BuiltIn), cellMin: CellMin, isMasked: IsMasked);
        ISiteData[] sites = [.. cohort.Sites.Select(site => new SiteData(site.Rows, new Dictionary<string, double[]>(
            cohort.Study.Columns.ToDictionary(column => column.Name, column => site[column.Name].ToArray()))
        {
            [Study.GroupColumn] = [.. Enumerable.Range(0, site.Rows).Select(row => (double)row)],
        })
        {
            Site = site.Site, CellMin = CellMin, IsMasked = IsMasked, Permissions = Permissions(site.Site),
            Keep = result => Kept[site.Site] = result,
        })];
        return LocalComputation.Run(
            StudyComputations.Create(plan.Analyses[0], plan, MethodCatalogue.BuiltIn, cohort.Study), sites);
    }

    public ValidationResult Validation() => Assert.Single(Run().Validation!);
}
