using System.Text;
using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Metrics;
using FedActors.Core.Projects;
using FedActors.Federation.Code;
using FedActors.Network.Identity;
using FedActors.Sites.Exit;
using FedActors.Sites.Code;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>Which code a site admits. The archives hold TorchScript, whose review starts no process.</summary>
public sealed class BroughtCodeTests : IDisposable
{
    private const string Manual = "node.policy.approval=manual";

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _record = new(Stream.Null);
    private readonly CertificateAuthority _authority;
    private readonly Dictionary<string, byte[]> _served = [];
    private int _runs, _downloads;
    private SiteContext _site = null!;
    private TrustAnchors _anchors = null!;
    private bool _hasTrainer;
    private string[]? _columns;

    public BroughtCodeTests()
    {
        _authority = CertificateAuthority.Init(_directory["ca"], "trial", CertificateAuthority.DefaultRootLifetime);
        Array.ForEach(["anna", "bruno"], name => KitDirectory.Create(_directory[name],
            _authority.Issue(new IssueOrder { Role = PeerRole.Researcher, Name = name }),
            new() { Seeds = ["https://localhost:1"] }));
        File.WriteAllLines(_directory["a.csv"], ["age,died", .. Enumerable.Range(0, 100).Select(row => $"{row},{row % 2}")]);
        File.WriteAllText(_directory["node.conf"], """
            node.seeds = ["https://localhost:1"], trainer.sandbox.kind = none
            data { source = csv, csv { file = a.csv, label = died } }
            """);
    }

    private SiteRecords Steward => SiteRecords.Read(_directory["node.conf"], []);

    private Project Heart => new("heart", "A purpose", [Member("anna"), Member("bruno")], new(2099, 1, 1))
    {
        IsOptional = true, Columns = _columns,
    };

    public void Dispose()
    {
        _record.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void No_automatic_rule_project_or_earlier_approval_admits_code()
    {
        Assert.Equal(Acceptance.Waiting, DecisionOn(Run("1")));
        Approve(Heart);
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Run("1"))));

        // This is how an earlier release records an approval of the same run.
        RunDescription run = Run("1");
        new Approvals(Steward.State).Decide(Review(run, Manual).Request! with { Code = null }, Verdict.Approved, "weber", null);
        Assert.Equal(Acceptance.Waiting, DecisionOn(run, Manual));
        Assert.Null(Review(run).Code);
    }

    [Fact]
    public void An_approval_admits_one_digest_until_it_is_withdrawn()
    {
        RunDescription first = Run("1", "data.where = \"age >= 40\"");
        Decide(first, Verdict.Approved);
        using SiteRun running = Review(first), later = Review(Run("1"));

        Assert.Equal((true, true, 1), (running.IsAccepted, later.IsAccepted, _downloads));
        Assert.Equal(60, running.Data!.Fingerprints.Length);
        Assert.Equal(Acceptance.Waiting, DecisionOn(Run("2")));

        Decide(later.Description!, Verdict.Withdrawn);
        Assert.Equal((false, false), (running.IsAccepted, later.IsAccepted));
        Assert.Equal(Acceptance.Declined, DecisionOn(Run("1")));
        Assert.Contains(SiteLog.Read(Steward.State), entry => entry.Summary == $"code {Archive("1").Digest} withdrawn by weber");
    }

    [Fact]
    public void With_manual_approval_one_decision_covers_run_and_code_but_not_the_next_run()
    {
        RunDescription run = Run("1");
        Decide(run, Verdict.Approved, Manual);
        Assert.Equal((Acceptance.Accepted, Acceptance.Waiting), (DecisionOn(run, Manual), DecisionOn(Run("1"), Manual)));
    }

    [Fact]
    public void Trust_holds_only_for_the_verified_signature_of_a_named_researcher()
    {
        Steward.Trust("heart", [Member("anna")], "weber", null);
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Run("1"))));
        Approve(Heart);
        Approve(Heart with { Name = "lung" });

        Assert.Equal(Acceptance.Accepted, DecisionOn(Sign(Run("1"))));
        Assert.Equal(Acceptance.Waiting, DecisionOn(Run("1") with { RequestedBy = "anna" }));
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Run("1"), "bruno")));
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Run("1"), project: "lung")));
        Assert.Equal(Acceptance.Declined, DecisionOn(Sign(Run("1")) with { Method = Run("2").Method }));
        RunDescription added = Run("2");
        Assert.Equal(Acceptance.Declined,
            DecisionOn(Sign(added with { Method = added.Method with { Code = null } }) with { Method = added.Method }));

        using SiteRun running = Review(Sign(Run("4")));
        Assert.True(running.IsAccepted);
        _authority.Revoke("anna", "left");
        File.Copy(_directory["ca/revoked.crl"], _directory["bruno/revoked.crl"], overwrite: true);
        _anchors.LookNow();
        Assert.False(running.IsAccepted);
        Assert.Equal(Acceptance.Waiting, DecisionOn(running.Description!));
        Assert.True(Steward.Requests().Single(request => request.Run == running.Run).IsPending);
        Assert.Equal(Acceptance.Declined, DecisionOn(Sign(Run("3"))));
    }

    [Fact]
    public void A_withdrawn_digest_overrules_trust_and_distrust_stops_a_run()
    {
        Approve(Heart);
        Steward.Trust("heart", [Member("anna")], "weber", null);
        Decide(Sign(Run("1")), Verdict.Withdrawn);
        Assert.Equal(Acceptance.Declined, DecisionOn(Sign(Run("1"))));

        using SiteRun running = Review(Sign(Run("2")));
        Assert.True(running.IsAccepted);
        Steward.Trust("heart", [], "weber", null);
        Assert.False(running.IsAccepted);
    }

    [Fact]
    public void Installed_code_needs_no_approval_and_other_code_takes_none_of_its_paths()
    {
        File.WriteAllText(_directory["net.pt"], "1");
        File.AppendAllText(_directory["node.conf"], "\nmodel { kind = torchscript, script = net.pt, from = own.safetensors }");
        string? digest = LocalCode.Of(new() { Kind = ModelKind.Torchscript, Script = _directory["net.pt"] })!.Code.Digest;

        Assert.Equal((Acceptance.Accepted, 0), (DecisionOn(With(Run("1"), code => code with { Digest = digest })), _downloads));
        using SiteRun other = Review(With(Run("2"), code => code with { Name = "../net.pt", Class = "Other" }));
        Assert.Equal((Acceptance.Waiting, "net.pt"), (other.Decision().Decision, other.Request!.Code!.Entry));
        Assert.True(other.Options.Federation.Model is { Script: null, From: null, Class: null });
    }

    [Fact]
    public void A_wrong_archive_is_declined_and_not_kept_and_a_damaged_copy_is_fetched_again()
    {
        RunDescription run = Run("1");
        _served[run.Method.Code!.Archive!] = Archive("2").Bytes.ToArray();
        Assert.Equal(Acceptance.Declined, DecisionOn(run));
        Assert.Equal(Acceptance.Declined, DecisionOn(With(run, code => code with { Archive = "../a.csv" })));
        Assert.Empty(Directory.GetFiles(Steward.State, "*.tar", SearchOption.AllDirectories));

        Decide(Run("1"), Verdict.Approved);
        File.WriteAllBytes(
            Directory.GetFiles(Steward.State, "*.tar", SearchOption.AllDirectories).Single(), Archive("2").Bytes.Span);
        Assert.Equal(Archive("1").Digest, Review(Run("1")).Code!.Archive.Digest);
    }

    [Fact]
    public void Example_privacy_and_a_missing_sandbox_are_declined_before_the_download()
    {
        RunDescription noisy = Run("1", "training.example-privacy { noise-multiplier = 1, clip-norm = 1 }");
        Assert.Contains("inside the trainer", Review(noisy).Decision().Flaw);
        Assert.Contains("no sandbox", Review(
            Run("1"), "trainer.sandbox.kind=built-in", $"trainer.sandbox.files=[\"{_directory["absent"]}\"]").Decision().Flaw);
        Assert.Equal(0, _downloads);
    }

    [Fact]
    public void A_full_cache_drops_unapproved_code_first_and_never_that_of_an_active_run()
    {
        CodeArchive[] all = [.. "01234".Select(content => Archive($"{content}"))];
        string[] digests = [.. all.Select(code => $"{code.Digest}")];
        var cache = new CodeCache(_directory["cache"]) { BytesMax = 3 * all[0].Bytes.Length };

        Array.ForEach(all, code => cache.Add(code, active: [digests[0]], approved: [digests[1]]));

        Assert.Equal([true, true, false, false, true], digests.Select(digest => cache.Find(digest) is not null));
        Assert.Throws<IOException>(() => cache.Add(all[2], active: digests, approved: []));
    }

    [Fact]
    public void Rejecting_a_run_refuses_new_code_for_good_and_spares_admitted_code()
    {
        Decide(Run("1"), Verdict.Rejected);
        Assert.Equal(Acceptance.Declined, DecisionOn(Run("1")));

        (RunDescription first, RunDescription second) = (Run("1"), Run("1"));
        Decide(first, Verdict.Approved);
        Decide(second, Verdict.Rejected);
        Assert.Equal((Acceptance.Accepted, Acceptance.Declined), (DecisionOn(first), DecisionOn(second)));
    }

    [Fact]
    public void Listed_files_belong_to_the_default_data_set_without_a_projects_columns()
    {
        string[] settings =
        [
            "trainer.sandbox.kind=built-in", $"trainer.sandbox.files=[\"{_directory["a.csv"]}\"]",
            "node.data-sets.other.source=csv", $"node.data-sets.other.csv.file=\"{_directory["a.csv"]}\"",
        ];
        int FilesOf(RunDescription run) => Review(run, settings).Options.Federation.Trainer.Sandbox.Files.Count;
        _columns = ["age", "died"];
        Approve(Heart);
        RunDescription ofProject = Sign(Run("1", "data.columns = [age]"));
        Assert.Equal((1, 0, 0), (FilesOf(Run("1")), FilesOf(Run("1", "data.set = other")), FilesOf(ofProject)));

        RunDescription loading = With(Run("1", "data.set = other, model.kind = python"), code => code with { LoadsData = true });
        Assert.Equal(BroughtCode.WithoutFiles, Review(loading, settings).Refusal);
    }

    [Theory]
    [InlineData("none", "None")]
    [InlineData("declared", "Csv")]
    public void The_runs_source_decides_whether_its_code_gets_rows(string source, string expected)
    {
        var options = TabularSettings.Reader.ReadText($"data.source = {source}, model.kind = python", "run.conf");
        var run = RunDescription.Of(options with { Model = options.Model with { Code = Run("1").Method.Code } });
        Assert.Equal(expected, $"{Review(run with { AgreesOnColumns = false }).Options.Federation.Data.Source}");
    }

    [Fact]
    public void A_hosted_trainer_declines_a_run_that_requires_its_code()
    {
        _hasTrainer = true;
        Assert.Equal(Acceptance.Accepted, DecisionOn(Run("1")));
        Assert.Equal(BroughtCode.OfHostedTrainer, Review(With(Run("1"), code => code with { IsRequired = true })).Refusal);
    }

    [Fact]
    public void A_metrics_name_consists_of_a_few_whole_words_of_the_code()
    {
        string wide = Encoding.UTF8.GetString(Encoding.Unicode.GetBytes(" recall "));
        var names = new MetricNames(Archive($"for j, o, h, n in channel: dice_score, 'f1_at_100' {wide}"), _ => { });
        int Passing(params IEnumerable<string> all) => names.Filter([.. all.Select(Metric)])!.Count;

        Assert.Equal(4, Passing("dice_12", "val_f1", "f1_at_100", "recall"));
        Assert.Equal(0, Passing("j_o_h_n", "anne", "call", "dice_123", "dice_for_dice_for_dice", "dice_.-/@_"));
        Assert.Equal(60, Passing(Enumerable.Range(0, 100).Select(number => $"score_{number}")));

        static NamedMetric Metric(string name) => new(name, MetricKind.Mean, 1, 1);
    }

    private static CodeArchive Archive(string content) =>
        CodeArchive.Of(new(ModelKind.Torchscript, "net.pt"), [new("net.pt", Encoding.UTF8.GetBytes(content))]);

    private static RunDescription With(RunDescription run, Func<RunCode, RunCode> change) =>
        run with { Method = run.Method with { Code = change(run.Method.Code!) } };

    private RunDescription Run(string content, string settings = "")
    {
        CodeArchive code = Archive(content);
        _served[$"{code.Digest}"] = code.Bytes.ToArray();
        var run = RunDescription.Of(TabularSettings.Reader.ReadText(
            $"name = run-{_runs++}, data.source = declared, model.kind = torchscript\n{settings}", "run.conf"));
        return With(run, _ => new("net.pt") { Digest = content, Archive = $"{code.Digest}" });
    }

    private ProjectMember Member(string name) => new(name, KeyDigest.Of(SiteKit.Load(_directory[name]).Certificate));

    private RunDescription Sign(RunDescription run, string by = "anna", string project = "heart") => run with
    {
        RequestedBy = by,
        Signed = new SignedRequest("", (Heart with { Name = project }).ToJson(), by, DateTimeOffset.MaxValue, run)
            .Sign(SiteKit.Load(_directory[by]).Certificate),
    };

    private void Approve(Project project) => Steward.Decide(Steward.Offer(project), Verdict.Approved, "weber", null);

    private void Decide(RunDescription run, Verdict verdict, params string[] settings)
    {
        DecisionOn(run, settings);
        Steward.Decide(Steward.Requests().Single(request => request.Run == run.Run), verdict, "weber", null);
    }

    private Acceptance? DecisionOn(RunDescription run, params string[] settings)
    {
        using SiteRun part = Review(run, settings);
        return part.Decision().Decision;
    }

    private SiteRun Review(RunDescription run, params string[] settings)
    {
        SiteContext site = _site = new(
            NodeProgram.Read(_directory["node.conf"], settings), "", _record, new(NullLogger.Instance), _hasTrainer)
        {
            VerifySigner = (_anchors = SiteKit.Load(_directory["bruno"]).Anchors).VerifySigner,
        };
        var fetch = new CodeFetch(site, Path.Combine(site.Options.State, "download"), (digest, path) =>
        {
            _downloads++;
            File.WriteAllBytes(path, _served[$"{digest}"]);
        });
        return new RunReview(site, "", NullLogger.Instance, fetch).Examine(run.Run, run);
    }
}
