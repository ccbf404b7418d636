using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Custom;
using FedActors.Torch.Native;
using Sdcb.SimdCodecs.Png;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class GreyImageTests : LibraryTest
{
    private const int Side = 8;

    public GreyImageTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    private static Job Classify => Job.ClassifyImages() with { Rounds = 1 };

    [Theory]
    [InlineData("grey", 1)]
    [InlineData("one site in colour", 3)]
    [InlineData("one site states colour", 3)]
    [InlineData("one site states grey", 1)]
    [InlineData("manual", 3)]
    public async Task Images_have_one_channel_if_all_are_grey_and_nothing_asks_for_three(string situation, int channels)
    {
        Site other = DrawSite("south", hasColour: situation == "one site in colour");
        other = situation.StartsWith("one site states", StringComparison.Ordinal)
            ? other.With("data.pictures.grey", channels == 1) : other;
        Job job = situation == "manual" ? Classify.With("training.automatic", false) : Classify;

        RunResult result = await RunAsync(job.WithNetwork<AnyChannels>(), DrawSite("north"), other);

        using AnyChannels trained = result.Model.ToModule<AnyChannels>();
        Assert.Equal(channels, trained.parameters().First().shape[1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_network_that_was_written_for_colour_gets_three_channels_of_grey_images(bool hasLoop)
    {
        Job job = hasLoop ? Classify.WithNetwork<ColourLoop>() : Classify.WithNetwork<ThreeChannels>();

        RunResult result = await RunAsync(job with { Rounds = 10, LearningRate = 0.1 }, DrawSite("north"), DrawSite("south"));

        FederatedModel model = result.Model.WithModule<ThreeChannels>();
        string PredictClass(string name) => model.PredictImage(File.ReadAllBytes(PathOf($"north/{name}/0.png"))).Class!;
        Assert.Equal(("dark", "light"), (PredictClass("dark"), PredictClass("light")));
    }

    [Fact]
    public async Task A_loop_learns_from_a_folder_that_is_too_large_to_be_held_and_a_damaged_image_is_named()
    {
        // At this size, 60 images take more than the 128 MB that a site holds as one array.
        Site site = DrawSite("north").With("data.pictures.size", (int[])[768, 768]);
        File.WriteAllBytes(PathOf("north/dark/broken.png"), [1, 2, 3]);
        Job job = Classify.WithNetwork<ShrinkingLoop>() with { Rounds = 3, LearningRate = 0.5 };

        RunResult result = await RunAsync(job, site);

        FederatedModel model = result.Model.WithModule<Shrinking>();
        string PredictClass(string name) => model.PredictImage(File.ReadAllBytes(PathOf($"north/{name}/0.png"))).Class!;
        Assert.Equal(("dark", "light"), (PredictClass("dark"), PredictClass("light")));
        Assert.Contains(Log.Warnings, line => line.Contains("broken.png cannot be read") && line.Contains("Replace or remove"));
    }

    private static void TakeSteps(nn.Module<Tensor, Tensor> module, SiteTask task)
    {
        using var sgd = optim.SGD(module.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            sgd.zero_grad();
            task.Backward(nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            sgd.step();
        }
    }

    private static nn.Module<Tensor, Tensor> CreateLayers(int channels) =>
        nn.Sequential(nn.Conv2d(channels, 4, 3), nn.Flatten(), nn.Linear(4 * (Side - 2) * (Side - 2), 2));

    private Site DrawSite(string name, bool hasColour = false)
    {
        var random = new Random(name[0]);
        foreach ((string shade, int least) in ((string, int)[])[("dark", 0), ("light", 150)])
        {
            string folder = Directory.CreateDirectory(PathOf($"{name}/{shade}")).FullName;
            for (int image = 0; image < 30; image++)
            {
                byte[] pixels = [.. Enumerable.Range(0, 3 * Side * Side).Select(_ => (byte)(least + random.Next(100)))];
                File.WriteAllBytes(Path.Combine(folder, $"{image}.png"), hasColour
                    ? PngWriter.EncodeRgb8(pixels, Side, Side, new PngWriteOptions())
                    : PngWriter.EncodeGray8(pixels[..(Side * Side)], Side, Side, new PngWriteOptions()));
            }
        }

        return Site.FromFile(name, PathOf(name));
    }

    public sealed class AnyChannels : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layers;

        public AnyChannels(NetworkContext context)
            : base(nameof(AnyChannels))
        {
            _layers = CreateLayers(context.InputShape[0]);
            RegisterComponents();
        }

        public override Tensor forward(Tensor input) => _layers.call(input);
    }

    public sealed class ThreeChannels : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layers = CreateLayers(3);

        public ThreeChannels()
            : base(nameof(ThreeChannels)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input);
    }

    public sealed class ColourLoop : TorchTrainer<ThreeChannels>
    {
        public override void Train(ThreeChannels module, SiteTask task) => TakeSteps(module, task);
    }

    public sealed class Shrinking : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layer = nn.Linear(1, 2);

        public Shrinking()
            : base(nameof(Shrinking)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layer.call((4 * input.mean([2, 3])) - 2);
    }

    public sealed class ShrinkingLoop : TorchTrainer<Shrinking>
    {
        public override void Train(Shrinking module, SiteTask task) => TakeSteps(module, task);
    }
}
