using System.Text.Json;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Policy;
using FedActors.Data.Requests;
using FedActors.Federation.Code;
using FedActors.Sites.Code;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using Shared;

namespace FedActors.Cli.Tests.Site;

/// <summary>
/// A node's kit whose records the test writes as the node would. Its data source needs a password that is not set, and no seed
/// node is running.
/// </summary>
internal sealed class TestSite : IDisposable
{
    public static readonly DateTimeOffset Start = new(2020, 3, 1, 9, 0, 0, TimeSpan.Zero);

    private readonly TestFederation _federation = new();

    public TestSite(string node = "policy.approval = manual")
    {
        Kit = _federation.Node("anna", 0);
        File.WriteAllText(Path.Combine(Kit, "node.conf"), $$"""
            data { source = sql, sql.connection = "Host=localhost;Password="${SITE_TEST_PASSWORD} }
            node { seeds = ["https://localhost:{{FreePorts.Take()}}"], state = kept, state = ${?SITE_TEST_STATE}, {{node}} }
            """);
        Directory.CreateDirectory(State);
        Approvals = new Approvals(State);
    }

    public string Kit { get; }

    public string State => Path.Combine(Kit, "kept");

    public Approvals Approvals { get; }

    public static SiteRequest Request(string run, string? where = null, string? purpose = null)
    {
        RunDescription usual = RunDescription.Of(TabularSettings.Reader.Defaults);
        RunDescription description =
            usual with { Run = run, RequestedBy = "olga", Purpose = purpose, Data = new DataRequest { Where = where } };
        return new SiteRequest("hospitals", description, SiteRequest.DefaultDataSet, 5, SiteMetrics.All)
        {
            Label = "outcome", Columns = ["age", "ward"], Rows = 120,
        };
    }

    public static SiteLogEntry Release(int minute, string run, string summary, string? values = null) =>
        new(Start.AddMinutes(minute), SiteLogEvent.Release, "column-sums", summary)
        {
            Run = run, Values = values is null ? null : JsonElement.Parse(values),
        };

    public SiteRequest Submit(SiteRequest request)
    {
        Approvals.Submit(request);
        return request;
    }

    /// <summary>Submits a run that brings a script and a binary file.</summary>
    public SiteRequest Bring(string run, string script, string binary = "weights.bin")
    {
        var code = CodeArchive.Of(new(ModelKind.Python, "train.py"),
            [new("train.py", System.Text.Encoding.UTF8.GetBytes(script)), new(binary, new byte[4])]);
        new CodeCache(State).Add(code, [], []);
        return Submit(Request(run) with { Code = new($"{code.Digest}") { Entry = "train.py" } });
    }

    public Verdict? VerdictOn(SiteRequest request) => Approvals.DecisionOn(request.Digest())?.Verdict;

    public void Log(params IEnumerable<SiteLogEntry> entries)
    {
        using SiteLog log = SiteLog.Open(State);
        foreach (SiteLogEntry entry in entries)
        {
            log.Add(entry);
        }

        log.Flush();
    }

    /// <summary>Runs <c>fedactors site</c> with this kit.</summary>
    public CliOutcome Run(params string[] arguments) => CliProcess.Run(Kit, ["site", .. arguments, "--kit", Kit]);

    public void Dispose() => _federation.Dispose();
}
