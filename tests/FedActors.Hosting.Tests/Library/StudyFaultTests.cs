namespace FedActors.Hosting.Tests.Library;

/// <summary>The cost of faults for models that are fitted to sums.</summary>
public sealed class StudyFaultTests : LibraryTest
{
    [Fact]
    public async Task Trees_are_scored_on_the_test_rows_of_all_sites_with_and_without_the_faults()
    {
        Job job = Job.Classify(nameof(Patient.Outcome), ModelType.Trees).With("model.trees.count", 5);
        Site[] sites = [.. Patient.DrawSites(), Site.From("west", Patient.Draw(7))];
        RunResult calm = await SimulateAsync(job, sites);
        sites[1] = sites[1].DropsOut(round: 4);

        FaultCosts costs = await new SimulatedFederation(sites) { Logger = Log }.CompareFaultsAsync(job, seeds: 1, Cancellation);

        FaultCase faulty = Assert.Single(costs.WithFaults);
        Assert.Equal(calm.Scores["accuracy"].Value, costs.WithoutFaults.Score, tolerance: 1e-9);
        Assert.Equal(("south drops out", null), (faulty.Name, faulty.Failure));
        Assert.Equal((await SimulateAsync(job, sites)).Rounds.Count, faulty.Rounds);
        Assert.InRange(faulty.Score, 0.7, 1);
        Assert.Null(costs.Pooled);
        Assert.True(File.Exists(costs.WriteReport(PathOf("report"))));
    }

    [Fact]
    public async Task A_regression_is_compared_by_its_squared_error()
    {
        Job job = Job.Regress(nameof(Patient.Cost), ModelType.Trees).With("model.trees.count", 3);
        Site[] sites = Patient.DrawSites();
        double rmse = (await SimulateAsync(job, sites)).Scores["rmse"].Value;
        sites[0] = sites[0].SlowerBy(3);

        FaultCosts costs = await new SimulatedFederation(sites) { Logger = Log }.CompareFaultsAsync(job, seeds: 1, Cancellation);

        Assert.Equal(1, Math.Sqrt(costs.WithoutFaults.Score) / rmse, tolerance: 0.01);
    }

    [Fact]
    public void A_folder_with_the_default_model_gets_the_standard_faults()
    {
        string[] sites = [.. Enumerable.Range(0, 4)
            .Select(site => $"site{site}={Patient.WriteCsv(PathOf($"{site}.csv"), Patient.Draw(site, 100))}")];
        RunCommand(["init", .. sites, "--label", "Outcome", "--to", "study"]);

        string table = RunCommand("sweep", "study", "--faults", "--seeds", "1");

        Assert.All(["site3 is a straggler", "site0 joins late", "site2 drops out", "30 % dropouts", "fitted to sums"],
            line => Assert.Contains(line, table));
        Assert.DoesNotContain("(failed)", table);
    }

    [Fact]
    public async Task An_analysis_is_refused_with_an_alternative()
    {
        var federation = new SimulatedFederation(Patient.DrawSites());

        var error = await Assert.ThrowsAsync<InvalidJobException>(
            () => federation.CompareFaultsAsync(Job.Glm("Cost ~ Age", GlmFamily.Gaussian), seeds: 1, Cancellation));

        Assert.Contains("simulate --drill", error.Message);
    }
}
