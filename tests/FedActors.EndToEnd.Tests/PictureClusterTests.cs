using FedActors.Core.Rounds;
using FedActors.Federation.Programs;
using FedActors.Federation.Tests.Tasks;
using FedActors.Storage;
using Sdcb.SimdCodecs.Png;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests sites with image folders. One site trains with Python, and the others with libtorch.</summary>
public sealed class PictureClusterTests
{
    private const int Side = 8, Pictures = 24;

    private const string Run = """
        name = animals
        run { rounds = 2, cohort = 3, uploads-min = 3, members-min = 3, deadline = 120 s }
        model.kind = cnn
        training { batch-size = 8, learning-rate = 0.05 }
        data.source = declared
        """;

    private static readonly string[] Animals = ["bird", "cat", "dog"];

    [Fact]
    public void A_node_with_PyTorch_and_two_with_libtorch_agree_on_classes_and_train_one_network()
    {
        string python = RequireTrainers();
        using var cluster = new Cluster(Run);
        string directory = Path.GetDirectoryName(cluster.RunFile)!;
        File.WriteAllText(Path.Combine(directory, "cnn.py"), Script());
        Site seed = cluster.Seed("seed-node.exit-when-run-ends=true");
        Site[] nodes =
        [
            cluster.Node(0, [.. Data(directory, 0, "cat", "dog"), "model.kind=python", $"model.script=\"{Path.Combine(directory, "cnn.py")}\"", $"trainer.python={python}"]),
            cluster.Node(1, Data(directory, 1, "Cat", "bird")),
            cluster.Node(2, Data(directory, 2, "dog", "bird", "cat")),
        ];

        Assert.Equal(3, seed.Until("columns", line => line.TryGetProperty("classes", out _)).GetProperty("classes").GetInt32());
        Assert.Equal(3, seed.Until("round", line => line.GetProperty("round").GetInt32() == 2).GetProperty("counted").GetInt32());
        Assert.All([seed, .. nodes], process => Assert.Equal((0, ""), process.End()));
    }

    [Fact]
    public void A_network_grows_by_the_image_folder_of_a_late_site()
    {
        RequireTrainers();
        using var cluster = new Cluster("""
            name = animals, model.kind = cnn, training.automatic = true, data.source = declared
            run { rounds = 40, cohort = all, uploads-min = 2, members-min = 2, deadline = 120 s }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, kit = cluster.Operator();
        Site seed = cluster.Seed();
        cluster.Node(0, [.. Data(directory, 0, "cat", "dog"), Cluster.Paced]);
        cluster.Node(1, Data(directory, 1, "cat", "dog"));
        seed.UntilRound(3);
        OperatorCommand.Run("pause", "--kit", kit);
        cluster.Node(2, [.. Data(directory, 2, "bird", "cat"), "node.policy.permissions=[new-categories]"]);
        seed.Await("model-grown");
        OperatorCommand.Run("resume", "--kit", kit);
        seed.Until("run-ended");

        Assert.Equal(Enumerable.Repeat("bird", Pictures), Predict(cluster, kit, "bird"));
    }

    [Fact]
    public void A_built_in_network_learns_each_sites_only_class_from_sums_that_no_site_can_download()
    {
        RequireTrainers();
        using var cluster = new Cluster("""
            name = animals, model.kind = cnn, training.automatic = true, data.source = declared
            data.schema = { label = class, classes = [bird, cat, dog], picture = [3, 8, 8] }
            run { rounds = 4, cohort = all, uploads-min = 3, members-min = 3, deadline = 120 s }
            """);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, kit = cluster.Operator();
        Site seed = cluster.Seed();
        foreach ((int site, string animal) in Animals.Index())
        {
            // With fewer training images, a site would validate nothing.
            cluster.Node(site, [.. Data(directory, site, animal), "data.pictures.test-share=0", "node.policy.permissions=[own-sums]"]);
        }

        seed.Until("run-ended");

        // A layer that is fitted to 20 images of each class errs now and then. Without it, two classes are not found at all.
        Assert.All(
            Predict(cluster, kit, Animals).Chunk(Pictures).Zip(Animals),
            each => Assert.InRange(each.First.Count(each.Second.Equals), 0.8 * Pictures, Pictures));
        using FederationStore store = cluster.OpenStore();
        RoundRecord last = store.LastEntry("animals")!.Open(store.Name);
        Assert.Equal(200, cluster.DownloadAsSite(last.Best!.Model));
        Assert.Equal(403, cluster.DownloadAsSite(last.Control!.LastLayer!.Last!.Series.Sums!.Value));
    }

    [Fact]
    public void Sites_whose_pictures_have_other_sizes_hear_what_to_set()
    {
        using var cluster = new Cluster(Run.Replace("= 3, members-min = 3", "= 2, members-min = 2", StringComparison.Ordinal).Replace("uploads-min = 3", "uploads-min = 2", StringComparison.Ordinal));
        string directory = Path.GetDirectoryName(cluster.RunFile)!;
        Site seed = cluster.Seed();
        cluster.Node(0, Data(directory, 0, "cat", "dog"));
        cluster.Node(1, [.. Data(directory, 1, "cat", "dog"), "data.pictures.size=[16, 16]"]);

        string said = seed.Await("columns", line => line.TryGetProperty("reason", out _)).Sentence;
        Assert.Contains("node-0 has images of 3 x 8 x 8", said, StringComparison.Ordinal);
        Assert.Contains("Use the same data.pictures.size", said, StringComparison.Ordinal);
    }

    private static string[] Predict(Cluster cluster, string kit, params string[] animals)
    {
        string directory = Path.GetDirectoryName(cluster.RunFile)!, model = $"{cluster.RunFile}.model";
        Data(directory, 9, animals);
        OperatorCommand.Run("model", "export", "--run", "animals", "--to", model, "--kit", kit);
        OperatorCommand.Run("predict", "--model", model, "--data", Path.Combine(directory, "pictures-9"), "--to", $"{model}.csv");
        string[] answers = File.ReadAllLines($"{model}.csv");
        int column = Array.IndexOf(answers[0].Split(','), "prediction");
        return [.. answers[1..].Select(line => line.Split(',')[column])];
    }

    /// <summary>Writes a folder of images for each class. Each class has a different colour.</summary>
    private static string[] Data(string directory, int site, params string[] classes)
    {
        string pictures = Path.Combine(directory, $"pictures-{site}");
        var random = new Random(site);
        foreach (string name in classes)
        {
            string folder = Directory.CreateDirectory(Path.Combine(pictures, name)).FullName;
            int bright = Array.IndexOf(Animals, name.ToLowerInvariant());
            for (int i = 0; i < Pictures; i++)
            {
                byte[] pixels = [.. Enumerable.Range(0, 3 * Side * Side).Select(at => (byte)(random.Next(100) + (at % 3 == bright ? 150 : 0)))];
                File.WriteAllBytes(Path.Combine(folder, $"{i}.png"), PngWriter.EncodeRgb8(pixels, Side, Side, new PngWriteOptions()));
            }
        }

        return ["data.source=pictures", $"data.pictures.directory=\"{pictures}\"", "data.pictures.test-share=0.25", "node.exit-when-run-ends=true"];
    }

    /// <summary>Returns the script that docs/reference/python.md shows.</summary>
    private static string Script()
    {
        string page = File.ReadAllText(Path.Combine(Cluster.Root, "docs", "reference", "python.md"));
        int start = page.IndexOf("class Cnn(", StringComparison.Ordinal);
        return page[page.LastIndexOf("import fedactors", start, StringComparison.Ordinal)..page.IndexOf("```", start, StringComparison.Ordinal)];
    }

    /// <summary>Returns a Python that has PyTorch. Skips the test if that or the libtorch trainer is unavailable.</summary>
    internal static string RequireTrainers()
    {
        try
        {
            Assert.NotNull(TorchProgram.FindLibraries());
        }
        catch (LibtorchUnavailableException error)
        {
            Assert.Skip(error.Message);
        }

        return Python.With("torch");
    }
}
