using System.Collections.Concurrent;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sources;
using FedActors.Data.Examples;
using FedActors.Data.Images;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;
using FedActors.Learning.Processes;
using Sdcb.SimdCodecs.Png;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Trains on images that stay in their files. A cache without room makes a small folder such a one.</summary>
public sealed class LargeFolderTests : IDisposable
{
    private const int Side = 8, Images = 80;

    // The network expects colour, although the images are grey.
    private const string Script = """
        import fedactors, torch
        model = torch.nn.Sequential(torch.nn.Conv2d(3, 2, 3), torch.nn.Flatten(), torch.nn.Linear(72, 2))
        for task in fedactors.tasks(model):
            optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
            for x, y in task.batches():
                optimizer.zero_grad()
                task.backward(torch.nn.functional.cross_entropy(model(x), y))
                optimizer.step()
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fedactors-test-");

    public LargeFolderTests()
    {
        var random = new Random(1);
        for (int image = 0; image < Images; image++)
        {
            byte[] pixels = [.. Enumerable.Range(0, Side * Side).Select(_ => (byte)(random.Next(100) + (image % 2 * 150)))];
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(image))!);
            File.WriteAllBytes(PathOf(image), PngWriter.EncodeGray8(pixels, Side, Side, new PngWriteOptions()));
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("mlp")]
    [InlineData("cnn")]
    [InlineData("python")]
    public void Images_in_files_give_the_model_and_the_scores_of_images_in_memory(string kind)
    {
        FederationOptions options = Configure(kind);
        ExampleSet stored = Read(cacheBytes: 1000), held = Read(cacheBytes: 1 << 20);

        Outcome ofFiles = Run(options, stored), ofMemory = Run(options, held);

        Assert.Equal((true, false), (stored.Stored is not null, held.Stored is not null));
        Assert.Equal((2, ofMemory.End.Model), (ofFiles.Log.Rows.Count, ofFiles.End.Model));
        Assert.Equal(ofMemory.Log.Rows[^1].EvaluatedLoss!.Value, ofFiles.Log.Rows[^1].EvaluatedLoss!.Value);
    }

    [Fact]
    public void Images_that_are_damaged_or_removed_during_a_run_are_named_once_and_the_run_goes_on()
    {
        ExampleSet stored = Read(cacheBytes: 0);
        var warnings = new ConcurrentQueue<string>();
        File.Delete(PathOf(7));
        File.WriteAllBytes(PathOf(8), File.ReadAllBytes(PathOf(8))[..40]);

        Outcome outcome = Run(Configure("cnn"), stored, warnings.Enqueue);

        Assert.Equal((2, 2), (outcome.Log.Rows.Count, warnings.Count));
        Assert.All(
            [7, 8], image => Assert.Contains("Restore the file", Assert.Single(warnings, line => line.Contains(PathOf(image)))));
    }

    [Fact]
    public void A_folder_that_has_vanished_is_an_error_without_names_until_it_returns()
    {
        ExampleSet stored = Read(cacheBytes: 0);
        stored.Stored![0].Store.Warned = _ => { };
        string images = Path.Combine(_folder.FullName, "images"), elsewhere = Path.Combine(_folder.FullName, "elsewhere");
        Directory.Move(images, elsewhere);

        IOException error = Assert.Throws<IOException>(() => stored.GetRows(0, Images));
        Directory.Move(elsewhere, images);

        Assert.DoesNotContain(".png", error.Message);
        Assert.Equal(Read(cacheBytes: 1 << 20).Features.ToArray(), stored.GetRows(0, Images).ToArray());
    }

    [Theory]
    [InlineData("training.automatic = true", 1)]
    [InlineData("training.automatic = true, data.pictures.grey = false", 3)]
    [InlineData("training.automatic = false", 3)]
    public void A_grey_folder_that_one_process_divides_has_one_channel_in_automatic_training(string settings, int channels)
    {
        FederatedTask task = FederatedTask.Create(Texts.Options($$"""
            data { source = pictures, centres = 2, pictures.directory = "{{Path.Combine(_folder.FullName, "images")}}" }
            run.cohort = 2, model.kind = mlp, {{settings}}
            """));

        Assert.Equal(new PictureShape(channels, Side, Side), task.Card.Schema!.Picture);
    }

    private static Outcome Run(FederationOptions options, ExampleSet all, Action<string>? warn = null)
    {
        SiteExamples sites = ExampleDivision.HoldOutAndDeal(options, all, testShare: 0.2);
        var sets = new SiteSets(sites.Train, [sites.Test]);
        FederatedTask task = TorchTaskTests.TaskOf(() => FederatedTask.FromExamples(options, sets));
        using TrainerProcesses? processes = task.Processes;
        processes?.Output.Heard = warn;
        return Outcome.Of(options, task: task);
    }

    private FederationOptions Configure(string kind)
    {
        string script = Path.Combine(_folder.FullName, "train.py");
        File.WriteAllText(script, Script);
        string code = kind == "python" ? $"model.script = \"{script}\", trainer.python = \"{Python.With("torch")}\"" : "";
        return Texts.Options($$"""
            data { source = pictures, centres = 1 }, run { cohort = 1, rounds = 2, deadline = 1 h }
            model.kind = {{kind}}, training { automatic = true, epochs = 1 }
            {{code}}
            """);
    }

    private ExampleSet Read(long cacheBytes) =>
        LabelledImages.Read(Path.Combine(_folder.FullName, "images"), new ImageOptions { Grey = true }, 2, cacheBytes).Train;

    private string PathOf(int image) =>
        Path.Combine(_folder.FullName, "images", image % 2 == 0 ? "dark" : "light", $"{image}.png");
}
