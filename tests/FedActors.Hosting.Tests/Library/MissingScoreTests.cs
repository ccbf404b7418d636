namespace FedActors.Hosting.Tests.Library;

public sealed class MissingScoreTests : LibraryTest
{
    // Without masks, each site decides alone which of its scores it gives.
    private static Job Unmask(Job job) => job.With("aggregation.encryption", "none");

    [Fact]
    public async Task On_a_cluster_without_masks_the_AUC_needs_the_counts_of_most_sites_and_says_so()
    {
        await using var federation = new Federation(
            seedRun: "", nodeRun: "node.policy { cell-min = 10, permissions = [unmasked-histograms, unmasked-updates] }\n");
        await federation.SeedAsync(_ => { });

        // The first site's 15 test rows give an accuracy, but cannot hold ten of each class.
        await federation.NodeWithAsync("north", 0, _ => { }, node => node.AddRows(Rows.From(Patient.Draw(0, 150))));
        await federation.NodeWithAsync("south", 1, _ => { }, node => node.AddRows(Rows.From(Patient.Draw(1, 1500))));
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        Task<RunResult> TrainAsync(ModelType model, int sites)
        {
            Job job = Unmask(Job.Classify("Outcome", model)) with { Rounds = 6, Deadline = TimeSpan.FromMinutes(5) };
            return cluster.RunAsync(job.With("run.members-min", sites) with { Name = $"run-{(int)model}-{sites}" }, Cancellation);
        }

        RunResult linear = await TrainAsync(ModelType.Linear, sites: 2);
        Assert.Equal(["accuracy"], linear.Scores.Keys);
        RequireReason(linear, "Only 1 of 2 sites gave counts by class");
        RequireReason(await TrainAsync(ModelType.Trees, sites: 2), "only 1 of 2 sites gave scores");

        await federation.NodeWithAsync("east", 2, _ => { }, node => node.AddRows(Rows.From(Patient.Draw(2, 1500))));
        linear = await TrainAsync(ModelType.Linear, sites: 3);
        Assert.InRange(linear.Scores["auc"].Value, 0.85, 1);
        Assert.Contains("Only 2 of 3 sites gave counts by class", Assert.Single(linear.Findings, IsOnScores).Message);
    }

    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Dense)]
    [InlineData(ModelType.Trees)]
    public async Task A_run_without_test_rows_says_so(ModelType model) => RequireReason(
        await RunAsync(Job.Classify("Outcome", model).With("data.test-share", 0) with { Rounds = 3 }), "data.test-share");

    [Theory]
    [InlineData(ModelType.Linear, false)]
    [InlineData(ModelType.Dense, true)]
    [InlineData(ModelType.Trees, false)]
    public async Task A_local_site_with_fewer_test_rows_than_its_threshold_is_not_scored(ModelType model, bool isSimulated)
    {
        Job job = Job.Classify("Outcome", model) with { Rounds = 3 };
        job = model == ModelType.Trees ? job : Unmask(job);
        Site[] usual = Patient.DrawSites(400), strict = [.. usual.Select(site => site.With("node.policy.cell-min", 60))];

        RunResult most = await Create(isSimulated, strict[0], usual[1], usual[2]).RunAsync(job, Cancellation);
        RunResult few = await Create(isSimulated, strict[0], strict[1], usual[2]).RunAsync(job, Cancellation);

        Assert.Contains("1 of 3 sites", Assert.Single(most.Findings, IsOnScores).Message);
        RequireReason(few, "node.policy.cell-min");
        Assert.Empty(few.Scores);
    }

    [Fact]
    public async Task Three_small_local_sites_are_scored_together_if_their_policies_allow_it()
    {
        Site[] sites = [.. Patient.DrawSites(400).Select(site => site.With("node.policy.cell-min", 60))];
        Site[] alone = [.. sites.Select(site => site.With("node.policy.cell-min-scope", "site"))];
        Site[] milder = [.. Patient.DrawSites(400).Select(site => site.With("node.policy.cell-min", 41))];

        // As on a cluster, the total of 120 test rows gives no accuracy if a class is below the threshold.
        Assert.Equal(["log-loss"], (await RunAsync(Mortality, sites)).Scores.Keys);
        Assert.Contains("accuracy", (await RunAsync(Mortality, milder)).Scores.Keys);
        RequireReason(await RunAsync(Unmask(Mortality), alone), "too few sites gave scores");
    }

    [Fact]
    public async Task A_score_that_does_not_apply_has_a_reason_but_no_finding()
    {
        RunResult classes = await RunAsync(Job.Classify("Ward") with { Rounds = 3 });
        RunResult analysis = await RunAsync(Job.Glm("Cost ~ Age", GlmFamily.Gaussian));

        Assert.Contains("it has accuracy, log-loss. The AUC applies to two classes", ReadReason(classes));
        Assert.Contains("it has none. An analysis holds out no test rows", ReadReason(analysis));
        Assert.DoesNotContain(classes.Findings.Concat(analysis.Findings), IsOnScores);
    }

    private static bool IsOnScores(RunFinding finding) => finding.Kind == "scores-incomplete";

    private static string ReadReason(RunResult result) => Assert.Throws<KeyNotFoundException>(() => result.Scores["auc"]).Message;

    private static void RequireReason(RunResult result, string reason)
    {
        Assert.False(result.Scores.TryGetValue("auc", out _));
        Assert.True(ReadReason(result).Contains(reason), ReadReason(result));
        Assert.Contains(reason, Assert.Single(result.Findings, IsOnScores).Message);
    }
}
