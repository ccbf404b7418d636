namespace FedActors.Hosting.Tests.Library;

public sealed class PrivateJobTests : LibraryTest
{
    private static readonly string[] Numbers = ["Age", "BloodPressure"], Outcomes = ["lived", "died, in hospital"],
    Flags = ["no", "yes"];

    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Dense)]
    [InlineData(ModelType.Trees)]
    [InlineData(ModelType.Auto)]
    public async Task An_epsilon_and_public_names_give_a_model_for_objects(ModelType model)
    {
        RunResult result = await RunAsync(Declare(Job.Classify("Outcome", model)), Patient.DrawSites(1500));

        List<Patient> fresh = Patient.Draw(seed: 9, count: 1000);
        Assert.InRange(
            result.Model.PredictAll(fresh).Zip(fresh).Count(each => each.First.Class == each.Second.Outcome), 820, 1000);
        Assert.InRange(result.Scores["auc"].Upper!.Value, 0.85, 1);
        Assert.Empty(Log.Warnings);
    }

    [Fact]
    public async Task A_private_run_that_needs_all_waits_for_late_and_absent_sites_and_outlives_its_leader()
    {
        Site[] sites = Patient.DrawSites(1500);
        sites[0] = sites[0].Joins(TimeSpan.FromMinutes(5));
        sites[1] = sites[1].DropsOut(round: 10).Returns(TimeSpan.FromHours(1));
        var federation = new SimulatedFederation(sites) { Logger = Log }.KillLeader(round: 20);

        RunResult result = await federation.RunAsync(Declare(Job.Classify("Outcome")).With("run.uploads-min", 3), Cancellation);

        Assert.Equal(RunEnding.Finished, result.Ending);
        Assert.All(result.Rounds, round => Assert.Equal(3, round.Contributors.Count));
        Assert.InRange(result.Scores["auc"].Upper!.Value, 0.85, 1);
    }

    [Fact]
    public async Task Undeclared_names_are_asked_for_and_never_read()
    {
        var refusal = await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(Job.Classify("Outcome") with { Epsilon = 3 }));

        Assert.Matches("(?s)levels.\"Outcome\" = .*numbers = ", refusal.Message);
    }

    private static Job Declare(Job job) => (job with { Epsilon = 4.5 }).With("person-privacy.numbers", Numbers)
        .With("person-privacy.levels.Outcome", Outcomes).With("person-privacy.levels.Smoker", Flags);
}
