using System.Globalization;
using System.Text.Json;
using FedActors.Data.Published;

namespace FedActors.Analyses.Tests;

/// <summary>A table in memory, divided among sites.</summary>
internal sealed record Cohort(Study Study, IReadOnlyList<ISiteData> Sites)
{
    /// <summary>The folder with the public tables and R's results for them. Skips the test if it is absent.</summary>
    public static string ReferenceFolder
    {
        get
        {
            string? folder = DatasetLocation.Find("analyses");
            Assert.SkipWhen(folder is null, "The reference results are absent: the folder analyses under FEDACTORS_DATA.");
            return folder;
        }
    }

    public static JsonElement ReferenceResults => JsonElement.Parse(File.ReadAllText($"{ReferenceFolder}/statistics.json"));

    /// <summary>The rows of a reference table.</summary>
    public static List<Dictionary<string, string>> Read(string file)
    {
        string[][] lines = [.. File.ReadLines($"{ReferenceFolder}/{file}").Select(line => line.Replace("\"", "").Split(','))];
        return [.. lines.Skip(1).Select(cells => lines[0].Zip(cells).ToDictionary(cell => cell.First, cell => cell.Second))];
    }

    /// <summary>Divides the rows that are complete in the needed columns.</summary>
    /// <param name="siteOf">
    /// Returns the site of a row, given the row and its index. The default is the row's <c>site</c> column.
    /// </param>
    public static Cohort Of(
        IEnumerable<Dictionary<string, string>> table, AnalysisNeeds needs,
        Func<Dictionary<string, string>, int, string>? siteOf = null, int cellMin = 1, bool isMasked = false)
    {
        siteOf ??= (row, _) => row[Study.SiteColumn];
        var rows = table.Where(row => needs.Columns.All(name => row[name] != "")).ToList();
        StudyColumn[] columns = [.. rows[0].Keys.Select(name => ColumnOf(name, [.. rows.Select(row => row[name])], needs))];
        var sites = rows.Index().GroupBy(row => siteOf(row.Item, row.Index), row => row.Item)
            .OrderBy(site => site.Key, StringComparer.Ordinal).ToList();
        ISiteData DataOf(IEnumerable<Dictionary<string, string>> own, int site) => new SiteData(
            own.Count(), columns.ToDictionary(column => column.Name, column => own.Select(row => ValueOf(row, column)).ToArray()))
        {
            Site = site, CellMin = cellMin, IsMasked = isMasked, Permissions = needs.Permissions,
        };
        var study = new Study(columns, [.. sites.Select(site => site.Key)]) { CellMin = cellMin, IsMasked = isMasked };
        return new Cohort(study, [.. sites.Select(DataOf)]);
    }

    public static AnalysisSettings Settings(params (string Name, string Value)[] values) => new(
        values.GroupBy(each => each.Name, each => each.Value).ToDictionary(each => each.Key, IReadOnlyList<string> (each) => [.. each]));

    public AnalysisResult Run(IAnalysisMethod method, AnalysisSettings settings) =>
        LocalComputation.Run(method.Create(settings, Study), Sites);

    private static StudyColumn ColumnOf(string name, string[] cells, AnalysisNeeds needs) =>
        name != Study.SiteColumn && !needs.Categorical.Contains(name)
            && cells.All(cell => cell == "" || double.TryParse(cell, CultureInfo.InvariantCulture, out _))
            ? new StudyColumn(name)
            : new StudyColumn(name, [.. cells.Where(cell => cell != "").Distinct().Order(StringComparer.Ordinal)]);

    private static double ValueOf(Dictionary<string, string> row, StudyColumn column) =>
        row[column.Name] is var cell && cell == "" ? double.NaN
        : column.Levels is { } levels ? levels.ToList().IndexOf(cell) : double.Parse(cell, CultureInfo.InvariantCulture);
}
