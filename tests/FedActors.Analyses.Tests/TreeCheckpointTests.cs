using System.Text.Json;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Data.Sources;
using FedActors.Data.Tables.Columns;
using FedActors.Learning.Tables;

namespace FedActors.Analyses.Tests;

public sealed class TreeCheckpointTests
{
    [Fact]
    public void A_new_leader_can_resume_after_any_round_that_has_no_checkpoint()
    {
        (StudyPlan plan, Study study, StudyAnswerer site) = Arrange(count: 3);
        var leader = new StudySource(plan, MethodCatalogue.BuiltIn, study);
        (byte[] state, byte[] checkpoint, int skipped) = (leader.Start(), [], 0);
        while (leader.Ask(state) is { } query)
        {
            if (leader.IsCheckpointDue(state))
            {
                checkpoint = leader.Checkpoint(state);
            }
            else
            {
                var next = new StudySource(plan, MethodCatalogue.BuiltIn, study);
                (byte[] restored, bool mayLag) = next.Restore(checkpoint);
                Assert.True(mayLag);
                Assert.NotNull(next.Ask(restored));
                Assert.Equal(query.AnswerLength, next.Describe(query.Body).AnswerLength);
                skipped++;
            }

            state = leader.Update(state, site.Answer(query.Body, CancellationToken.None));
        }

        Assert.NotEqual(0, skipped);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0.2, false)]
    [InlineData(0.2, true)]
    public void A_checkpoint_holds_the_reported_trees_and_they_begin_the_finished_model(double testShare, bool validates)
    {
        (StudyPlan plan, Study study, StudyAnswerer site) = Arrange(count: 4, testShare, validates);
        int reported = 0;
        var leader = new StudySource(plan, MethodCatalogue.BuiltIn, study with { Observe = each => reported = each.Iteration });
        List<StudyResult> partials = [];
        byte[] state = leader.Start();
        while (leader.Ask(state) is { } query)
        {
            byte[]? json = new StudySource(plan, MethodCatalogue.BuiltIn, study).FinishEarly(leader.Checkpoint(state));
            Assert.Equal(reported == 0, json is null);
            if (json is not null)
            {
                partials.Add(Read(json));
                Assert.Equal(new PartialTrees(reported, 4), partials[^1].Partial);
            }

            state = leader.Update(state, site.Answer(query.Body, CancellationToken.None));
        }

        StudyResult finished = Read(leader.Finish(state));
        TreeModelFile full = TreeModelFile.Of(finished)!;
        Assert.Null(full.Partial);
        Assert.Equal(testShare == 0, finished.Analyses[0].Training!.Curves is null);
        Assert.Equal([1, 2, 3], partials.Select(partial => partial.Partial!.Trees).Distinct().Take(3));
        Assert.All(partials, partial =>
        {
            TreeModelFile file = TreeModelFile.Read(new MemoryStream(TreeModelFile.Of(partial)!.ToBytes()), "partial")!;
            int trees = file.Partial!.Trees;
            TreeModelFile first = full with { Model = full.Model with { Trees = [.. full.Model.Trees.Take(trees)] } };
            Assert.Equal(first.Digest, file.Digest);
            Assert.Equal(
                finished.Analyses[0].Training!.Curves?["loss"][..(trees + 1)], partial.Analyses[0].Training!.Curves?["loss"]);
            Assert.Equivalent(finished.Participants, partial.Participants);
            Assert.Null(partial.Analyses[0].Validation);
        });
    }

    [Fact]
    public void A_checkpoint_lags_by_less_than_one_round_for_each_4_KiB()
    {
        (StudyPlan plan, Study study, StudyAnswerer site) = Arrange(count: 10);
        var leader = new StudySource(plan, MethodCatalogue.BuiltIn, study);
        (byte[] state, int lag) = (leader.Start(), 0);
        while (leader.Ask(state) is { } query)
        {
            lag = leader.IsCheckpointDue(state) ? 0 : lag + 1;
            Assert.InRange(lag << 12, 0, StudySource.PagesOf(leader.Checkpoint(state)).Sum(page => page.Length));
            state = leader.Update(state, site.Answer(query.Body, CancellationToken.None));
        }
    }

    private static StudyResult Read(byte[] json) => JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!;

    private static (StudyPlan, Study, StudyAnswerer) Arrange(int count, double testShare = 0, bool validates = false)
    {
        var random = new Random(1);
        string[] names = ["y", .. Enumerable.Range(0, 40).Select(feature => $"x{feature}")];
        var table = StudyTable.Of([.. names.Select(name => new ValueColumn(
            new ColumnProfile(name, ColumnKind.Number) { Present = 400, Missing = 0 },
            [.. Enumerable.Range(0, 400).Select(_ => random.NextDouble())], null))], testShare: testShare);
        var plan = new StudyPlan([new AnalysisSpec("trees", "trees", new Dictionary<string, IReadOnlyList<string>>
        {
            ["label"] = ["y"], ["regression"] = ["true"], ["count"] = [$"{count}"], ["depth"] = ["3"],
            ["test-share"] = [$"{testShare}"],
        })]) { Validation = validates ? new ValidationPlan { Folds = 2 } : null };
        var study = new Study([.. names.Select(name => new StudyColumn(name))], ["a"]) { IsMasked = true };
        var site = new StudyAnswerer(plan, MethodCatalogue.BuiltIn, table,
            new StudySite("a") { IsMasked = true, Permissions = SitePermissions.TestScores });
        return (plan, study, site);
    }
}
