namespace FedActors.Hosting.Tests.Library;

public sealed class SeenRowsTests : LibraryTest
{
    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Trees)]
    public async Task Naming_a_group_column_after_training_changes_the_test_rows(ModelType kind)
    {
        string file = PathOf("model.safetensors");
        Job job = Job.Classify("Outcome", kind).With("data.ignored", new List<string> { "Cost" });
        Site[] sites = Patient.DrawSites(200);
        (await RunAsync(job, sites)).Model.Save(file);
        Job scoring = job.With("model.from", file).With("run.rounds", 0);

        RunResult same = await RunAsync(scoring, sites);
        RunResult grouped = await RunAsync(scoring, [.. sites.Select(site => site.With("data.csv.group", "Cost"))]);

        Assert.DoesNotContain(same.Findings, finding => finding.Kind == "seen-rows");
        Assert.Contains("without data.csv.group", grouped.Findings.Single(finding => finding.Kind == "seen-rows").Message);
    }
}
