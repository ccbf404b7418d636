using System.Text.Json;
using Contracts;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Data.Options;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Data.Tables.Options;

namespace FedActors.Federation.Tests.Studies;

/// <summary>A study of small tables, one for each of the sites a, b, c..., without actors.</summary>
internal sealed class StudyTrial
{
    private readonly StudyPlan _plan;
    private readonly MethodCatalogue _methods;
    private readonly int _cellMin;

    public StudyTrial(string settings, string[] tables, int cellMin = 1, bool isMasked = false, IAnalysisMethod? own = null,
        Func<int, CsvOptions, CsvOptions>? atSite = null)
    {
        using var directory = new TemporaryDirectory();
        var options = (StudyOptions)TabularSettings.Reader.ReadText(settings, "study.conf");
        (_plan, _cellMin, _methods) =
            (options.Plan, cellMin, own is null ? MethodCatalogue.BuiltIn : MethodCatalogue.BuiltIn.With(own));
        AnalysisNeeds needs = StudyNeeds.Of(_plan, _methods);
        Tables = [.. tables.Select((text, site) =>
        {
            File.WriteAllText(directory[$"{site}.csv"], text);
            DataOptions data = options.Data with
            {
                Source = DataSource.Csv, Request = DataRequest.None,
                Csv = (atSite?.Invoke(site, options.Data.Csv) ?? options.Data.Csv) with { File = directory[$"{site}.csv"] },
            };
            data = data.WithFactors(StudyNeeds.Factors(_plan, needs));
            using SiteRows rows = SiteRows.OpenForStudy(data, options.Data.RequestForSites, needs.Columns, needs.UsesFeatures);
            return StudyTable.Read(rows, _plan, needs);
        })];
        Descriptions = [.. Tables.Select((table, site) => (NameOf(site), StudyDescription.Of(table, cellMin)))];
        Study = StudyMerge.Run(_plan, needs, Descriptions) with { IsMasked = isMasked };
    }

    public StudyTable[] Tables { get; }

    public (string Site, SiteTable Table)[] Descriptions { get; }

    public Study Study { get; }

    public SitePermissions Permissions { get; init; }

    /// <summary>Each site's answers, in the order of the rounds.</summary>
    public List<(int Site, SumReader Answer)> Answers { get; } = [];

    /// <summary>Each round's query.</summary>
    public List<JsonElement> Queries { get; } = [];

    public static string Glm(string formula, string more = "") =>
        $"analysis {{ kind = glm, family = gaussian, formula = \"{formula}\" }}\n{more}";

    /// <summary>Builds a table from a header and a function that generates each row from its index.</summary>
    public static string Table(string header, int rows, Func<int, string> row) =>
        string.Join('\n', Enumerable.Range(0, rows).Select(row).Prepend(header));

    public double[] Column(int site, string name) => new CodedRows(Tables[site], Study, SiteOf(site)).Data[name].ToArray();

    /// <param name="asked">The study that the seed node sends. Defaults to the agreed study.</param>
    public StudyResult Run(Study? asked = null)
    {
        var source = new StudySource(_plan, _methods, asked ?? Study);
        StudyAnswerer[] sites = [.. Tables.Select((table, site) => new StudyAnswerer(_plan, _methods, table, SiteOf(site)))];
        byte[] state = source.Start();
        while (source.Ask(state) is { } query)
        {
            Queries.Add(JsonElement.Parse(query.Body));
            state = source.Update(state, sites.Select(site => site.Answer(query.Body, CancellationToken.None))
                .Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]));
        }

        return JsonSerializer.Deserialize(source.Finish(state), ResultJson.Default.StudyResult)!;
    }

    private static string NameOf(int site) => $"{(char)('a' + site)}";

    private StudySite SiteOf(int site) => new(NameOf(site))
    {
        CellMin = _cellMin,
        IsMasked = Study.IsMasked,
        Permissions = SitePermissions.FiguresBySite | Permissions | (_plan.TrainsTrees
            ? SitePermissions.TestScores | SitePermissions.UnmaskedHistograms : 0),
        Answered = (layout, answer) => Answers.Add((site, new SumReader(layout, answer))),
    };
}
