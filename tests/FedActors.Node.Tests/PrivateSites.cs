using System.Text.Json;
using Contracts;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Policy;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;
using Microsoft.Extensions.Logging.Abstractions;
using Shared.Privacy;

namespace FedActors.Node.Tests;

/// <summary>Reviews and answers private runs as the nodes a to d do. Each call starts a new node on the same state.</summary>
internal sealed class PrivateSites : IDisposable
{
    public const string Count = "analysis.kind = count-people";

    public const string Measured = "person-privacy.numbers = [age, days]";

    private const string Declarations = "person-privacy { epsilon = 1, levels { died = [0, 1], arm = [drug, control, none] } }";
    private const string Bounds = "person-privacy.bounds { age = [20, 90], days = [0, 900] }";

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _record = new(Stream.Null);
    private readonly string[] _settings;
    private int _starts;

    public PrivateSites(params string[] settings)
    {
        _settings = settings;
        Write();
        Array.ForEach(Names, site => File.WriteAllText(_directory[$"{site}.conf"], $$"""
            node { seeds = ["https://localhost:1"], state = {{site}}, example-privacy.epsilon-max = 9 }
            node.policy { runs = ["*"], analyses = ["*"] }
            data { source = csv, csv { file = rows.csv, group = person } }
            """));
    }

    public static string[] Names { get; } = ["a", "b", "c", "d"];

    public static MethodCatalogue Methods { get; } = MethodCatalogue.BuiltIn.With(new Totals());

    /// <summary>Settings that the stewards have added since the sites were made.</summary>
    public List<string> Changes { get; } = [];

    public string StateOfA => _directory["a"];

    /// <summary>A run that has <see cref="Measured"/> declares no bounds.</summary>
    public static StudyOptions Run(string text, string name = "run")
    {
        string declared = text.Contains(Measured) ? Declarations : $"{Declarations}\n{Bounds}";
        return ((StudyOptions)TabularSettings.Reader.ReadText(
            $"name = {name}, run {{ sites = [a, b, c, d], uploads-min = 4 }}\n{declared}\n{text}", "run.conf"))
            .ForStudyOf(Names.Length) with { Methods = Methods };
    }

    /// <summary>Gives every site the same 40 people, and more rows in front of them or behind them.</summary>
    public void Write(string more = "", bool isFirst = false)
    {
        string rows = string.Concat(Enumerable.Range(0, 40)
            .Select(row => $"p{row},{30 + row}.125,{20 * row},{row % 2},{(row % 3 == 0 ? "drug" : "control")}\n"));
        File.WriteAllText(_directory["rows.csv"], $"person,age,days,died,arm\n{(isFirst ? more + rows : rows + more)}");
    }

    public SiteContext Open(string site = "a", params string[] settings)
    {
        NodeOptions node = NodeProgram.Read(_directory[$"{site}.conf"], [.. _settings, .. Changes, .. settings]);
        return new(node with { SiteName = site, Federation = node.Federation with { Methods = Methods } }, "", _record,
            new(NullLogger.Instance), HasTrainer: false);
    }

    public SiteRun Review(FederationOptions run, string site = "a", params string[] settings) =>
        new RunReview(Open(site, settings), "", NullLogger.Instance).Examine(run.Name, JsonSerializer.Deserialize(
            JsonSerializer.Serialize(RunDescription.Of(run), AgreementJson.Default.RunDescription),
            AgreementJson.Default.RunDescription));

    public (QuerySite Terms, IQueryAnswerer Answerer) Join(FederationOptions run, string site = "a") =>
        Review(run, site).Data!.Private!.Join(Names, new SeededSecrets(1, _starts++, 0));

    /// <param name="settingsOfD">Further settings of the last site.</param>
    public IQuerySource Lead(StudyOptions run, params string[] settingsOfD) => run.QueriesFor(SitePrivacy.Merge(
        run.PrivateStudy()!, run.Run.Encryption is not null,
        [.. Names.Select(site => (site, Review(run, site, site == "d" ? settingsOfD : []).Data!.Private!.Statement))]));

    /// <summary>Runs a study. The nodes restart before every query.</summary>
    public StudyResult Ask(StudyOptions run) => PrivateTrial.Lead(Lead(run), query => Answers(run, query));

    public long[][] Answers(FederationOptions run, byte[] query) =>
        [.. Names.Select(site => Join(run, site).Answerer.Answer(query, CancellationToken.None))];

    public void Dispose()
    {
        _record.Dispose();
        _directory.Dispose();
    }

    /// <summary>A user's method that understates its sensitivity, and fails for the oldest people.</summary>
    private sealed class Totals : IAnalysisMethod, IComputation<double[], string>
    {
        private double _norm;

        public string Kind => "totals";

        public IReadOnlyList<AnalysisSetting> Settings => [];

        public AnalysisNeeds Needs(AnalysisSettings settings) => new("totals", ["age"]);

        public Computation Create(AnalysisSettings settings, Study study) =>
            Computation.Of(new Totals { _norm = settings.Number("norm", 0) });

        public double[] Start() => [];

        public string? Ask(double[] state) => state is [] ? "" : null;

        public SumLayout Layout(string query) =>
            new SumLayout().Count("rows").Exact("age") is var layout && _norm > 0 ? layout.WithSensitivity(_norm) : layout;

        public void Answer(string query, ISiteData data, SumWriter sum) => (sum.Integers("rows")[0], sum.Values("age")[0]) =
            data["age"].Contains(90) ? throw new DisclosureException("too old") : (data.Rows, data["age"].ToArray().Sum());

        public double[] Update(double[] state, SumReader total) => [total.Values("age")[0], total.NoiseDeviation];

        public AnalysisResult Finish(double[] state) =>
            new("Totals") { Statistics = new Dictionary<string, double> { ["age"] = state[0], ["noise"] = state[1] } };
    }
}
