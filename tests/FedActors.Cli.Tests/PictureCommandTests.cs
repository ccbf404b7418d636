using System.Text.Json;
using Sdcb.SimdCodecs.Png;

namespace FedActors.Cli.Tests;

/// <summary>Tests image folders from the command line, with a model that needs no trainer process.</summary>
public sealed class PictureCommandTests : IDisposable
{
    private const int Side = 4, Each = 20;

    private readonly WorkDirectory _directory = new();

    public PictureCommandTests()
    {
        foreach ((int red, string name) in ((int, string)[])[(200, "poppy"), (20, "cornflower")])
        {
            Directory.CreateDirectory(_directory[$"flowers/{name}"]);
            for (int i = 0; i < Each; i++)
            {
                byte[] pixels = [.. Enumerable.Repeat((byte[])[(byte)(red + i), 60, (byte)(220 - red)], Side * Side).SelectMany(pixel => pixel)];
                File.WriteAllBytes(_directory[$"flowers/{name}/{i}.png"], PngWriter.EncodeRgb8(pixels, Side, Side, new PngWriteOptions()));
            }
        }
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_class_of_one_image_is_left_out_and_a_run_that_needs_it_is_refused()
    {
        Directory.CreateDirectory(_directory["flowers/orchid"]);
        File.Copy(_directory["flowers/poppy/0.png"], _directory["flowers/orchid/0.png"]);
        File.WriteAllText(_directory["run.conf"], """
            run { rounds = 1, cohort = 2 }, model.kind = softmax
            data { source = pictures, centres = 2, pictures.directory = flowers }
            """);

        CliOutcome trained = CliProcess.Run(_directory.Path, "run", "run.conf", "--out", "out");
        Directory.Delete(_directory["flowers/poppy"], recursive: true);
        CliOutcome refused = CliProcess.Run(_directory.Path, "run", "run.conf", "--out", "again");

        Assert.True(trained.Code == 0, trained.Errors);
        Assert.Contains("has fewer than 5 people", trained.Output + trained.Errors);
        Assert.DoesNotContain("orchid", File.ReadAllText(_directory["out/model.safetensors"]));
        Assert.NotEqual(0, refused.Code);
        Assert.Contains("the class \"orchid\" of \"class\" has fewer than 5 people", refused.Errors);
    }

    [Theory]
    [InlineData("data.pictures.classes")]
    [InlineData("data.schema.label=class --set data.schema.classes")]
    public void The_sites_count_the_images_of_a_stated_class(string setting)
    {
        CliOutcome Train(string name, int poppies)
        {
            foreach ((string site, int first) in ((string, int)[])[("a", 0), ("b", 1)])
            {
                Copy("poppy", $"{name}-{site}/poppy", Enumerable.Range(0, poppies).Where(image => image % 2 == first));
                Copy("cornflower", $"{name}-{site}/cornflower", Enumerable.Range(6 * first, 6));
            }

            string init = $"init --to {name} a={name}-a b={name}-b --model softmax --set {setting}=[cornflower,poppy]";
            CliOutcome created = CliProcess.Run(_directory.Path, [.. init.Split(' '), "--set", "run.rounds=2"]);
            Assert.True(created.Code == 0, created.Errors);
            return CliProcess.Run(_directory.Path, "simulate", name);
        }

        CliOutcome lone = Train("lone", poppies: 1), spread = Train("spread", poppies: 8);

        Assert.Contains("the class \"poppy\" of \"class\" has fewer than 5 people", lone.Errors);
        Assert.NotEqual(0, lone.Code);
        Assert.True(spread.Code == 0, spread.Errors);
        Assert.DoesNotContain("has fewer than 5 people", spread.Output + spread.Errors);
    }

    [Fact]
    public void A_run_on_a_folder_gives_a_model_that_names_the_class_of_each_picture()
    {
        File.WriteAllText(_directory["run.conf"], """
            name = flowers, run { rounds = 5, cohort = 2 }, model.kind = softmax
            data { source = pictures, centres = 2, pictures.directory = flowers }
            """);
        CliOutcome run = CliProcess.Run(_directory.Path, "run", "run.conf", "--out", "out", "--threads", "1");
        Assert.Equal((0, ""), (run.Code, run.Errors));
        Assert.Contains("flowers: 40 images of 3 x 4 x 4 in 2 classes (cornflower, poppy)", run.Output);

        File.WriteAllText(_directory["flowers/poppy/broken.png"], "no picture");
        CliOutcome predicted = CliProcess.Run(_directory.Path, "predict", "--model", "out/model.safetensors", "--data", "flowers", "--json");

        JsonElement answer = JsonDocument.Parse(predicted.Output).RootElement;
        JsonElement[] rows = [.. answer.GetProperty("predictions").EnumerateArray()];
        Assert.Equal((41, 1), (rows.Length, answer.GetProperty("unscored").GetInt32()));
        Assert.Equal(1, answer.GetProperty("metrics").GetProperty("accuracy").GetDouble());
        Assert.Equal(("cornflower/0.png", "cornflower"), (rows[0].GetProperty("kept").GetProperty("file").GetString(), rows[0].GetProperty("prediction").GetString()));
    }

    [Fact]
    public void What_is_read_of_a_folder_can_be_seen_before()
    {
        CliOutcome shown = CliProcess.Run(_directory.Path, "data", "show", "flowers", "--set", "data.pictures.size=[8,8]");

        Assert.Equal((0, ""), (shown.Code, shown.Errors));
        Assert.Contains("40 images of 3 x 8 x 8", shown.Output);
        Assert.Contains("  poppy: 20\n", shown.Output);
        Assert.Contains("pictures { directory = \"flowers\", size = [8, 8] }", shown.Output);
    }

    [Fact]
    public void Texts_are_shown_by_whose_they_are()
    {
        File.WriteAllText(_directory["play.txt"], "Anna: who is there, at this hour of the night?\nBen: a friend, and a cold one at that.\n");

        CliOutcome shown = CliProcess.Run(_directory.Path, "data", "show", "play.txt", "--set", "data.text.by=speaker", "--set", "data.text.length=20");

        Assert.Equal((0, ""), (shown.Code, shown.Errors));
        Assert.Contains("play.txt: 5 examples of 20 characters from 2 speakers (Anna, Ben)", shown.Output);
    }

    [Fact]
    public void Who_holds_what_is_shown_without_the_trainer_of_the_model()
    {
        File.WriteAllText(_directory["run.conf"], "model { kind = module, assembly = none.dll, class = None }, data { source = pictures, centres = 2, pictures.directory = flowers }, run.cohort = 2");

        CliOutcome shown = CliProcess.Run(_directory.Path, "partition", "run.conf");

        Assert.Equal((0, ""), (shown.Code, shown.Errors));
        Assert.Contains("poppy", shown.Output);
    }

    private void Copy(string flower, string folder, IEnumerable<int> images)
    {
        foreach (int image in images)
        {
            Directory.CreateDirectory(_directory[folder]);
            File.Copy(_directory[$"flowers/{flower}/{image}.png"], _directory[$"{folder}/{image}.png"]);
        }
    }
}
