using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Studies;
using FedActors.Data.Sources;
using FedActors.Data.Tables.Columns;
using FedActors.Learning.Tables;

namespace FedActors.Analyses.Tests;

public sealed class TreeCheckpointTests
{
    [Fact]
    public void A_new_leader_can_resume_after_any_round_that_has_no_checkpoint()
    {
        var random = new Random(1);
        string[] names = ["y", .. Enumerable.Range(0, 40).Select(feature => $"x{feature}")];
        var table = StudyTable.Of([.. names.Select(name => new ValueColumn(
            new ColumnProfile(name, ColumnKind.Number) { Present = 400, Missing = 0 }, [.. Enumerable.Range(0, 400).Select(_ => random.NextDouble())], null))]);
        var plan = new StudyPlan([new AnalysisSpec("trees", "trees", new Dictionary<string, IReadOnlyList<string>>
        {
            ["label"] = ["y"], ["regression"] = ["true"], ["count"] = ["3"], ["depth"] = ["3"],
        })]);
        var study = new Study([.. names.Select(name => new StudyColumn(name))], ["a"]) { IsMasked = true };
        var site = new StudyAnswerer(plan, MethodCatalogue.BuiltIn, table, new StudySite("a") { IsMasked = true });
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
}
