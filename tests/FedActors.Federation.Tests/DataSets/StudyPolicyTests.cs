using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Configuration;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Sites.Terms;

namespace FedActors.Federation.Tests.DataSets;

public sealed class StudyPolicyTests
{
    private const string Listed = """runs = ["*"], analyses = [cox], metrics = [columns, examples]""";

    [Theory]
    [InlineData("", null)]
    [InlineData("permissions = [event-times]", null)]
    [InlineData("""runs = ["*"]""", "policy: analyses: the site must add \"cox\" to node.policy.analyses")]
    [InlineData("analyses = [cox]", "policy: runs")]
    [InlineData(Listed, null)]
    [InlineData($"{Listed}, models = [7], privacy.clip-max = 1", null)]
    [InlineData($"{Listed}, metrics = [columns]", "policy: metrics: ")]
    [InlineData($"{Listed}, encryption-required = true", "policy: encryption-required")]
    [InlineData($"{Listed}, cohort-min = 3", "policy: cohort-min")]
    [InlineData($"{Listed}, privacy.epsilon-max = 8", "policy: privacy-required: analyses are computed without noise")]
    public void A_policy_admits_only_the_analyses_that_it_lists_and_its_other_rules_apply(string policy, string? refusal)
    {
        string? told = Validate(policy.Length == 0 ? "" : $"node.policy {{ {policy} }}", SitePermissions.None);
        Assert.Equal(refusal, refusal is null ? told : told?[..refusal.Length]);
    }

    [Fact]
    public void A_permission_is_needed_without_a_policy_too_and_a_data_set_can_have_its_own()
    {
        const string Sets = "node.data-sets.lung { source = csv, csv.file = lung.csv, policy.permissions = [event-times] }";
        Assert.Equal("policy: permissions: the site must add event-times to node.policy.permissions",
            Validate(Sets, SitePermissions.EventTimes));
        Assert.Null(Validate(Sets, SitePermissions.EventTimes, "lung"));
        Assert.Contains("expected a list of any of expressions, new-categories, free-text, event-times",
            Assert.Throws<HoconException>(() => Rules("node.policy.permissions = [figures-by-site]")).Message,
                StringComparison.Ordinal);
    }

    [Fact]
    public void A_budget_for_example_privacy_excludes_analyses() =>
        Assert.Contains(
            "node.example-privacy; set person-privacy", Validate("node.example-privacy.epsilon-max = 3", SitePermissions.None),
            StringComparison.Ordinal);

    [Fact]
    public void Scores_leave_only_as_far_as_the_metrics_allow()
    {
        const string Scores = "metrics = [examples, test-loss, test-accuracy, test-scores]";
        const SitePermissions Both = SitePermissions.TestScores | SitePermissions.FiguresBySite;
        Assert.Equal(Both, StudyPolicy.PermissionsOf(Rules("")));
        Assert.Equal(Both, StudyPolicy.PermissionsOf(Rules($"node.policy {{ {Scores} }}")));
        Assert.Equal(SitePermissions.None, StudyPolicy.PermissionsOf(Rules($"node.policy {{ {Listed} }}")));
        Assert.Equal(SitePermissions.None, StudyPolicy.PermissionsOf(Rules($"node.policy {{ {Scores}, metrics-noise = 0.1 }}")));
    }

    [Fact]
    public void The_description_of_a_run_that_trains_has_no_word_of_analyses() => Assert.DoesNotContain("study",
        System.Text.Json.JsonSerializer.Serialize(
            new SiteRequest("f", RunDescription.Of(TabularSettings.Reader.Defaults), "default", 5, default),
                AgreementJson.Default.SiteRequest),
        StringComparison.OrdinalIgnoreCase);

    private static string? Validate(string node, SitePermissions needed, string? dataSet = null)
    {
        var plan = new StudyPlan([new AnalysisSpec("cox", "cox", new Dictionary<string, IReadOnlyList<string>>())]);
        RunDescription run = RunDescription.Of(new StudyOptions(TabularSettings.Reader.Defaults, plan));
        StudyPolicy.Validate(run, plan, new AnalysisNeeds("", ["time"]) { Permissions = needed }, Rules(node, dataSet),
            out string? forOperator);
        return forOperator;
    }

    private static DataSetRules Rules(string node, string? dataSet = null) =>
        TabularSettings.Reader.ReadNode(new ConfigSection(HoconDocument.ParseText(
        $"node.seeds = [\"https://localhost:1\"]\ndata {{ source = csv, csv.file = a.csv }}\n{node}", "node.conf")))
            .WithDataSet(dataSet)!.Rules;
}
