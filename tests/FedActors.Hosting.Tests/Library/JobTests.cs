using System.Text.Json;

namespace FedActors.Hosting.Tests.Library;

public sealed class JobTests : LibraryTest
{
    [Theory]
    [InlineData(ModelType.Linear, false)]
    [InlineData(ModelType.Linear, true)]
    [InlineData(ModelType.Dense, false)]
    [InlineData(ModelType.Trees, false)]
    [InlineData(ModelType.Trees, true)]
    public async Task A_job_with_defaults_learns_and_warns_of_no_setting(ModelType model, bool isSimulated)
    {
        RunResult result =
            await Create(isSimulated, Patient.DrawSites(400)).RunAsync(Job.Classify("Outcome", model), Cancellation);

        List<Patient> fresh = Patient.Draw(seed: 9, count: 1000);
        int right = result.Model.PredictAll(fresh).Zip(fresh).Count(each => each.First.Class == each.Second.Outcome);
        Assert.Equal(RunEnding.Finished, result.Ending);
        Assert.InRange(right, 830, 1000);
        Assert.InRange(result.Scores["auc"].Value, 0.9, 1);
        Assert.Equal(Patient.Hospitals, result.Round(1).Contributors);
        Assert.Empty(Log.Warnings);
    }

    [Fact]
    public async Task A_job_without_a_model_trains_auto_unless_its_sites_or_settings_exclude_that()
    {
        Job open = Job.Classify("Outcome") with { Seed = 1 };
        Job named = Job.Classify("Outcome", ModelType.Auto) with { Seed = 1 };
        Patient row = Patient.Draw(seed: 9)[0];

        RunResult chosen = await RunAsync(open);

        Assert.Equal((await RunAsync(named)).Model.Predict(row).Scores, chosen.Model.Predict(row).Scores);
        Assert.Matches("model.kind ?= ?auto", open.ToRunFile(sites: 3));
        Assert.All(
            [
                open.ToRunFile(sites: 2), (open with { Rounds = 3 }).ToRunFile(sites: 3),
                Job.Classify("Outcome", ModelType.Linear).ToRunFile(sites: 3),
            ],
            text => Assert.Matches("model.kind ?= ?softmax", text));
    }

    [Fact]
    public async Task A_job_asks_about_a_series()
    {
        Site[] series = [.. Patient.Hospitals.Select((name, seed) => Site.From(name, Patient.Draw(seed)
            .Select((row, day) => row with { Admitted = new DateOnly(2024, 1, 1).AddDays(day) }).ToList()))];

        var asked = await Assert.ThrowsAnyAsync<FedActorsException>(() => RunAsync(Mortality, series));

        Assert.Contains("are a series by \"Admitted\"", asked.Message);
        Assert.Equal(RunEnding.Finished, (await RunAsync(Mortality.With("data.time-column", "Admitted"), series)).Ending);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_and_its_run_file_give_the_same_model_in_every_place(bool isMasked)
    {
        Job job = Job.Classify("Outcome", ModelType.Dense) with { Rounds = 5, Seed = 7, Deadline = TimeSpan.FromHours(1) };
        job = job.With("training.batch-size", 16) with { Masked = isMasked };
        File.WriteAllText(PathOf("job.conf"), job.ToRunFile(sites: 3));
        string[] tables = [.. Patient.Hospitals.Select(
            (name, seed) => $"{name}={Patient.WriteCsv(PathOf($"{name}.csv"), Patient.Draw(seed))}")];
        RunCommand(["init", .. tables, "--run", "job.conf", "--to", "federation"]);

        JsonElement summary = JsonElement.Parse(RunCommand("simulate", "federation", "--json"));

        string? ofCommand =
            (summary.TryGetProperty("best", out JsonElement best) ? best : summary).GetProperty("modelDigest").GetString();

        Assert.Equal(ofCommand, (await SimulateAsync(job)).Model.Digest);
        Assert.Equal(ofCommand, (await RunAsync(job)).Model.Digest);
        Assert.Equal(ofCommand, (await RunAsync(Job.Load(PathOf("job.conf")))).Model.Digest);
        Assert.NotEqual(ofCommand, (await RunAsync(job with { Seed = 8 })).Model.Digest);
    }

    [Fact]
    public async Task A_run_file_with_its_own_data_needs_no_sites()
    {
        File.WriteAllText(PathOf("blobs.conf"), "name = blobs, data { source = blobs, centres = 2 }, run.rounds = 9");

        RunResult result = await new LocalFederation().RunAsync(Job.Load(PathOf("blobs.conf")) with { Rounds = 2 }, Cancellation);

        Assert.Equal(("blobs", 2), (result.Name, result.Rounds.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_regression_analysis_has_the_estimates_of_least_squares(bool isSimulated)
    {
        Patient[] pooled = [.. Enumerable.Range(0, 3).SelectMany(seed => Patient.Draw(seed))];
        (double age, double cost) = (pooled.Average(row => row.Age), pooled.Average(row => row.Cost));
        double slope =
            pooled.Sum(row => (row.Age - age) * (row.Cost - cost)) / pooled.Sum(row => (row.Age - age) * (row.Age - age));

        RunResult result =
            await Create(isSimulated, Patient.DrawSites()).RunAsync(Job.Glm("Cost ~ Age", GlmFamily.Gaussian), Cancellation);

        Assert.Equal(slope, result.Analyses[0].Terms![1].Estimate!.Value, tolerance: 1e-8);
        Assert.Equal(cost + (slope * (50 - age)), result.Model.Predict(new { Age = 50 }).Value!.Value, tolerance: 1e-6);
    }

    [Fact]
    public async Task A_description_has_tables_and_says_why_it_has_no_model()
    {
        RunResult result = await RunAsync(Job.Describe());

        Assert.NotEmpty(result.Analyses[0].Tables!);
        Assert.False(result.HasModel);
        Assert.Contains("did not fit a model", Assert.Throws<InvalidOperationException>(() => result.Model).Message);
    }

    [Fact]
    public async Task Survival_analyses_have_their_estimates()
    {
        Site[] sites =
        [
            .. Patient.Hospitals.Select((name, seed) => Site.From(
                name, Patient.Draw(seed).Select(row => new { Days = 120 - row.Age, Died = row.Outcome != "lived", row.Smoker }))),
        ];

        RunResult cox = await RunAsync(Job.Cox("Surv(Days, Died) ~ Smoker"), sites);
        RunResult curves = await RunAsync(Job.KaplanMeier("Surv(Days, Died) ~ Smoker"), sites);

        Assert.InRange(cox.Analyses[0].Terms![0].Ratio!.Estimate, 1.1, 5);
        Assert.Equal(2, cox.Model.Predict(new { Smoker = true }).Scores.Count);
        Assert.Equal("kaplan-meier", curves.Analyses[0].Kind);
    }

    [Fact]
    public async Task Every_cause_is_reported_before_training()
    {
        Job job = Mortality.With("aggregation.rule", "median").With("run.late", "carry") with { Masked = true };
        Site[] sites =
            [.. Patient.DrawSites(), Site.From("north", Patient.Draw(4)).DropsOut(round: 2).With("data.csv.grup", "Ward")];

        var error = await Assert.ThrowsAsync<InvalidJobException>(() => new LocalFederation(sites).StartAsync(job, Cancellation));

        string[] expected =
            ["2 sites are named north", "SimulatedFederation", "did you mean 'group'", "aggregation.rule: ", "run.late: "];
        Assert.All(expected, text => Assert.Contains(error.Causes, cause => cause.Contains(text, StringComparison.Ordinal)));
        Assert.DoesNotContain("--set", error.Message);
    }

    [Theory]
    [InlineData("training.batchsize", 8, "did you mean 'batch-size'")]
    [InlineData("run.rounds", 9, "set by a property")]
    [InlineData("run.members-min", 4, "there are 3 sites")]
    public async Task A_bad_setting_is_named(string name, int value, string expected) =>
        Assert.Contains(
            expected, (await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(Mortality.With(name, value)))).Message);

    [Fact]
    public async Task A_value_stays_text()
    {
        const string Hostile = "a\"\nrun.rounds = ${HOME} # b";
        File.WriteAllText(PathOf("job.conf"), Mortality.With("description", Hostile).ToRunFile(sites: 3));

        Assert.Equal(6, (await RunAsync(Job.Load(PathOf("job.conf")))).Rounds.Count);
        Assert.Throws<ArgumentException>(() => Mortality.With("a = 1\nb", 2));
    }

    [Fact]
    public async Task A_missing_column_fails_the_run_with_a_suggestion() => Assert.Contains(
        "Did you mean \"Outcome\"",
        (await Assert.ThrowsAsync<RunFailedException>(() => RunAsync(Job.Classify("Outcom")))).Message);

    [Fact]
    public async Task A_stopped_run_keeps_its_rounds_and_its_model()
    {
        await using Run run =
            await new LocalFederation(Patient.DrawSites()).StartAsync(Mortality with { Rounds = 1_000_000 }, Cancellation);
        await run.RoundsAsync(Cancellation).FirstAsync(round => round.Number == 3, Cancellation);

        await run.StopAsync(Cancellation);

        RunResult result = await run.GetResultAsync(Cancellation);
        Assert.Equal((RunEnding.Stopped, true), (result.Ending, result.HasModel));
        Assert.Equal(Enumerable.Range(1, result.Rounds.Count),
            await run.RoundsAsync(Cancellation).Select(round => round.Number).ToListAsync(Cancellation));
    }

    [Fact]
    public async Task Federations_in_one_process_do_not_disturb_each_other()
    {
        Job[] jobs = [.. Enumerable.Range(1, 3)
            .Select(seed => Job.Classify("Outcome", ModelType.Dense) with { Rounds = 20, Seed = seed })];
        List<string> alone = [];
        foreach (Job job in jobs)
        {
            alone.Add((await RunAsync(job)).Model.Digest);
        }

        RunResult[] together = await Task.WhenAll(jobs.Select(job => RunAsync(job)));

        Assert.Equal(alone, together.Select(result => result.Model.Digest));
    }
}
