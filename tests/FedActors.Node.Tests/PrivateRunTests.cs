using System.Text.Json;
using System.Text.Json.Nodes;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Findings;
using FedActors.Core.Policy;
using FedActors.Core.Queries;
using FedActors.Data.Sources;
using FedActors.Network.Identity;
using FedActors.Sites.Publishing;
using Shared;
using static FedActors.Node.Tests.PrivateSites;

namespace FedActors.Node.Tests;

public sealed class PrivateRunTests : IDisposable
{
    private const string Table = "analysis.kind = describe";

    private readonly PrivateSites _sites = new("node.example-privacy.epsilon-max=1.2", "node.example-privacy.delta=1e-6");

    private double Spent => _sites.Open() is var site ? site.Ledgers.Private(site.Options).Spent : 0;

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void A_question_is_paid_once_and_keeps_its_answer_when_the_rows_change()
    {
        const string Model = """analysis { kind = glm, family = binomial, formula = "died ~ age" }""";
        StudyResult first = _sites.Ask(Run(Model));
        _sites.Write("q,89,900,1,drug\n");

        Assert.Equal(first.Analyses[0].Terms, _sites.Ask(Run(Model, "again")).Analyses[0].Terms);
        Assert.Equal(1, Spent, 1e-5);
    }

    [Fact]
    public void The_whole_run_is_charged_with_its_first_answer_and_the_rest_of_the_budget_is_as_reported()
    {
        StudyOptions run = Run("model.kind = trees, data.label = died");
        double left = _sites.Review(run).Data!.Private!.Statement.Privacy!.After!.Left;
        Assert.Equal(0, Spent);

        _sites.Answers(run, FirstQuery(run).ToBytes());

        Assert.True(_sites.Review(Run($"{Count}, person-privacy.epsilon = {left}")).IsAccepted);
        Assert.Contains(
            "would exceed", _sites.Review(Run($"{Count}, person-privacy.epsilon = {left + 0.01}")).Refusal!.ForOperator);
        Assert.Equal(1, Spent, 1e-5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public void Lost_answers_are_not_drawn_again(int bytesLeft)
    {
        _sites.Ask(Run(Count));
        string file = Path.Combine(_sites.StateOfA, "private", $"{FirstQuery(Run(Count)).Question()}.jsonl");
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..bytesLeft]);

        Assert.Contains("damaged", Assert.Throws<QueryRefusedException>(() => _sites.Ask(Run(Count))).Message);
    }

    [Fact]
    public void A_repeat_is_dated_and_fails_before_any_charge_if_it_needs_other_noise()
    {
        Assert.Null(_sites.Ask(Run(Count)).Study.Privacy!.StoredOn);
        Assert.NotNull(_sites.Ask(Run(Count, "again")).Study.Privacy!.StoredOn);
        Assert.Contains(
            "Nothing was spent", Assert.ThrowsAny<Exception>(() => _sites.Lead(Run(Count), "node.policy.colluders=2")).Message);
    }

    [Fact]
    public void A_repeat_has_a_warning_and_each_successor_asks_a_new_question_on_the_same_test_rows()
    {
        const string Trees = "model.kind = trees, run.rounds = 2, data.label = died";
        const string Line = "line { first = run, predecessor = run }";
        IReadOnlyList<Finding>? Agree(StudyOptions run) => new StudyAgreement(run, isMasked: true)
            .Reach(new("", []), [.. Names.Select(site => (site, _sites.Review(run, site).Data!.Private!.Statement))]).Findings;
        Assert.Null(Agree(Run(Count)));
        _sites.Ask(Run(Count));
        Assert.IsType<Finding.AnswersReused>(Assert.Single(Agree(Run(Count, "again"))!));

        PrivateStudy[] studies = [.. new[] { Run(Trees), Run($"{Trees}, {Line}", "run-2"), Run($"{Trees}, {Line}", "run-3") }
            .Select(run => run.PrivateStudy()!)];
        Assert.Equal(studies[0].Subject, Run(Trees, "again").PrivateStudy()!.Subject);
        Assert.Distinct(studies.Select(study => study.Subject));
        Assert.Single(studies.DistinctBy(study => study.Privacy.Seed));
    }

    [Fact]
    public void A_site_without_a_budget_declines_because_its_threshold_would_not_apply() => Assert.Contains(
        "must first set", _sites.Review(Run(Count), "a", "node.example-privacy=null").Refusal!.ForOperator);

    [Fact]
    public void One_name_and_one_signature_pay_for_one_question()
    {
        RunDescription signed = RunDescription.Of(Run(Count)) with { RequestedBy = "anna" };
        var request = new SignedRequest("", "", "anna", default, signed);
        _sites.Ask(Run(Count));

        Assert.Throws<QueryRefusedException>(() => _sites.Ask(Run($"{Count}, person-privacy.epsilon = 0.1")));
        Assert.True(request.Permits(signed));
        Assert.False(request.Permits(signed with { Run = "run-2", Sites = ["a", "b", "c"] }));
    }

    [Theory]
    [InlineData("analyses=[trees]", false)]
    [InlineData("count-offer=1", false)]
    [InlineData("enabled=false", true)]
    public void A_site_with_a_budget_allows_either_private_runs_or_free_filters_in_training(string rule, bool filters)
    {
        string[] rules = ["node.policy.analyses=[]", $"node.policy.{rule}"];
        FederationOptions training = TabularSettings.Reader.ReadText("""
            training.example-privacy.noise-multiplier = 9
            data { source = declared, label = died, where = "age > 50" }
            data.schema { label = died, classes = [0, 1], columns = [{ name = age, kind = number }] }
            """, "run.conf");

        Assert.Equal(filters, _sites.Review(training, "a", rules).IsAccepted);
        Assert.Equal(!filters, new[] { Count, "model.kind = trees, data.label = died" }
            .Any(run => _sites.Review(Run(run), "a", rules).IsAccepted));
        Assert.Equal(
            Acceptance.Waiting, _sites.Review(training, "a", [.. rules, "node.policy.approval=manual"]).Decision().Decision);
    }

    [Fact]
    public void Example_privacy_is_refused_with_a_time_column_of_the_run_or_of_the_site()
    {
        const string Cause = "one added row can move", Training = """
            training.example-privacy.noise-multiplier = 9
            data { source = declared, label = died }
            data.schema { label = died, classes = [0, 1], columns = [{ name = age, kind = number }] }
            """;
        FederationOptions run = TabularSettings.Reader.ReadText(Training, "run.conf");

        Assert.True(_sites.Review(run).IsAccepted);
        Assert.Contains(Cause, $"{_sites.Review(run, "a", "data.time-column=days").Refusal}");
        Assert.Contains(Cause, Assert.ThrowsAny<Exception>(
            () => TabularSettings.Reader.ReadText($"{Training}\ndata.time-column = days", "run.conf")).Message);
    }

    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(2, 2, true)]
    [InlineData(9, 4, true)]
    public void A_site_sets_a_floor_for_the_sites_of_a_person(int floor, int asked, bool accepts) => Assert.Equal(accepts,
        _sites.Review(Run($"{Count}, person-privacy.sites-per-person = {asked}"), "a", $"node.policy.sites-per-person={floor}")
            .IsAccepted);

    [Fact]
    public void Masks_are_shared_only_with_the_certified_names_of_the_run()
    {
        using var federation = new TestFederation();
        CertificateTrust[] sites = [.. Names.Append("e")
            .Select(name => CertificateTrust.Of(SiteKit.Load(federation.Node(name)), TimeProvider.System, out _)!)];
        ISiteBook book = sites[0].Among(_sites.Join(Run(Count)).Terms.Peers).OpenBook();

        book.Note(0, sites[1].Certificate, out string? ofPeer);
        book.Note(1, sites[4].Certificate, out string? ofStranger);

        Assert.Null(ofPeer);
        Assert.Contains("not a site of the run", ofStranger);
    }

    [Fact]
    public void The_sites_log_tells_text_from_numbers_outside_the_bounds()
    {
        _sites.Write("q,old,901,1,drug\n");

        Assert.Matches(
            "\"days\" outside its bounds: 1; values of \"age\" that count as missing because they are not numbers: 1$",
            _sites.Review(Run(Table)).Data!.Private!.Table.Note);
    }

    [Fact]
    public void Nothing_is_answered_if_the_charge_cannot_be_written()
    {
        Directory.CreateDirectory(Path.Combine(_sites.StateOfA, "example-ledger.json"));

        Assert.ThrowsAny<IOException>(() => _sites.Ask(Run(Count)));
    }

    [Fact]
    public void A_seed_node_gets_neither_less_noise_nor_further_answers()
    {
        StudyOptions run = Run($"{Count}, person-privacy.epsilon = 0.1");
        PrivateQuery query = FirstQuery(run);
        void Refuses(params PrivateQuery[] all) =>
            Assert.All(all, each => Assert.Throws<QueryRefusedException>(() => _sites.Answers(run, each.ToBytes())));

        Refuses(query with { Colluders = 0 }, query with { Sites = [.. Names, "e"] }, FirstQuery(Run(Count)));
        Assert.Equal(0, Spent);
        _sites.Answers(run, query.ToBytes());
        Refuses(query with { Round = 2 }, query with { Colluders = 2 });
    }

    [Fact]
    public void An_answer_is_masked_only_among_as_many_certified_sites_and_always_the_same()
    {
        bool Admits(params int[] cohort)
        {
            (QuerySite terms, IQueryAnswerer answerer) = _sites.Join(Run(Count));
            answerer.Answer(FirstQuery(Run(Count)).ToBytes(), CancellationToken.None);
            return terms.AdmitCohort!([.. cohort.Select(site => new ClientId(site))]) is null;
        }

        Assert.Equal([false, true, false, true], [Admits(0, 1, 2), Admits(0, 1, 2, 3), Admits(0, 1, 2, 4), Admits(3, 2, 1, 0)]);
    }

    [Fact]
    public void A_node_that_ignores_the_privacy_settings_can_read_neither_the_run_nor_its_queries()
    {
        JsonNode sent = JsonSerializer.SerializeToNode(RunDescription.Of(Run(Count)), AgreementJson.Default.RunDescription)!;
        Assert.True(sent["study"]!.AsObject().Remove("privacy"));
        using var sites = new MaskedSites();

        Assert.Contains(
            "has not installed", sites.Review(sent.Deserialize(AgreementJson.Default.RunDescription)!).Refusal!.ForOperator);
        Assert.ThrowsAny<JsonException>(() => JsonElement.Parse(FirstQuery(Run(Count)).ToBytes()));
    }

    [Fact]
    public void The_offer_admits_only_noisy_counts_up_to_its_cap()
    {
        using var sites = new PrivateSites(
            "node.policy.count-offer=1.1", "node.policy.require-project=true", "node.policy.approval=manual",
            "node.policy.runs=[]");
        Assert.False(sites.Review(Run(Table)).IsAccepted);
        Assert.False(sites.Review(Run($"{Count}, person-privacy = null")).IsAccepted);

        double people = sites.Ask(Run(Count)).Analyses[0].Statistics!["people"];

        Assert.InRange(people, 140, 180);
        Assert.Equal(people, sites.Ask(Run(Count, "again")).Analyses[0].Statistics!["people"]);
        Assert.Contains("count-offer", sites.Review(Run($"{Count}, seed = 2", "afresh")).Refusal!.ForOperator);
    }

    [Theory]
    [InlineData("privacy.required=example", null)]
    [InlineData("privacy.epsilon-max=1", null)]
    [InlineData("privacy.epsilon-max=0.9", "epsilon-max")]
    [InlineData("privacy.noise-min=5", "noise-min")]
    [InlineData("privacy.total-epsilon-max=9", "the whole site")]
    [InlineData("analyses=[glm]", "node.policy.analyses")]
    [InlineData("require-project=true", "require-project")]
    [InlineData("approval=manual", "manual approval")]
    public void The_policy_applies(string rule, string? objection)
    {
        SiteRun part =
            _sites.Review(Run(Table), "a", "node.policy.runs=[run]", "node.policy.analyses=[describe]", $"node.policy.{rule}");

        Assert.Equal(objection is null, part.IsAccepted);
        Assert.Contains(objection ?? "", part.Decision().Flaw ?? "");
    }

    [Theory]
    [InlineData("person = p1")]
    [InlineData("days > 0")]
    public void A_filter_cannot_use_a_column_that_the_site_withholds(string where) => Assert.Equal(DeclineCause.NoColumn,
        _sites.Review(Run($"{Count}, data.where = \"{where}\""), "a", "data.csv.ignored=[days]").Refusal!.Cause);

    [Theory]
    [InlineData("age between 40 and 50 and died = yes")]
    [InlineData("not (days >= 200) or arm in (Drug, none)")]
    [InlineData("arm != drug")]
    [InlineData("age is missing or days = 20.0")]
    public void A_filter_selects_the_same_rows_as_in_an_exact_run(string where)
    {
        _sites.Write("q,,NA,1,\n");
        using SiteRows exact = SiteRows.OpenForStudy(_sites.Open().Options.Federation.Data, new() { Where = where }, []);

        Assert.Equal(exact.Table.Lines, _sites.Review(Run($"{Count}, data.where = \"{where}\"")).Data!.Private!.Table.Lines);
    }

    [Fact]
    public void A_site_that_demands_privacy_publishes_only_column_names() => Assert.Equivalent(
        new PublishedDataSet("default", [new("arm")]),
        Publish(_sites.Open("a", "node.policy.metrics=[columns, examples]"), "arm"),
        strict: true);

    [Fact]
    public void A_users_method_is_private_once_it_declares_its_sensitivity()
    {
        IReadOnlyDictionary<string,
        double> found = _sites.Ask(Run("analysis { kind = totals, norm = 91 }")).Analyses[0].Statistics!;

        Assert.Equal(91 * 4.531 * Math.Sqrt(4.0 / 3), found["noise"], 0.5);
        Assert.Equal(4 * 1985, found["age"], 3 * found["noise"]);
        Assert.Contains("declares no sensitivity", _sites.Review(Run("analysis.kind = totals")).Refusal!.ForOperator);
    }

    [Theory]
    [InlineData("analysis { kind = describe, columns = [bmi] }", "person-privacy.bounds.\"bmi\" = [LOWEST, HIGHEST]")]
    [InlineData("model.kind = trees, data.label = died, person-privacy.bounds = null", "declares no bounds")]
    [InlineData("model.kind = trees, data.label = ill", "person-privacy.levels.\"ill\" = [")]
    [InlineData("analysis { kind = cox, formula = \"Surv(days, died) ~ age\" }", "declares no sensitivity")]
    [InlineData("analysis { kind = glm, family = poisson, formula = \"days ~ age\" }", "family = poisson")]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"days ~ log(age)\" }", "no declared bounds")]
    [InlineData("model.kind = trees, data.label = died, run.best-by = auc", "best-by")]
    [InlineData("model.kind = trees, data.label = died, validation.folds = 3", "cross-validation")]
    [InlineData($"{Table}, data.derive.old = \"age > 80\"", "expressions")]
    [InlineData($"{Table}, person-privacy.epsilon = null", "would be exact")]
    [InlineData($"{Table}, person-privacy.bounds.age = [9, 1]", "a lower and a higher")]
    [InlineData("model.kind = resnet18", "training.example-privacy")]
    public void A_run_that_cannot_keep_the_guarantee_is_refused_with_the_fix(string run, string fix) =>
        Assert.Contains(fix, Assert.ThrowsAny<Exception>(() => Run(run)).Message);

    private PrivateQuery FirstQuery(StudyOptions run)
    {
        IQuerySource source = _sites.Lead(run);
        return PrivateQuery.Read(source.Ask(source.Start())!.Body);
    }

    private static PublishedDataSet Publish(SiteContext site, string column) =>
        CataloguePublication.Of("default", site.Options, site.Published, [column]);
}
