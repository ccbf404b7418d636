using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Contracts;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Projects;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Sites.Exit;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

public sealed class ProjectTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly X509Certificate2 Stranger = NewKey();

    private readonly TemporaryDirectory _directory = new();
    private readonly CertificateAuthority _authority;
    private readonly Clock _clock = new();
    private readonly MaskedSites _sites;
    private int _runs;

    public ProjectTests()
    {
        _authority = CertificateAuthority.Init(_directory["ca"], "trial", CertificateAuthority.DefaultRootLifetime);
        KitDirectory.Create(_directory["anna"], _authority.Issue(new IssueOrder { Role = PeerRole.Researcher, Name = "anna" }),
            new KitSettings { Seeds = ["https://localhost:1"] });
        _sites = new MaskedSites { Time = _clock, Kit = _directory["anna"] };
    }

    private X509Certificate2 Anna => field ??= SiteKit.Load(_directory["anna"]).Certificate;

    private Project Heart => new("heart", "Length of stay", [MemberOf(Anna)], new(2030, 6, 30))
    {
        Sites = ["a", "b", "c"], DataSet = "default", Columns = ["age", "albumin", "arm", "days", "place"],
        Methods = ["describe", "glm"], RequiresMasks = true,
    };

    public void Dispose()
    {
        _sites.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_revoked_researcher_starts_no_run()
    {
        Decide(_sites, Heart, Verdict.Approved);
        _authority.Revoke("anna", "left");
        File.Copy(_directory["ca/revoked.crl"], _directory["anna/revoked.crl"], overwrite: true);
        Assert.Contains("is revoked", DecisionOn(Sign(Describe(), Heart)).Flaw);
    }

    [Fact]
    public void A_study_that_leaves_its_sites_open_is_summed_only_with_those_of_the_project()
    {
        Project project = Heart with { Columns = null, Methods = null };
        Decide(_sites, project, Verdict.Approved);
        RunDescription run = RunDescription.Of(((StudyOptions)TabularSettings.Reader.ReadText(
            "name = trees, model.kind = trees, data.label = arm, run.members-min = 3", "run.conf")).ForStudyOf(3));
        using SiteRun part = _sites.Review(Sign(run, project), "node.policy.permissions=[own-sums]");
        var history = new SiteLedgers(NullLogger.Instance).Studies(part.Options);
        string[] wider = ["a", "b", "d"];

        var changing = new CohortGuard(part, project.Sites!, core: [], history, NullLogger.Instance);
        var unchanging = new CohortGuard(part, wider, core: null, history, NullLogger.Instance);

        Assert.Null(changing.Approve().ReviewCohort!(["a", "b"]));
        Assert.Contains("does not include the site d", changing.Approve().ReviewCohort!(wider));
        Assert.Contains("does not include the site d",
            Assert.Throws<QueryRefusedException>(() => unchanging.Admit(new([], wider), new(default, [], null, null))).Message);
    }

    [Fact]
    public void Close_conditions_are_noticed_before_either_run_has_answered()
    {
        Project project = Heart with { CloseQuestions = CloseQuestionRule.Ask };
        Decide(_sites, project, Verdict.Approved);
        Assert.Equal([Acceptance.Accepted, Acceptance.Waiting], Enumerable.Range(250, 2)
            .Select(limit => DecisionOn(Sign(Describe($"data.derive.x = \"place > {limit}\""), project)).Decision).ToArray());
    }

    [Theory]
    [InlineData("all-sites")]
    [InlineData("site")]
    public void Under_record_close_questions_are_exact_and_flagged_but_only_for_the_project(string scope)
    {
        using var sites = new MaskedSites(scope) { Time = _clock, Kit = _sites.Kit };
        Project project = Heart with { CloseQuestions = CloseQuestionRule.Record };
        Decide(sites, project, Verdict.Approved);
        sites.Signs = run => Sign(run, project);
        string albumin = MaskedSites.Glm.Replace("arm", "albumin");

        Assert.Equal([300, 299, 299, 300, 300], new[]
        {
            sites.Ask(), sites.Ask("place != 250"), sites.Ask(null, albumin),
            sites.Ask(null, MaskedSites.Glm.Replace("arm", "I(place > 250)")),
            sites.Ask(null, MaskedSites.Glm.Replace("arm", "I(place > 251)")),
        }.Select(result => result.Participants.Analysed));
        using SiteRun next = sites.Review(Sign(Describe("data.where = \"place != 251\""), project));
        Assert.Contains("run run-1 by anna (rows where place != 250; columns age, arm, days)", next.Request!.CloseTo!);

        sites.Signs = run => run;
        Assert.InRange(sites.Ask(null, albumin).Participants.Analysed!.Value, 280, 295);
    }

    [Fact]
    public void The_history_of_answers_spans_projects()
    {
        Project other = Heart with { Name = "lungs", CloseQuestions = CloseQuestionRule.Ask };
        Array.ForEach([Heart, other], project => Decide(_sites, project, Verdict.Approved));
        _sites.Signs = run => Sign(run, Heart);
        _sites.Ask();

        Assert.Equal(Acceptance.Accepted, DecisionOn(Sign(Describe(), other)).Decision);
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Describe("data.where = \"place != 250\""), other)).Decision);
    }

    [Fact]
    public void Under_ask_the_steward_decides_the_one_close_run()
    {
        Project project = Heart with { CloseQuestions = CloseQuestionRule.Ask };
        Decide(_sites, project, Verdict.Approved);
        _sites.Signs = run => Sign(run, project);
        _sites.Ask();
        RunDescription close = Sign(Describe("data.where = \"place != 250\""), project);

        Assert.Equal(Acceptance.Waiting, DecisionOn(close).Decision);
        SiteRecords steward = _sites.Stewards[2];
        RequestStatus pending = Assert.Single(steward.Requests(), status => status.IsPending);
        Assert.Matches(@"rows where place != 250.*run run-0 by anna \(all rows", string.Concat(pending.Summary));
        Assert.Null(steward.NoEffectOf(pending));
        steward.Decide(pending, Verdict.Approved, "steward", null);

        using SiteRun approved = _sites.Review(close);
        Assert.Equal((true, 99), (approved.IsAccepted, approved.Data!.Fingerprints.Length));
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Describe("data.where = \"place != 251\""), project)).Decision);
    }

    [Theory]
    [InlineData("analysis.formula = \"days ~ weight\"", "the column weight")]
    [InlineData("data.where = \"died = 1\"", "the column died")]
    [InlineData("data.derive.x = \"weight / 2\"", "the column weight")]
    [InlineData("analysis.formula = \"days ~ .\"", "a column that the project heart does not cover")]
    [InlineData("analysis = null, analysis { kind = cox, formula = \"Surv(days, arm) ~ age\" }", "the method cox")]
    [InlineData("aggregation.encryption = none", "requires masks")]
    [InlineData("run.sites = [a, c, d]", "the site d")]
    public void A_run_outside_the_project_is_declined_with_the_reason(string settings, string reason)
    {
        Decide(_sites, Heart, Verdict.Approved);
        Assert.Contains(reason, DecisionOn(Sign(Describe(settings), Heart)).Flaw);
    }

    [Fact]
    public void A_seed_node_can_neither_invent_nor_change_a_run()
    {
        Decide(_sites, Heart, Verdict.Approved);
        RunDescription run = Sign(Describe(), Heart);
        var random = new Random(45);
        IEnumerable<RunDescription> altered = Enumerable.Range(0, 40).Select(_ => random.Next(run.Signed!.IndexOf('.') - 4))
            .Select(at =>
            run with { Signed = run.Signed!.Remove(at, 1).Insert(at, char.IsUpper(run.Signed[at]) ? "9" : "A") });

        Assert.All(
        [
            Sign(Describe(), Heart, Stranger), run with { Data = run.Data with { Where = "age > 80" } },
            run with { RequestedBy = "bruno" }, run with { Run = "other" },
            run with { Protection = run.Protection with { IsMasked = false } }, run with { Sites = ["a", "c"] },
            run with { Study = Describe("analysis.formula = \"days ~ age\"").Study }, .. altered,
        ], forged => Assert.Contains("has signed", DecisionOn(forged).Flaw));
        Assert.Equal(Acceptance.Declined,
            DecisionOn(Sign(Describe(), Heart with { People = [MemberOf(Stranger)], IsOptional = true }, Stranger)).Decision);
        Assert.Contains("only signed runs", DecisionOn(Describe(), "node.policy.require-project=true").Flaw);
        Assert.Equal(Acceptance.Accepted, DecisionOn(run, "node.policy.require-project=true").Decision);
    }

    [Fact]
    public void A_request_serves_one_run_and_its_continuations_with_fewer_sites()
    {
        Decide(_sites, Heart, Verdict.Approved);
        RunDescription run = Sign(Describe(), Heart), late = Sign(Describe(), Heart),
        smaller = run with { Run = "study-7", Sites = ["a", "c"] };
        Assert.Equal(Acceptance.Accepted, DecisionOn(run).Decision);
        using SiteRun continued = _sites.Review(smaller);
        Assert.True(continued.IsAccepted);
        continued.Project!.End(RunOutcome.Finished);
        Assert.All([smaller, smaller with { Run = "study-8" }, run with { Run = "study-8" }],
            replay => Assert.Contains("already used", DecisionOn(replay).Flaw));

        _clock.Now += SignedRequest.Lifetime * 2;
        Assert.All([late, run with { Run = "study-9", Sites = ["c"] }], old => Assert.Contains("expired", DecisionOn(old).Flaw));
        Assert.Equal(Acceptance.Accepted, DecisionOn(run).Decision);
    }

    [Fact]
    public void Widening_needs_an_approval_that_shows_the_difference_and_narrowing_needs_none()
    {
        Decide(_sites, Heart, Verdict.Approved);
        Assert.Equal(Acceptance.Accepted, DecisionOn(Sign(Describe(), Heart with { Methods = ["glm"] })).Decision);
        (string Heading, Project Project)[] wider =
        [
            ("Purpose", Heart with { Purpose = "Marketing" }),
            ("People", Heart with { People = [.. Heart.People, new("bruno", "00")] }),
            ("Sites", Heart with { Sites = null }), ("Data", Heart with { DataSet = null }),
            ("Columns", Heart with { Columns = [.. Heart.Columns!, "died"] }), ("Methods", Heart with { Methods = null }),
            ("Protection", Heart with { RequiresMasks = false }),
            ("Comparisons", Heart with { CloseQuestions = CloseQuestionRule.Ask }),
            ("Results", Heart with { SharesResults = true }), ("Ends", Heart with { Ends = Heart.Ends.AddDays(1) }),
        ];

        Assert.All(wider, each =>
        {
            Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Describe(), each.Project)).Decision);
            Assert.Equal(each.Heading, Assert.Single(_sites.Stewards[2].Offer(each.Project).Changes()).Heading);
        });
    }

    [Fact]
    public void The_policy_bounds_a_project_and_an_optional_one_grants_nothing_until_it_is_approved()
    {
        using SiteRun optional = _sites.Review(Sign(Describe(), Heart with { IsOptional = true }));
        Assert.Equal((true, null), (optional.IsAccepted, optional.Project));

        Decide(_sites, Heart, Verdict.Approved);
        Assert.Equal(Acceptance.Waiting, DecisionOn(Sign(Describe(), Heart), "node.policy.approval=manual").Decision);
        Assert.Equal(DeclineCause.Policy, DecisionOn(Sign(Describe(), Heart), "node.policy.analyses=[cox]").Cause);
    }

    [Fact]
    public void After_any_decisions_an_accepted_run_answers_only_under_an_approval_in_force()
    {
        // Each version ends later than the one before, and so covers it.
        Project[] versions = [.. Enumerable.Range(0, 3).Select(i => Heart with { Ends = Heart.Ends.AddDays(30 * i) })];
        Decide(_sites, versions[2], Verdict.Approved);
        SiteRun[] runs = [.. versions.Select(version => _sites.Review(Sign(Describe(), version)))];
        (var random, int inForce, SiteRecords steward, var refused) = (new Random(45), 2, _sites.Stewards[2], new bool[3]);
        for (int step = 0; step < 260; step++, _clock.Now += TimeSpan.FromDays(1))
        {
            int chosen = random.Next(3);
            refused[chosen] = random.Next(3) == 0;
            steward.Decide(steward.Offer(versions[chosen]),
                !refused[chosen] ? Verdict.Approved : chosen == inForce ? Verdict.Withdrawn : Verdict.Rejected, "steward", null);
            inForce = !refused[chosen] ? chosen : chosen == inForce ? -1 : inForce;

            Assert.All(runs, (run, i) => Assert.Equal(i <= inForce && !refused[i] && step <= 180 + (30 * i), run.IsAccepted));
        }

        Array.ForEach(runs, run => run.Dispose());
    }

    [Fact]
    public async Task The_exit_passes_on_no_training_task_beyond_the_signed_run_or_after_a_withdrawal()
    {
        Project project = Heart with { Columns = null, Methods = null, RequiresMasks = false };
        Decide(_sites, project, Verdict.Approved);
        const string Unmasked = "name = model, data.source = declared, run.rounds = 3, training { epochs = 1, batch-size = 10 }, "
            + "aggregation.encryption = none";
        using SiteRun part = _sites.Review(
            Sign(RunDescription.Of(TabularSettings.Reader.ReadText(Unmasked, "run")), project),
            "node.policy.permissions+=unmasked-updates");
        using var record = new SiteLog(Stream.Null);
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(_directory["anna"])));
        var exit = new SiteExit(transport, ["https://localhost:1"], record, NullLogger.Instance, _clock);
        await using ExitSession session =
            exit.Open(new() { Seeds = [], Software = "" }, new SingleRunGate(part), part.Rules, 100, null, _ => { });
        var client = new Inbox();
        session.Client = client;
        var signed = new ClientMessage.TrainTask(new(new(3), 1, 0), default, 1, new(), TimeSpan.Zero,
            Terms: new("model", 3, 2, null, default));
        ClientMessage[] tasks =
        [
            signed, signed with { Key = new(new(4), 1, 0) }, signed with { Local = new() { Epochs = 2 } },
            signed with { Local = new() { BatchSize = 1 } }, signed with { Local = new() { GradientOnly = true } },
            signed with { Terms = signed.Terms! with { RunId = "other" } },
        ];

        Array.ForEach(tasks, task => session.Tell(new ClientInput.FromAggregator(task)));
        Assert.Equal([new ClientInput.FromAggregator(signed)], client);

        Decide(_sites, project, Verdict.Withdrawn);
        session.Tell(new ClientInput.FromAggregator(signed));
        Assert.Single(client);
    }

    [Fact]
    public void A_seed_node_can_neither_change_nor_remove_the_code_of_a_signed_run()
    {
        RunDescription plain = Describe() with { RequestedBy = "anna" };
        RunDescription With(string digest) => plain with { Method = plain.Method with { Code = new("a.py") { Digest = digest } } };
        SignedRequest Signed(RunDescription run) => new("", Heart.ToJson(), "anna", Start, run);

        Assert.True(Signed(With("1")).Permits(With("1")));
        Assert.False(Signed(With("1")).Permits(With("2")));
        Assert.False(Signed(With("1")).Permits(plain));
        Assert.True(Signed(plain).Permits(With("1")));
    }

    private static X509Certificate2 NewKey()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=anna", key, HashAlgorithmName.SHA256).CreateSelfSigned(Start, Start.AddYears(1));
    }

    private static ProjectMember MemberOf(X509Certificate2 key) => new("anna", KeyDigest.Of(key));

    private RunDescription Sign(RunDescription run, Project project, X509Certificate2? key = null) => run with
    {
        RequestedBy = "anna",
        Signed = new SignedRequest("", project.ToJson(), "anna", Start + SignedRequest.Lifetime, run).Sign(key ?? Anna),
    };

    private static void Decide(MaskedSites sites, Project project, Verdict verdict) =>
        Array.ForEach(sites.Stewards, steward => steward.Decide(steward.Offer(project), verdict, "steward", null));

    private RunDescription Describe(string settings = "") => RunDescription.Of(((StudyOptions)TabularSettings.Reader.ReadText(
        $"name = study-{_runs++}, run.sites = [a, b, c]\n{MaskedSites.Glm}\n{settings}", "run.conf")).ForStudyOf(3));

    private SiteDecision DecisionOn(RunDescription run, params string[] settings)
    {
        using SiteRun part = _sites.Review(run, settings);
        return part.Decision();
    }

    private sealed class Inbox : List<ClientInput>, IInbox<ClientInput>
    {
        public TellResult Tell(ClientInput message)
        {
            Add(message);
            return TellResult.Accepted;
        }
    }

    private sealed class Clock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = Start;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
