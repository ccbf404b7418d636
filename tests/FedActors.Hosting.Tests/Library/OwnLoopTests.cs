using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Federation.Programs;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class OwnLoopTests : LibraryTest
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    public OwnLoopTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    [Fact]
    public async Task A_loop_trains_an_autoencoder_and_its_buffers_in_this_process()
    {
        RunResult result = await RunAsync(Job.Train<Reconstruct>() with { Rounds = 15, LearningRate = 0.02 });

        using AutoEncoder trained = result.Model.ToModule<AutoEncoder>();
        FederatedModel errors = result.Model.WithModule<AutoEncoder>((net, rows) => (net.call(rows) - rows).square().mean([1]));
        double fresh = errors.PredictAll(Patient.Draw(seed: 9)).Average(row => row.Value!.Value);
        Assert.Equal(Environment.ProcessId, result.Round(1).Metrics["train_process"], tolerance: 1e-6);
        Assert.InRange(result.Scores["loss"].Value, 0.0001, 0.1);
        Assert.InRange(fresh / result.Scores["loss"].Value, 0.6, 1.6);
        Assert.NotEqual(0, trained.named_buffers().First(each => each.name.EndsWith("running_mean", StringComparison.Ordinal))
            .buffer.abs().sum().item<float>());
        Assert.Equal((null, 11), (result.Model.Label, result.Model.Encode(Patient.Draw(9)[0]).Length));
        Assert.Empty(Log.Warnings);
        Assert.InRange(result.ModelRound!.Value, 1, 15);
        Assert.Throws<InvalidModelException>(() => result.Model.WithModule<AutoEncoder>());
        Assert.DoesNotContain(result.Findings, finding => finding.Kind != "training-problem");
    }

    [Fact]
    public async Task A_network_that_was_trained_on_vectors_scores_a_JSON_request()
    {
        var rows = Patient.Draw(0).ConvertAll(row => new { Scan = new[] { row.Age, row.Cost }, row.Ward, row.Outcome });

        RunResult result = await RunAsync(Mortality.WithNetwork<SmallNetwork>() with { Rounds = 1 }, Site.From("north", rows));

        FederatedModel model = result.Model.WithModule<SmallNetwork>();
        IReadOnlyList<Prediction> answers = model.PredictAll(["{}", """{"scan": [70, 900.5], "ward": "surgery"}"""]);
        Assert.Contains("no key", answers[0].Problem);
        Assert.Equal(
            model.Predict(rows[0] with { Scan = [70, 900.5], Ward = Ward.Surgery }).Scores[0], answers[1].Scores[0], 1e-6);
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedprox")]
    [InlineData("scaffold")]
    public async Task A_plain_loop_gives_the_model_of_the_built_in_one(string strategy)
    {
        Job job = Mortality.With("strategy.name", strategy) with { LearningRate = 0.05, Deadline = Long };
        List<Patient> fresh = Patient.Draw(seed: 9);
        async Task<IEnumerable<double>> PredictAsync(Job own) =>
            (await RunAsync(own)).Model.WithModule<SmallNetwork>().PredictAll(fresh).Select(row => row.Scores[0]);

        Assert.Equal(
            await PredictAsync(job.WithNetwork<SmallNetwork>()), await PredictAsync(job.WithNetwork<PlainSgd>()),
            (builtIn, own) => Math.Abs(builtIn - own) < 1e-5);
    }

    [Fact]
    public async Task A_site_that_takes_its_batches_in_parts_gives_the_same_model()
    {
        Job job = Mortality.WithNetwork<SmallNetwork>() with { Rounds = 3, BatchSize = 32, LearningRate = 0.05, Deadline = Long };
        async Task<double[]> PredictAsync(Site[] sites) => [.. (await RunAsync(job, sites)).Model.WithModule<SmallNetwork>()
            .PredictAll(Patient.Draw(seed: 9)).Select(row => row.Scores[0])];
        Site[] sites = [.. Patient.DrawSites()];

        double[] whole = await PredictAsync(sites);
        double[] inParts = await PredictAsync([sites[0].With("trainer.batch-max", 5), .. sites[1..]]);

        Assert.Equal(whole, inParts, (one, other) => Math.Abs(one - other) < 1e-4);
        Assert.NotEqual(whole, inParts);
    }

    [Fact]
    public async Task A_loop_that_runs_out_of_memory_gets_smaller_batches_and_takes_the_same_steps()
    {
        Job job = Job.Train<NeedsSmallBatches>().With("training.automatic", false) with { Rounds = 2, BatchSize = 32 };

        RunResult result = await RunAsync(job, Site.From("north", Patient.Draw(0)));
        RunResult ample = await RunAsync(job with { BatchSize = 8 }, Site.From("north", Patient.Draw(0)));

        Assert.Equal(8, result.Round(2).Metrics["train_rows"], tolerance: 1e-6);
        Assert.InRange(result.Round(2).Metrics["train_steps"] / ample.Round(2).Metrics["train_steps"], 8 / 32.0, 0.3);
        Assert.Contains("trainer.batch-max = 8", Assert.Single(Log.Warnings, line => line.Contains("memory")));
    }

    [Fact]
    public async Task A_network_with_batch_normalisation_trains_and_scores_in_the_parts_that_fit()
    {
        Job job = Mortality.WithNetwork<NormalisedNetwork>() with { Rounds = 2, BatchSize = 10, Deadline = Long };

        RunResult result = await RunAsync(job);

        Assert.All(result.Sites, site => Assert.Equal(2, site.RoundsCounted));
        Assert.InRange(result.Scores["accuracy"].Value, 0.5, 1);
    }

    [Fact]
    public void A_trainer_process_that_runs_out_of_memory_is_asked_again_with_smaller_batches()
    {
        File.WriteAllText(PathOf("small.conf"), $$"""
            model { kind = module, assembly = "{{typeof(NormalisedNetwork).Assembly.Location}}", class = NormalisedNetwork }
            data { source = blobs, centres = 2 }, run { rounds = 2, cohort = 2 }, training.batch-size = 10
            """);

        RunCommand("run", "small.conf", "--out", "small");

        Assert.True(File.Exists(PathOf("small/model.safetensors")));
    }

    [Fact]
    public async Task A_loop_gets_another_part_of_a_full_batch_in_each_round()
    {
        Job job = Job.Train<ReportsInputs>().With("training.batch-size", "full") with { Rounds = 3 };

        RunResult result = await RunAsync(job, Site.From("north", Patient.Draw(0)).With("trainer.batch-max", 8));

        Assert.Distinct(result.Rounds.Select(round => round.Metrics["train_inputs"]));
    }

    [Fact]
    public async Task The_model_depends_neither_on_the_place_nor_on_other_runs_and_the_program_keeps_its_random_numbers()
    {
        Job job = Job.Train<Reconstruct>() with { Rounds = 3, Deadline = Long };
        float expected = DrawAfterSeeding();
        manual_seed(5);

        RunResult[] results = await Task.WhenAll(RunAsync(job), RunAsync(job with { Seed = 2 }), SimulateAsync(job));

        Assert.Equal(expected, rand(1).item<float>());
        Assert.Equal(results[0].Model.Digest, results[2].Model.Digest);
        Assert.NotEqual(results[0].Model.Digest, results[1].Model.Digest);

        static float DrawAfterSeeding()
        {
            manual_seed(5);
            return rand(1).item<float>();
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_node_hides_the_random_numbers_of_a_loop(bool isAtNode)
    {
        string assembly = typeof(Reconstruct).Assembly.Location.Replace('\\', '/');
        FederationOptions options = TabularSettings.Reader.ReadText($$"""
            name = secret, threads = 1, data { source = blobs, centres = 1 }, run.cohort = 1
            model { kind = module, assembly = "{{assembly}}", class = Reconstruct }
            """, "run.conf");
        FederatedTask task = FederatedTask.Create(options with { Site = isAtNode ? new(0, "north", IsTrial: false) : null });
        using TrainerProcesses? processes = task.Processes;
        float[] model = [.. Enumerable.Range(0, task.Shape.Dimension).Select(at => 0.1f * (1 + (at % 7)))];
        float[] Train()
        {
            var update = new float[model.Length];
            task.TrainerOf(new(0)).Train(new(1, new(1), new(0), new()), model, update, TestContext.Current.CancellationToken);
            Assert.Contains(update, value => value != 0);
            return update;
        }

        Assert.Equal(isAtNode, !Train().SequenceEqual(Train()));
    }

    [Fact]
    public async Task Sites_can_bring_their_own_datasets()
    {
        Site[] sites = [.. Patient.Hospitals.Select(
            (name, seed) => Site.FromDataset(name, new Points(seed, 100), new Points(seed + 9, 50)))];

        RunResult result = await RunAsync(Job.Train<Line>() with { Rounds = 10, LearningRate = 1 }, sites);

        using Line trained = result.Model.ToModule<Line>();
        Assert.InRange(result.Scores["accuracy"].Value, 0.9, 1);
        Assert.Equal(1, trained.call(tensor([0.3f, 0.3f], [1, 2])).argmax().item<long>());
    }

    [Fact]
    public async Task A_straggler_s_loop_is_shortened()
    {
        Site[] sites = [.. Patient.DrawSites(1000).Select(site => site.Name == "north" ? site.SlowerBy(20) : site)];

        RunResult result = await SimulateAsync(Job.Train<Reconstruct>().With("training.epochs", 3) with { Rounds = 4 }, sites);

        Assert.InRange(result.Sites[0].TaskShare!.Value, 0.01, 0.7);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_exception_of_the_loop_reaches_the_caller_with_its_stack(bool isSimulated)
    {
        // A simulated run would go on without the site, if it could.
        Job job = isSimulated ? Job.Train<FailsAtSouth>().With("run.uploads-min", 3) : Job.Train<FailsAtSouth>();

        var error = await Assert.ThrowsAsync<TimeZoneNotFoundException>(
            () => Create(isSimulated, Patient.DrawSites()).RunAsync(job, Cancellation));

        Assert.Contains("FailsAtSouth.Train", error.StackTrace);
    }

    [Fact]
    public async Task A_loop_without_a_label_gets_none_and_is_warned_if_it_takes_no_step()
    {
        RunResult result = await RunAsync(Job.Train<ForgetsStep>() with { Rounds = 1 });

        Assert.Equal(1, result.Round(1).Metrics["train_tensors"], tolerance: 1e-6);
        Assert.Contains(Log.Warnings, line => line.Contains("has changed no weight", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Misuse_is_explained()
    {
        FederatedModel model = (await RunAsync(Mortality.WithNetwork<SmallNetwork>() with { Rounds = 1 })).Model;

        Assert.Contains(
            "task.Batches", (await Assert.ThrowsAsync<RunFailedException>(() => RunAsync(Job.Train<IgnoresBatches>()))).Message);
        Assert.Contains(
            "override Evaluate", (await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(Job.Train<PlainSgd>()))).Message);
        Assert.Contains("WithModule", Assert.Throws<InvalidModelException>(() => model.Predict(Patient.Draw(0)[0])).Message);
        Assert.Throws<InvalidModelException>(model.ToModule<AutoEncoder>);
        Assert.Throws<InvalidJobException>(() => Job.Train<string>());
    }
}
