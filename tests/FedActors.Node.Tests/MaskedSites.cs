using System.Text.Json;
using Contracts;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Core.Queries;
using FedActors.Data.Requests;
using FedActors.Network.Identity;
using FedActors.Sites.Exit;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>
/// The sites a, b and c with 100 rows each, which review and answer masked studies as nodes do. The column <c>place</c> numbers
/// all rows from 0 to 299. Row 150 lacks <c>albumin</c>, and one row at each site lacks <c>weight</c>.
/// </summary>
internal sealed class MaskedSites : IDisposable
{
    public const string Glm = """analysis { kind = glm, family = gaussian, formula = "days ~ age + arm" }""";

    private static readonly string[] Names = ["a", "b", "c"];

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _record = new(Stream.Null);
    private int _runs;

    public MaskedSites(string scope = "all-sites", string permissions = "expressions")
    {
        var random = new Random(1);
        string Row(int row) => $"{row},{random.Next(40, 90)},{random.Next(1, 900)},{random.Next(2)},"
            + $"{(row % 20 < 10 ? "drug" : "control")},{(row == 150 ? "" : random.Next(30, 50))},"
            + $"{(row % 100 == 7 ? "" : random.Next(50, 99))}";
        foreach ((int i, string site) in Names.Index())
        {
            File.WriteAllLines(_directory[$"{site}.csv"],
                ["place,age,days,died,arm,albumin,weight", .. Enumerable.Range(100 * i, 100).Select(Row)]);
            File.WriteAllText(_directory[$"{site}.conf"], $$"""
                node { seeds = ["https://localhost:1"], state = {{site}}, policy.cell-min-scope = {{scope}} }
                node.policy.permissions = [{{permissions}}]
                data { source = csv, csv { file = {{site}}.csv, label = died } }
                """);
        }
    }

    /// <summary>Replaces the tables by ones whose column <c>person</c> is the group.</summary>
    public MaskedSites WithPeople(Func<int, IEnumerable<string>> linesOf)
    {
        foreach ((int i, string site) in Names.Index())
        {
            File.WriteAllLines(_directory[$"{site}.csv"], linesOf(i));
            File.AppendAllText(_directory[$"{site}.conf"], "\ndata.csv.group = person");
        }

        return this;
    }

    /// <summary>Whether each answer is lost once, after which all nodes and the seed node restart.</summary>
    public bool Restarts { get; init; }

    /// <summary>False to compute and read the answers by the rules for unmasked sums.</summary>
    public bool IsMasked { get; set; } = true;

    /// <summary>Adds a signature to the descriptions of <see cref="Ask"/>.</summary>
    public Func<RunDescription, RunDescription> Signs { get; set; } = run => run;

    /// <summary>A kit whose roots and revocations the sites trust.</summary>
    public string? Kit { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public SiteRecords[] Stewards => [.. Names.Select(name => SiteRecords.Read(_directory[$"{name}.conf"], []))];

    /// <summary>Returns the review of a run at site c.</summary>
    public SiteRun Review(RunDescription run, params string[] settings) => Review(Open("c", settings), run);

    public void Dispose()
    {
        _record.Dispose();
        _directory.Dispose();
    }

    /// <summary>Returns whether site c would train and, with a filter, on exactly the rows that it selects.</summary>
    public bool Trains(string? where, string? derived = null)
    {
        SiteContext site = Open("c");
        var request = new DataRequest { Where = where, Derive = derived is null ? null : new Dictionary<string, string> { ["x"] = derived } };
        using SiteRun part = Review(site, DescribeTraining(site) with { Data = request });
        bool trains = part.IsAccepted && (where is null || part.Data!.HeldBack == 0);
        if (trains)
        {
            part.PrepareUpdate();
        }

        return trains;
    }

    /// <summary>Returns the review of a training run at site c.</summary>
    public SiteRun ReviewTraining(string? where = null)
    {
        RunDescription run = DescribeTraining(Open("c"));
        return Review(run with { Data = run.Data with { Where = where }, AgreesOnColumns = true });
    }

    public StudyResult Ask(string? where = null, string analysis = Glm)
    {
        StudyOptions run = ((StudyOptions)TabularSettings.Reader.ReadText(
            $"name = run-{_runs++}, run.sites = [a, b, c]\n{analysis}\n{(where is null ? "" : $"data.where = \"{where}\"")}",
            "run.conf")).ForStudyOf(Names.Length);
        (SiteRun Part, StudyAnswerer Answerer)[] Start() => [.. Names.Select(name => Join(name, run))];
        (SiteRun Part, StudyAnswerer Answerer)[] sites = Start();
        long[] Sum(Query query) => sites.Select(site =>
        {
            long[] answer = site.Answerer.Answer(query.Body, CancellationToken.None);
            site.Part.PrepareUpdate();
            return answer;
        }).Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]);

        Study study = StudyMerge.Run(run.Plan, StudyNeeds.Of(run.Plan, run.Methods),
            [.. Names.Zip(sites, (name, site) => (name, StudyDescription.Of(site.Part.Data!.Study!.Table, 5)))]);
        StudySource Lead() => run.SourceFor(study with { IsMasked = IsMasked });
        StudySource source = Lead();
        byte[] state = source.Start();
        while (source.Ask(state) is { } query)
        {
            long[] total = Sum(query);
            if (Restarts)
            {
                (sites, source) = (Start(), Lead());
                Assert.Equal(total, Sum(source.Ask(state)!));
            }

            state = source.Update(state, total);
        }

        return JsonSerializer.Deserialize(source.Finish(state), ResultJson.Default.StudyResult)!;
    }

    /// <summary>Describes a masked training with the site's own settings.</summary>
    public static RunDescription DescribeTraining(SiteContext site)
    {
        var run = RunDescription.Of(site.Options.Federation);
        return run with { Protection = run.Protection with { IsMasked = true } };
    }

    private static SiteRun Review(SiteContext site, RunDescription run) =>
        new RunReview(site, "", NullLogger.Instance).Examine(run.Run, run);

    private SiteContext Open(string name, params string[] settings) => new(
        NodeProgram.Read(_directory[$"{name}.conf"], settings) with { SiteName = name }, "", _record, new(NullLogger.Instance),
        HasTrainer: false)
    {
        Time = Time, VerifySigner = Kit is null ? (_, _) => null : SiteKit.Load(Kit).Anchors.VerifySigner,
    };

    private (SiteRun, StudyAnswerer) Join(string name, StudyOptions run)
    {
        SiteContext site = Open(name);
        SiteRun part = Review(site, Signs(RunDescription.Of(run)));
        StudyGuard guard = part.IsAccepted
            ? new(part, new(part, Names, core: null, site.Ledgers.Studies(part.Options), NullLogger.Instance), site.Ledgers, NullLogger.Instance)
            : throw new QueryRefusedException(part.Refusal!.ForSite);
        return (part, new StudyAnswerer(run.Plan, run.Methods, part.Data!.Study!.Table, new StudySite(name)
        {
            CellMin = 5, IsMasked = IsMasked, Permissions = StudyPolicy.PermissionsOf(part.Rules), Admit = guard.Admit,
            CountsOverAllSites = IsMasked && guard.CountsOverAllSites, Screen = guard.Screen, Explain = error => $"{error}",
        }));
    }
}
