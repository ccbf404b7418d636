using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using Shared;
using Shared.Deep;
using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class SiteStatisticsTests : LibraryTest
{
    private const string Misfit = "normalisation-misfit";

    private static readonly DeepTask UNet = DeepTask.UNet;
    private static readonly Job Segment = UNet.Job with { Rounds = 8, LearningRate = 0.02 };

    public SiteStatisticsTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    [Theory]
    [InlineData("none")]
    [InlineData("secagg-plus")]
    public async Task Unlike_scanners_get_their_own_statistics_and_the_scores_are_of_those_models(string encryption)
    {
        DeepExample[][] tests = Draw(Situation.Instruments, seed: 2);

        RunResult result = await SimulateAsync(Segment.With("aggregation.encryption", encryption), Scan(Situation.Instruments));

        SiteModelResult[] own = [.. result.Sites.Select(site => result.GetSiteModel(site.Name, Cancellation))];
        double[] losses = [.. own.Select((site, at) => MeasureLoss(site.Model, tests[at]))];
        Assert.Contains("GetSiteModel", Assert.Single(result.Findings, finding => finding.Kind == Misfit).Message);
        Assert.InRange(ScoreFresh(site => own[site].Model), Math.Max(75, ScoreFresh(_ => result.Model) + 10), 100);
        Assert.Equal(losses.Average(), result.Scores["loss"].Value, 1e-4);
        Assert.Equal(losses, own.Select(site => site.Scores["loss"].Value), (one, other) => Math.Abs(one - other) < 1e-4);
        Assert.All(own, site => Assert.Equal(ReadWeights(result.Model), ReadWeights(site.Model)));
    }

    [Fact]
    public async Task Alike_scanners_keep_the_global_model_without_a_finding()
    {
        RunResult result = await RunAsync(Segment, Scan(Situation.Alike));

        SiteModelResult first = result.GetSiteModel(DeepTask.NameSite(0), Cancellation);
        Assert.DoesNotContain(result.Findings, finding => finding.Message.Contains("normalis", StringComparison.Ordinal));
        Assert.Equal((result.Model.Digest, null), (first.Recommended.Digest, first.Personalised));

        // The weights move so fast that only refreshed statistics give a good model.
        DeepExample[][] fresh = Draw(Situation.Alike, seed: 9);
        Assert.InRange(UNet.Score(fresh, site => UNet.Predict(result.Model, fresh[site])), 80, 100);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Freezing_mends_the_global_model_if_one_model_can_fit_all_sites(bool isBuiltIn)
    {
        // Without freezing, the global model is right for two thirds of the rows.
        const double RightMin = 0.9;
        Job job = Job.Classify(nameof(Probe.Fault)) with { Rounds = 40 };
        job = isBuiltIn
            ? job.With("model.kind", "mlp").With("model.normalisation", "batch")
            : job.WithNetwork<NormalisedLayers>() with { LearningRate = 0.1 };

        RunResult result = await RunAsync(job, [.. Enumerable.Range(0, 3).Select(at => Site.From($"s{at}", Probe.Draw(at, at)))]);

        Probe[] fresh = [.. Enumerable.Range(0, 3).SelectMany(site => Probe.Draw(site, seed: 10 + site))];
        FederatedModel global = isBuiltIn ? result.Model : result.Model.WithModule<NormalisedLayers>();
        double right = global.PredictAll(fresh).Zip(fresh).Average(each => each.First.Class == each.Second.Fault ? 1 : 0);

        Assert.Matches("freezing them|froze them", string.Join(' ', result.Findings.Select(finding => finding.Message)));
        if (!isBuiltIn && KnownGaps.All.SingleOrDefault(gap => gap is { Check: "freezing", Subject: "loop" }) is { } known)
        {
            Assert.Contains(result.Findings, finding => finding.Kind == Misfit);
            known.Confirm(right < RightMin ? "PartlyMended" : null, $"The global model is right for {right:P0} of the rows.");
        }

        Assert.InRange(right, RightMin, 1);
    }

    [Fact]
    public async Task Under_noise_each_site_decides_alone_and_the_run_learns_nothing()
    {
        // Four sites need a negligible noise to learn anything.
        Job job = Segment.With("privacy.mechanism", "central").With("privacy.noise-multiplier", 0.003)
            .With("privacy.clip-norm", 10).With("privacy.epsilon", 1e6);

        RunResult result = await SimulateAsync(job, Scan(Situation.Instruments));

        double own = ScoreFresh(site => result.GetSiteModel(DeepTask.NameSite(site), Cancellation).Model);
        Assert.InRange(own, ScoreFresh(_ => result.Model) + 10, 100);
        Assert.DoesNotContain(result.Findings, finding => finding.Kind == Misfit);
        Assert.All(result.Rounds, round => Assert.Null(round.ValidationLoss));
    }

    [Fact]
    public async Task A_site_that_never_trained_adapts_the_model_without_labels()
    {
        RunResult result = await RunAsync(Segment, Scan(Situation.Instruments)[..3]);
        DeepExample[] unlabelled = Draw(Situation.Instruments, seed: 3)[3], fresh = Draw(Situation.Instruments, seed: 4)[3];
        Tensor inputs = DeepExample.Stack(unlabelled).Inputs;

        FederatedModel adapted = result.Model.AdaptTo<SmallUNet>(inputs.split(20));

        // The first layer's statistics are simply the moments of its convolution's output.
        using SmallUNet network = adapted.ToModule<SmallUNet>();
        Dictionary<string, Tensor> state = network.state_dict();
        Tensor convolved = nn.functional.conv2d(
            inputs.view(-1, 1, SmallUNet.Side, SmallUNet.Side), state["_down.0.weight"], padding: [1, 1]);
        Assert.True(state["_down.1.running_mean"].allclose(convolved.mean([0, 2, 3]), rtol: 1e-4, atol: 1e-5));
        Assert.True(state["_down.1.running_var"].allclose(convolved.var([0L, 2, 3]), rtol: 0.01));
        Assert.InRange(UNet.Score([fresh], _ => UNet.Predict(adapted, fresh)), 75, 100);
        Assert.InRange(UNet.Score([fresh], _ => UNet.Predict(result.Model, fresh)), 0, 65);
        Assert.Throws<ArgumentException>(() => result.Model.AdaptTo<SmallUNet>([inputs[..1]]));
    }

    [Theory]
    [InlineData("fedbn", true)]
    [InlineData("ditto", false)]
    public async Task A_personalised_model_is_scored_saved_and_served(string strategy, bool lacksGlobal)
    {
        RunResult result = await RunAsync(Segment.With("strategy.name", strategy), Scan(Situation.Instruments));

        SiteModelResult[] own = [.. result.Sites.Select(site => result.GetSiteModel(site.Name, Cancellation))];
        own[1].Recommended.Save(PathOf("own.safetensors"));
        double loss = MeasureLoss(FederatedModel.Load(PathOf("own.safetensors")), Draw(Situation.Instruments, seed: 2)[1]);
        Assert.Equal(loss, own[1].Scores["loss"].Value, 1e-4);
        Assert.InRange(ScoreFresh(site => own[site].Model), 70, 100);
        Assert.Equal(lacksGlobal, result.Findings.Any(finding => finding.Kind == "no-global-model"));
        Assert.Equal(lacksGlobal, Math.Abs(own.Average(site => site.Scores["loss"].Value) - result.Scores["loss"].Value) < 1e-4);
    }

    private static DeepExample[][] Draw(Situation situation, int seed) => UNet.DrawSites(new Random(seed), situation, count: 100);

    private static Site[] Scan(Situation situation)
    {
        static utils.data.IterableDataset Collect(DeepExample[] examples)
        {
            (Tensor inputs, Tensor targets) = DeepExample.Stack(examples);
            return utils.data.TensorDataset(inputs, targets);
        }

        return [.. Draw(situation, seed: 1).Zip(Draw(situation, seed: 2))
            .Select((own, site) => Site.FromDataset(DeepTask.NameSite(site), Collect(own.First), Collect(own.Second)))];
    }

    private static double ScoreFresh(Func<int, FederatedModel> modelAt)
    {
        DeepExample[][] fresh = Draw(Situation.Instruments, seed: 9);
        return UNet.Score(fresh, site => UNet.Predict(modelAt(site), fresh[site]));
    }

    /// <summary>The Dice loss depends on the batches, which have the default size.</summary>
    private static double MeasureLoss(FederatedModel model, DeepExample[] examples)
    {
        using SmallUNet network = model.ToModule<SmallUNet>();
        return examples.Chunk(10).Select(DeepExample.Stack)
            .Average(batch => network.ComputeLoss(network.call(batch.Inputs), batch.Targets).ToDouble());
    }

    private static float[] ReadWeights(FederatedModel model)
    {
        using SmallUNet network = model.ToModule<SmallUNet>();
        return [.. network.parameters().SelectMany(parameter => parameter.data<float>())];
    }

    /// <summary>A fault is a high reading for the site's climate, which the room's temperature reveals.</summary>
    private sealed record Probe(double Reading, double Room, string Fault)
    {
        public static Probe[] Draw(int site, int seed)
        {
            var random = new Random(seed);
            return [.. Enumerable.Range(0, 400).Select(_ => (Excess: random.NextDouble() - 0.5, Room: random.NextDouble()))
                .Select(drawn => new Probe(drawn.Excess + site, drawn.Room + (2 * site), drawn.Excess > 0 ? "yes" : "no"))];
        }
    }

    private sealed class NormalisedLayers : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layers =
            nn.Sequential(nn.Linear(2, 32), nn.BatchNorm1d(32), nn.ReLU(), nn.Linear(32, 2));

        public NormalisedLayers()
            : base(nameof(NormalisedLayers)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input);
    }
}
