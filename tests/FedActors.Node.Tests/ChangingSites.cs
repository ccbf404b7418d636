using System.Text.Json;
using Contracts;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Core.Policy;
using FedActors.Core.Queries;
using FedActors.Security.Masks;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>
/// The sites a to f with 40 rows each, and a seed node that asks whatever a test wants. A string of letters is a set of sites.
/// The nodes restart at each change, so they know only what they have stored.
/// </summary>
internal sealed class ChangingSites : IDisposable
{
    public const string Trees = "model { kind = trees, trees { count = 2, depth = 2 } }, data.label = died";
    public const string Analysis = "analysis.kind = describe";

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _record = new(Stream.Null);
    private readonly Dictionary<string, (IQueryAnswerer Answerer, SiteRules Rules)> _nodes = [];
    private StudyOptions _run = ReadRun("first", Trees);
    private Study _study = new([], []);
    private StudySource? _source;
    private byte[] _state = [];
    private string[] _cohort = [];
    private int _runs;

    public ChangingSites(string consenting)
    {
        var random = new Random(1);
        foreach (string site in Split("abcdef"))
        {
            File.WriteAllLines(_directory[$"{site}.csv"],
                ["age,died", .. Enumerable.Range(0, 40).Select(row => $"{random.Next(4000, 9000) / 100.0},{row % 2}")]);
            Set(site, $"node {{ seeds = [\"https://localhost:1\"], state = {site}, policy.cell-min-scope = all-sites }}");
            Set(site, $"data {{ source = csv, csv.file = {site}.csv }}");
        }

        Set(consenting, "node.policy.permissions = [own-sums]");
    }

    public static string[] Split(string sites) => [.. sites.Select(site => $"{site}")];

    public void Set(string sites, string setting) =>
        Array.ForEach(Split(sites), site => File.AppendAllLines(_directory[$"{site}.conf"], [setting]));

    /// <summary>Leaves the sites with fewer rows than their threshold.</summary>
    public void Shrink(string sites) => Array.ForEach(Split(sites), site =>
        File.WriteAllLines(_directory[$"{site}.csv"], [.. File.ReadLines(_directory[$"{site}.csv"]).Take(5)]));

    public SiteContext Open(string site) => new(
        NodeProgram.Read(_directory[$"{site}.conf"], []) with { SiteName = site }, "", _record, new(NullLogger.Instance), false);

    public SiteRun Review(string site, string method = Trees) => Review(Open(site), ReadRun("next", method));

    public (string Site, SiteTable Table)[] Describe(string sites, string method = Trees) => [.. Split(sites).Select(site =>
    {
        using SiteRun part = Review(site, method);
        return (site, TableRelease.Describe(part)!);
    })];

    public string? ChooseCore(string sites, string method = Trees) =>
        StudyCore.Choose(Describe(sites, method), isMasked: true) is { } core ? string.Concat(core) : null;

    /// <summary>Returns what the seed node does if only these sites are ready, and none has decided anything.</summary>
    public CohortPlan Plan(string sites) => new CohortPlanner(
        Describe(sites).ToDictionary(each => each.Site, each => each.Table.FindTerms()), ChangeDecisions.None, isMasked: true)
    {
        Awaitable = Split("abcdef"),
    }.Plan();

    public ChangingSites Start(string sites, string? core, string method = Trees)
    {
        _run = ReadRun($"run-{_runs++}", method);
        _study = StudyMerge.Run(_run.Plan, StudyNeeds.Of(_run.Plan, _run.Methods), Describe(sites, method))
            with { IsMasked = true, Core = core is null ? null : Split(core) };
        _source = _run.SourceFor(_study);
        (_state, _cohort) = (_source.Start(), Split(sites));
        _nodes.Clear();
        return this;
    }

    public ChangingSites Regroup(string sites, string slow = "")
    {
        _cohort = Split(sites);
        _state = _source!.Regroup(_state, [.. _cohort.Select(site => new Attendee(site, site == slow ? 2 : 1))]);
        _nodes.Clear();
        return this;
    }

    /// <summary>Returns one site's answer to the next query, if it is given the keys of these sites.</summary>
    public long[] Answer(string site, string keys, Func<string, string>? forge = null)
    {
        (IQueryAnswerer answerer, SiteRules rules) = _nodes[site] = _nodes.TryGetValue(site, out var node) ? node : Join(site);
        string query = System.Text.Encoding.UTF8.GetString(_source!.Ask(_state)!.Body);
        long[] answer = answerer.Answer(System.Text.Encoding.UTF8.GetBytes(forge?.Invoke(query) ?? query), CancellationToken.None);
        return rules.AdmitCohort([.. keys.Select(name => new CertifiedSite(new(name), $"{name}"))]) is { } refusal
            ? throw new QueryRefusedException(refusal) : [.. answer];
    }

    /// <summary>The first two sums are counts.</summary>
    public ChangingSites Sum(int count = 3)
    {
        for (int done = 0; done < count && _source!.Ask(_state) is not null; done++)
        {
            _state = _source.Update(_state, _cohort.Select(site => Answer(site, string.Concat(_cohort)))
                .Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]));
        }

        return this;
    }

    public StudyResult Finish()
    {
        Sum(int.MaxValue);
        return JsonSerializer.Deserialize(_source!.Finish(_state), ResultJson.Default.StudyResult)!;
    }

    public void Dispose()
    {
        _record.Dispose();
        _directory.Dispose();
    }

    public static StudyOptions ReadRun(string name, string method) =>
        ((StudyOptions)TabularSettings.Reader.ReadText(
            $"name = {name}, run {{ members-min = 3, uploads-min = 3 }}\n{method}", "run.conf")).ForStudyOf(3);

    private static SiteRun Review(SiteContext site, StudyOptions run) =>
        new RunReview(site, "", NullLogger.Instance).Examine(run.Name, RunDescription.Of(run));

    private (IQueryAnswerer, SiteRules) Join(string name)
    {
        (QuerySite? terms, IQueryAnswerer answerer) = StudyRelease.Join(
            Review(Open(name), _run), RunBrief.ForStudy(_run.Name, _study), new StudySite(name), NullLogger.Instance, _ => true);
        return (answerer, new SiteRules(new SiteSecurity { Queries = terms }));
    }
}
