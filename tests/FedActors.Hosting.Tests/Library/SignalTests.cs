using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Custom;
using FedActors.Torch.Native;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Tests how a network gets signals with rare, high peaks.</summary>
[Collection(nameof(SharedGenerator))]
public sealed class SignalTests : LibraryTest
{
    private const int Length = 48;
    private const string Clipped = "clipped-values";

    public SignalTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    private static Job Dense => Job.Classify(nameof(Shock.Grade), ModelType.Dense) with { Rounds = 1 };

    private static Job Detect => Job.Classify(nameof(Shock.Grade)).WithNetwork<Detector>() with { Rounds = 1 };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_saved_detector_tells_peaks_of_3_g_from_peaks_of_6_g(bool isSimulated)
    {
        Job job = Detect.With("training.batch-size", 16).With("training.epochs", 4) with { Rounds = 8, LearningRate = 0.02 };

        RunResult result = await Create(isSimulated, DrawSites()).RunAsync(job, Cancellation);

        result.Model.Save(PathOf("detector.safetensors"));
        FederatedModel saved = FederatedModel.Load(PathOf("detector.safetensors")).WithModule<Detector>();
        Shock[] fresh = [.. Shock.Draw(seed: 9).Where(row => row.Grade != "none")];
        Assert.InRange(fresh.Zip(saved.PredictAll(fresh)).Average(row => row.First.Grade == row.Second.Class ? 1 : 0), 0.95, 1);
        Assert.DoesNotContain(result.Findings, finding => finding.Kind == Clipped);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task All_positions_of_a_vector_have_one_scale_and_no_limit(bool isMasked)
    {
        RunResult result = await RunAsync(Detect with { Masked = isMasked }, DrawSites());

        AssertKeepsRamp(result.Model);
    }

    [Fact]
    public async Task A_cluster_scales_a_vector_whole()
    {
        string assembly = typeof(SmallNetwork).Assembly.Location;
        string network = $"model {{ kind = module, assembly = \"{assembly}\", class = SmallNetwork }}\n";
        File.WriteAllText(
            PathOf("first.conf"), $"{network}data {{ source = blobs, blobs {{ features = {Length}, classes = 3 }} }}");
        RunCommand("model", "first", "first.conf", "--to", "first.safetensors");
        await using var federation = new Federation(
            $$"""
            name = shocks, data { source = declared, label = Grade }, run { rounds = 1, cohort = 3, members-min = 3 }
            model { kind = module, from = "{{PathOf("first.safetensors")}}" }

            """, network);
        await federation.SeedAsync(_ => { });
        await StartNodesAsync(federation);
        await federation.SaysAsync("round 1");
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);
        await using Run run = await cluster.AttachAsync("shocks", Cancellation);
        RunResult result = await run.GetResultAsync(Cancellation);

        AssertKeepsRamp(result.Model);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("node.policy { runs = [\"*\"], metrics = [columns, examples, steps] }\n", 0)]
    public async Task A_node_reports_its_peaks_only_if_its_policy_allows_column_sums(string policy, int findings)
    {
        await using var federation = new Federation(seedRun: "", nodeRun: policy);
        await federation.SeedAsync(_ => { });
        await StartNodesAsync(federation);
        await using ClusterFederation cluster =
            await ClusterFederation.ConnectAsync(federation.IssueOperator(), Log, Cancellation);

        RunResult result = await cluster.RunAsync(Dense, Cancellation);

        Assert.Equal(findings, result.Findings.Count(finding => finding.Kind == Clipped));
    }

    [Fact]
    public async Task A_built_in_network_still_clips_a_vector_and_a_finding_says_so()
    {
        RunResult result = await RunAsync(Dense, DrawSites());

        Assert.Equal(5, result.Model.Encode(new Shock([.. Enumerable.Repeat(100f, Length)], "none")).Max());
        Assert.Contains("at east, north, south", Assert.Single(result.Findings, finding => finding.Kind == Clipped).Message);
    }

    [Theory]
    [InlineData(ModelType.Dense)]
    [InlineData(ModelType.Trees)]
    [InlineData(ModelType.Auto)]
    public async Task A_built_in_model_predicts_a_signal_with_a_peak(ModelType type)
    {
        RunResult result = await RunAsync(Job.Classify(nameof(Shock.Grade), type), DrawSites());

        Assert.All(result.Model.PredictAll(Shock.Draw(seed: 9)), prediction => Assert.Null(prediction.Problem));
    }

    [Fact]
    public async Task A_site_says_nothing_of_its_peaks_under_stated_masks_or_if_they_are_fewer_than_its_threshold()
    {
        Site[] sites = DrawSites();
        sites[0] = sites[0].With("node.policy.cell-min", 70);

        RunResult masked = await RunAsync(Dense with { Masked = true }, DrawSites()), guarded = await RunAsync(Dense, sites);

        Assert.DoesNotContain(masked.Findings, finding => finding.Kind == Clipped && finding.Message.Contains("north"));
        Assert.Contains("at east, south", Assert.Single(guarded.Findings, finding => finding.Kind == Clipped).Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_pooled_sums_name_a_column_whose_peaks_are_clipped(bool isMasked)
    {
        static Site Draw(string name, int seed)
        {
            var random = new Random(seed);
            return Site.From(name, Enumerable.Range(0, 600).Select(row => new
            {
                Noise = random.NextDouble(), Jolt = random.NextDouble() + (row % 36 == 0 ? 100 : 0),
                Grade = row % 2 == 0 ? "none" : "hard",
            }).ToList());
        }

        Job job = Job.Classify("Grade").WithNetwork<SmallNetwork>() with { Rounds = 1, Masked = isMasked };
        RunResult result = await RunAsync(job, [.. Patient.Hospitals.Select(Draw)]);

        Assert.Contains("values of \"Jolt\" are", Assert.Single(result.Findings, finding => finding.Kind == Clipped).Message);
    }

    [Fact]
    public async Task A_sound_table_has_no_finding_on_clipping()
    {
        RunResult result = await RunAsync(Mortality.WithNetwork<SmallNetwork>() with { Rounds = 1 });

        Assert.DoesNotContain(result.Findings, finding => finding.Kind == Clipped);
    }

    private static async Task StartNodesAsync(Federation federation)
    {
        foreach ((int number, string name) in Patient.Hospitals.Index())
        {
            await federation.NodeWithAsync(name, number, _ => { }, node => node.AddRows(Rows.From(Shock.Draw(number))));
        }
    }

    private static void AssertKeepsRamp(FederatedModel model)
    {
        float[] ramp = [.. Enumerable.Range(0, Length).Select(at => (float)at)];
        float[] encoded = model.Encode(new Shock(ramp, "none"));
        float step = encoded[1] - encoded[0];
        Assert.InRange(step, 2, 20);
        Assert.All(ramp.Zip(encoded), each => Assert.Equal(encoded[0] + (step * each.First), each.Second, tolerance: 0.01));
    }

    private static Site[] DrawSites() => [.. Patient.Hospitals.Select((name, seed) => Site.From(name, Shock.Draw(seed)))];

    public sealed record Shock(float[] Acceleration, string Grade)
    {
        public static Shock[] Draw(int seed)
        {
            var random = new Random(seed);
            (string Grade, float Peak)[] grades = [("none", 0), ("none", 0), ("none", 0), ("soft", 3), ("hard", 6)];
            return [.. Enumerable.Range(0, 150).Select(row =>
            {
                float[] signal = [.. Enumerable.Range(0, Length).Select(_ => 0.3f * random.NextSingle())];
                signal[random.Next(Length)] += grades[row % grades.Length].Peak;
                return new Shock(signal, grades[row % grades.Length].Grade);
            })];
        }
    }

    public sealed class Detector : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layers;

        public Detector(NetworkContext context)
            : base(nameof(Detector))
        {
            _layers = nn.Sequential(
                nn.Conv1d(1, 8, 3), nn.ReLU(), nn.AdaptiveMaxPool1d(1), nn.Flatten(), nn.Linear(8, context.Outputs));
            RegisterComponents();
        }

        public override Tensor forward(Tensor input) => _layers.call(input.unsqueeze(1));
    }
}
