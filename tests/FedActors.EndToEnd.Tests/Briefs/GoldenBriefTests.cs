using System.Text.Json;
using FedActors.Sites.Terms;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests.Briefs;

/// <summary>
/// Compares what a seed node announces to node-0, and what node-0 answers, with golden files. Nodes and seed nodes of different
/// releases work together, so a difference is a change of the protocol.
/// </summary>
public sealed class GoldenBriefTests : IDisposable
{
    private const string AllSites = "run { members-min = 3, uploads-min = 3, deadline = 60 s }";
    private const string Masked = "aggregation { encryption = secagg-plus, dropout-rate = 0, corruption-rate = 0 }";

    private readonly StandingCluster _federation = new(sites: 3);
    private readonly BriefTap _tap;

    public GoldenBriefTests() => _tap = new BriefTap(_federation.Cluster.Port(), "node-0");

    public void Dispose()
    {
        _federation.Dispose();
        _tap.Dispose();
    }

    [Fact]
    public void A_masked_training_describes_sums_trains_and_adds_scores()
    {
        Start($"{Training}, {AllSites}, {Masked}, training.clip-norm = 10, data.test-share = 0.25");

        Check("training");
    }

    [Fact]
    public void A_cross_validation_trains_and_scores_folds()
    {
        Start($"{Training}, {AllSites}, validation.folds = 2");

        Check("cross-validation");
    }

    [Fact]
    public void A_study_computes()
    {
        Start(Glm);

        Check("study");
    }

    [Fact]
    public void A_private_study_describes_only_the_terms_of_the_site()
    {
        const string Privacy = "person-privacy { epsilon = 1, bounds.age = [30, 90], levels.died = [no, yes] }";
        string[] budget = ["node.example-privacy.epsilon-max=1.1", "node.policy.count-offer=0.3"];
        Start($"analysis.kind = describe, {Privacy}", first: budget, others: budget);

        Check("private-study");
    }

    [Fact]
    public void A_site_waits_for_its_approval_and_then_accepts()
    {
        Start(Glm, first: [Manual]);
        Until("the objection", () => _tap.Answers.Any(answer => $"{answer["decision"]}" == "waiting"));
        _federation.Decide(0, "approve", "golden");

        Check("approval");
    }

    [Fact]
    public void A_site_refuses_what_its_policy_forbids()
    {
        Start($"{Training}, {AllSites}", first: ["node.policy.runs=[another]"]);

        Check("refusal");
    }

    [Fact]
    public void A_site_offers_a_class_that_the_schema_lacks()
    {
        File.AppendAllLines(_federation.PathOf("0.csv"), Enumerable.Range(50, 20).Select(age => $"{age},120,moved"));
        Start($"{Training}, {AllSites}, data.schema = {{ label = died, classes = [no, yes] }}",
            first: ["node.policy.permissions=[new-categories]"]);

        Check("word-offer");
    }

    [Fact]
    public void Every_stage_is_required_by_a_golden_file() => Assert.Equal(
        Enum.GetNames<RunStage>().Select(stage => $"brief {JsonNamingPolicy.KebabCaseLower.ConvertName(stage)}").Order(),
        GoldenExchange.All.SelectMany(file => file.Required).Select(message => message.Split('\n')[0])
            .Where(heading => heading.StartsWith("brief ", StringComparison.Ordinal)).Distinct().Order());

    /// <summary>Starts a run that can neither proceed nor end without node-0, so that node-0 sees each of its stages.</summary>
    /// <param name="first">The settings of node-0.</param>
    private void Start(string run, string[]? first = null, string[]? others = null)
    {
        _federation.Seed();
        string[][] settings = [first ?? [], others ?? [], others ?? []];
        Site[] nodes = [.. settings.Select((own, site) => _federation.StartNode(site, own))];
        Array.ForEach(nodes, node => _federation.AwaitMember(node));
        Until("the idle brief", _tap.Briefs.Any);
        (int code, string errors) = _federation.Start("golden", run);
        Assert.True(code == 0, errors);
    }

    private void Check(string name)
    {
        Until("the end of the run", () => _tap.Briefs.Any(brief => brief.ContainsKey("outcome")));
        new GoldenExchange(name).Check(
            [.. _tap.Briefs.SelectMany(WireText.FormatBrief).Concat(_tap.Answers.Select(WireText.FormatAnswer)).Distinct()]);
    }
}
