using System.Text.Json.Nodes;
using FedActors.Cli.Processes;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Federation.Programs;
using FedActors.Federation.Tests.Tasks;
using Sdcb.SimdCodecs.Png;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Tests <c>init</c> with image folders.</summary>
public sealed class InitImagesTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public InitImagesTests()
    {
        Draw("a", 8, 8, "red", "green");
        Draw("b/train", 12, 10, "red", "green", "blue");
        Draw("b/test", 8, 8, "red", "green", "blue");
        File.WriteAllText(_directory["a/red/damaged.png"], "not an image");
        File.WriteAllText(_directory["t.csv"], "x,y\n1,no\n2,yes\n");
        File.WriteAllText(_directory["net.pt"], "");
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("a=a b=t.csv", "site b has a table")]
    [InlineData("a=a b", "site b has no data")]
    [InlineData("a=a b=a/", "counted twice")]
    [InlineData("a=a/red", "one folder of PNG or JPEG files per class")]
    [InlineData("a=a --label y", "--label applies only with tables")]
    [InlineData("a=a --model trees", "for image folders, expected cnn")]
    [InlineData("a=t.csv --label y --model cnn", "for tables, expected auto, softmax")]
    [InlineData("a=a --model My.dll", "My.dll, which does not exist")]
    [InlineData("a=a --model net.pt --class Net", "--class applies only with --model FILE.dll")]
    [InlineData("a --label y --model net.pt", "Write a=FILE")]
    [InlineData("a=a --model resnet18 --epsilon 3", "cannot protect resnet18")]
    [InlineData("a=a b=b --epsilon 3", "class: blue, green, red")]
    [InlineData("a=a --set data.pictures.broken=refuse", "damaged.png")]
    [InlineData("a=a --set data.pictures.size=[2,2]", "2 x 2")]
    public void A_mistake_is_named_and_nothing_is_written(string arguments, string expected)
    {
        CliOutcome init = CliProcess.Run(_directory.Path, ["init", "--to", "study", .. arguments.Split(' ')]);

        Assert.NotEqual(0, init.Code);
        Assert.Contains(expected, init.Errors);
        Assert.False(Directory.Exists(_directory["study"]));
    }

    [Theory]
    [InlineData("a=a b=b", 8, 8)]
    [InlineData("a=a b=large", 48, 64)]
    [InlineData("a=a b=b --set data.pictures.size=[16,20]", 16, 20)]
    public void All_sites_get_one_image_size_and_a_cnn(string arguments, int height, int width)
    {
        Draw("large", 96, 128, "red", "green", "blue");

        CliOutcome init = Run($"init --to study {arguments}");

        Assert.Contains($"3 x {height} x {width}", init.Output);
        Assert.Contains("a, 20 images", init.Output);
        Assert.Contains("damaged.png cannot be read", init.Errors);
        Assert.Contains("model.kind = cnn", File.ReadAllText(_directory["study/run.conf"]));
        Assert.All(new LocalFederation(_directory["study"]).Validate().Nodes,
            node => Assert.Equal([height, width], node.Federation.Data.Pictures.Size));
    }

    [Theory]
    [InlineData("a=a c=c --model softmax", "c/blue/0.png")]
    [InlineData("a=a.csv c=c.csv --label y", "c.csv")]
    public void Sites_without_a_common_class_train_once_the_classes_are_confirmed(string sites, string blue)
    {
        Draw("c", 8, 8, "blue");
        File.WriteAllLines(_directory["a.csv"],
            ["x,y", .. Enumerable.Range(0, 40).Select(row => row < 20 ? "-9,red" : "0,green")]);
        File.WriteAllLines(_directory["c.csv"], ["x,y", .. Enumerable.Repeat("9,blue", 20)]);

        CliOutcome refused = CliProcess.Run(_directory.Path, ["init", "--to", "study", .. sites.Split(' ')]);
        Assert.NotEqual(0, refused.Code);
        Assert.Contains("--distinct-classes", refused.Errors);

        Run($"init --to study {sites} --distinct-classes --set run.rounds=20 --port {FreePorts.Take()}");
        Run("up study --exit-when-run-ends");
        Assert.Matches("[,\n]blue,", Run($"predict --model study/results/study/model.safetensors --data {blue}").Output);
    }

    [Fact]
    public void A_residual_network_gets_a_lower_learning_rate_unless_the_run_chooses_it()
    {
        Run("init --to study a=a --model resnet18 --set training.automatic=false");
        Run("init --to chosen a=a --model resnet18");

        Assert.True(TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(_directory["chosen/run.conf"], [])).IsAutomatic);
        Assert.DoesNotContain("learning-rate", File.ReadAllText(_directory["chosen/run.conf"]));
        Assert.Contains("training.learning-rate = 0.003", File.ReadAllText(_directory["study/run.conf"]));
    }

    [Fact]
    public async Task Own_network_is_trained_on_unequal_folders_by_up_and_by_start_and_classifies_a_new_image()
    {
        File.Copy(OwnAssembly.Path, _directory["My.Networks.dll"]);
        Draw("new", 30, 20, "blue");
        Run($"init --to study a=a b=b --model My.Networks.dll --class My.Networks.Small --port {FreePorts.Take()}");
        string summary = Run("up study --exit-when-run-ends").Output;
        Assert.Matches(@"time of an average site: training .+, transfer .+, waiting .+; all sites downloaded about \d", summary);
        string printed = summary.Split("Use it: ")[1].Split('\n')[0].Trim().Split(' ', 2)[1];
        Assert.Contains("0.png,blue,", Run(printed.Replace("IMAGE", "new/blue/0.png")).Output);

        using CliProcess up = CliProcess.Start(_directory.Path, "up", "study", "--no-browser");
        while (await up.Output.ReadLineAsync(TestContext.Current.CancellationToken) is { } line && !line.Contains("Dashboard:"))
        {
            // The dashboard is announced when the seed node answers.
        }

        CliOutcome start = Run("start study/run.conf --set name=second --wait --to second --kit study/kits/operator");
        up.InterruptToEnd(out _);
        Assert.DoesNotMatch("earlier runs|model export", start.Errors + start.Output);
        Assert.Contains("0.png,blue,", Run("predict --model second --config study/network.conf --data new/blue/0.png").Output);
    }

    [Fact]
    public void Own_network_gets_the_one_channel_of_grey_images_for_which_init_has_made_it()
    {
        File.Copy(OwnAssembly.Path, _directory["My.Networks.dll"]);
        var random = new Random(1);
        foreach (string folder in (string[])["north/dark", "north/light", "south/dark", "south/light"])
        {
            Directory.CreateDirectory(_directory[folder]);
            int least = folder.EndsWith("dark", StringComparison.Ordinal) ? 0 : 150;
            for (int i = 0; i < 10; i++)
            {
                byte[] pixels = [.. Enumerable.Range(0, 64).Select(_ => (byte)(least + random.Next(99)))];
                File.WriteAllBytes(_directory[$"{folder}/{i}.png"], PngWriter.EncodeGray8(pixels, 8, 8, new PngWriteOptions()));
            }
        }

        CliOutcome init = Run("init --to study north=north south=south --model My.Networks.dll --class My.Networks.Small "
            + $"--set run.rounds=2 --port {FreePorts.Take()}");
        Run("up study --exit-when-run-ends");

        Assert.Contains("1 x 8 x 8", init.Output);
        Assert.Contains("1 x 8 x 8", Run("model show study/results/study/model.safetensors").Output);
    }

    [Fact]
    public void A_simulation_of_the_folder_reads_each_sites_images()
    {
        // A masked score needs test images at both sites.
        Run("init --to study a=a b=b --model mlp --set model.hidden=[8] --set training.automatic=false --set data.test-share=0.4");

        Assert.Matches(@"(?s)damaged\.png.*accuracy +100\.0 %", Run("simulate study --rounds 40").Output);
    }

    [Fact]
    public void A_site_trains_its_network_alone_only_on_request_and_only_on_the_examples_of_the_run()
    {
        const string Init = "init p=p q=qq --model mlp --set model.hidden=[8] --set data.test-share=0.5 --set run.rounds=3";
        Draw("p", 8, 8, "red", "green", "blue");
        Draw("qq", 8, 8, "red", "green", "blue");
        Run($"{Init} --to asked --port {FreePorts.Take()}");
        Run($"{Init} --to set --port {FreePorts.Take()} --set trainer.compare-alone=true");
        JsonNode Read(CliOutcome results) => JsonNode.Parse(results.Output)!["results"]!.AsArray().Single()!["result"]!;

        string asked = Run("up asked --exit-when-run-ends").Output, set = Run("up set --exit-when-run-ends").Output;
        Assert.Matches("worth joining: .*site results --kit asked.kits.p", asked);
        Assert.DoesNotContain("Federated", asked);
        Assert.Contains("Federated", set);

        CliOutcome first = Run("site results --kit asked/kits/p --json"), second = Run("site results --kit asked/kits/p --json");
        Assert.NotNull(Read(first)["statistics"]!["brierOwn"]);
        Assert.Equal($"{Read(Run("site results --kit set/kits/p --json"))}", $"{Read(second)}");
        Assert.Contains("training this site's own network", first.Errors);
        Assert.Empty(second.Errors);

        Assert.Contains("Federated", Run("simulate asked --set trainer.compare-alone=true").Output);

        File.Delete(_directory["qq/red/0.png"]);
        CliOutcome changed = Run("site results --kit asked/kits/q --json");
        Assert.Matches(@"differ\s+from\s+those", changed.Errors);
        Assert.Equal("offered-comparison", $"{Read(changed)["kind"]}");
    }

    [Fact]
    public void A_private_cnn_is_trained_on_a_cluster_and_predicts_with_libtorch()
    {
        try
        {
            Assert.NotNull(TorchProgram.FindLibraries());
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip(error.Message);
        }

        Draw("new", 9, 9, "red", "blue");
        Run($"init --to study a=a b=b --epsilon 100 --confirm-public --set data.test-share=0 --port {FreePorts.Take()}");

        Assert.Contains("a person with one image", Run("up study --exit-when-run-ends --no-browser").Output);

        CliOutcome predicted = Run("predict --model study/results/study --data new --to new.csv");
        Assert.Contains("accuracy 100", predicted.Output + predicted.Errors);
    }

    private CliOutcome Run(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome;
    }

    private void Draw(string folder, int height, int width, params string[] colours)
    {
        var random = new Random(folder.Length);
        foreach (string colour in colours)
        {
            Directory.CreateDirectory(_directory[$"{folder}/{colour}"]);
            int bright = Array.IndexOf(["red", "green", "blue"], colour);
            for (int i = 0; i < 10; i++)
            {
                byte[] pixels = [.. Enumerable.Range(0, 3 * height * width)
                    .Select(at => (byte)(random.Next(99) + (at % 3 == bright ? 150 : 0)))];
                File.WriteAllBytes(
                    _directory[$"{folder}/{colour}/{i}.png"], PngWriter.EncodeRgb8(pixels, width, height, new PngWriteOptions()));
            }
        }
    }
}
