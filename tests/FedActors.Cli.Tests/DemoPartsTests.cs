using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using FedActors.Cli.Demo;
using FedActors.Cli.Processes;
using FedActors.Core;
using FedActors.Learning.Datasets;

namespace FedActors.Cli.Tests;

/// <summary>Tests the parts of the demo that need no cluster.</summary>
public sealed class DemoPartsTests : IDisposable
{
    private static readonly ExampleSet Digits = ExampleSet.Classification(new float[10], 1, [.. Enumerable.Range(0, 10)], 10);

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(8, 9, 3, "reads 90.0 % of the test images; expected more than 95.0 %")]
    [InlineData(8, 5, 3, "has forgotten the digit 5, which only west has")]
    [InlineData(8, 10, 9, "north alone already reads 90.0 %")]
    [InlineData(10, 10, 3, "has not learnt its digits from island")]
    public void The_demo_fails_if_its_figures_do_not_support_the_story(int beforeJoin, int federation, int alone, string expected)
    {
        Assert.Null(Result(8, 10, 3).Validate());
        Assert.Contains(expected, Result(beforeJoin, federation, alone).Validate(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_site_that_drops_out_alone_has_its_digit() =>
        Assert.Equal([DemoSite.Dropout], DemoSite.All.Where(site => site.Digits.Contains(DemoSite.DropoutDigit)));

    [Fact]
    public void The_demo_fails_if_its_closing_prediction_is_wrong()
    {
        int[] labels = [.. Enumerable.Range(0, 100).Select(image => image % 10)];
        var scores = new DemoScores(ExampleSet.Classification(new float[100], 1, labels, 10),
            [.. labels.Select((digit, image) => Knowing(10).Probabilities[image == 8 ? 3 : digit])]);
        Assert.EndsWith("image of 8 for 3", (Result(8, 10, 3) with { Federation = scores }).Validate(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("model.safetensors", false)]
    [InlineData("north.log", false)]
    [InlineData(".demo training.log", false)]
    [InlineData("model.safetensors seed-1.log node-a.log", false)]
    [InlineData("model.safetensors seed-1.log node-a.log node-b.log node-c.log node-d.log node-e.log", true)]
    public void A_model_or_log_is_deleted_only_if_a_demo_wrote_it(string names, bool isOfDemo)
    {
        Directory.CreateDirectory(_directory["out"]);
        string[] files = [.. names.Split(' ').Select(name => _directory[$"out/{name}"])];
        Array.ForEach(files, file => File.WriteAllText(file, ""));

        Assert.Equal(!isOfDemo, Record.Exception(() => new DemoFolder(_directory["out"]).Dispose()) is UsageException);
        Assert.All(files, file => Assert.Equal(!isOfDemo, File.Exists(file)));
    }

    [Fact]
    public void The_json_has_the_released_keys_and_the_measured_figures()
    {
        using var folder = new DemoFolder(_directory["out"]);
        JsonObject json = new DemoSummary(Result(8, 7, 2), folder, seconds: 1).Json();

        Assert.All("committedRounds accuracy loss modelDigest modelFile nodes endDetail wallSeconds".Split(' '),
            key => Assert.NotNull(json[key]));
        Assert.All("runId committedRounds roundsAfterRestart accuracy loss modelDigest".Split(' '),
            key => Assert.NotNull(json["runs"]![0]![key]));
        Assert.Equal((0.7, 0.2, 0),
            ((double)json["accuracy"]!, (double)json["alone"]![0]!["accuracy"]!, (int)json["prediction"]!["predicted"]!));
    }

    [Fact]
    public void Sites_have_only_their_digits_and_none_of_the_test_images()
    {
        using var folder = new DemoFolder(_directory["out"]);
        folder.DrawImages(TestContext.Current.CancellationToken);

        Assert.All(DemoSite.All, site => Assert.Equal(site.Digits, folder.Read(site.Name).Labels.ToArray().Distinct()));
        Assert.Distinct(Directory.GetFiles(folder.Root, "*.png", SearchOption.AllDirectories)
            .Select(file => Convert.ToHexString(File.ReadAllBytes(file))), StringComparer.Ordinal);
    }

    [Fact]
    public void A_demo_replaces_an_earlier_demo_but_neither_a_running_one_nor_a_users_images()
    {
        void Write(string file)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, "");
        }

        string root = _directory["out"], mine = _directory["out/images/test/3/mine.png"];
        using (var first = new DemoFolder(root))
        {
            Array.ForEach(
                [first.Model, first.ImageOf("north", 1, 1), first.ImageOf("north", 9, 1), _directory["out/node-a.log"]], Write);
            Assert.StartsWith("another demo", Assert.Throws<UsageException>(() => new DemoFolder(root)).Message);
        }

        Write(mine);
        Assert.Contains("contains images", Assert.Throws<UsageException>(() => new DemoFolder(root)).Message);
        File.Delete(mine);
        using var second = new DemoFolder(root);
        second.DrawImages(TestContext.Current.CancellationToken);
        Assert.Equal([_directory["out/.demo"]], Directory.GetFiles(root));
        Assert.NotEmpty(File.ReadAllBytes(second.ImageOf("north", 1, 1)));
        Assert.False(File.Exists(second.ImageOf("north", 9, 1)));
    }

    [Fact]
    public void The_seed_nodes_port_stays_reserved_while_the_seed_node_is_down()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux reserves the port.");
        using var federation = new TemporaryFederation("demo", _directory.Path, run: "", ["north"]);
        int port = new Uri(federation.Address).Port;
        using (var seed = new TcpListener(IPAddress.Loopback, port))
        {
            seed.Start();
        }

        // Without a stated protocol, .NET does not ask to reuse the address, like an outgoing connection.
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Unspecified);
        Assert.Throws<SocketException>(() => other.Bind(new IPEndPoint(IPAddress.Loopback, port)));
    }

    private static DemoResult Result(int beforeJoin, int federation, int alone) =>
        new(Knowing(beforeJoin), Knowing(federation), [(DemoSite.All[0], Knowing(alone))]);

    /// <summary>Returns the scores of a model that reads the first digits, and takes the others for 0.</summary>
    private static DemoScores Knowing(int digits) => new(Digits, [.. Enumerable.Range(0, 10).Select(shown =>
        Enumerable.Range(0, 10).Select(answer => answer == (shown < digits ? shown : 0) ? 0.91 : 0.01).ToArray())]);
}
