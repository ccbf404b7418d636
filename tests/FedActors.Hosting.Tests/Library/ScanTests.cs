using System.Diagnostics;
using System.Text;
using Shared;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Scans with 16 bits, and folders that also hold their masks.</summary>
public sealed class ScanTests : LibraryTest
{
    private const int Side = 4, Count = 40;

    [Fact]
    public async Task A_model_predicts_from_all_bits_unless_an_earlier_release_has_trained_it()
    {
        Site[] sites = [Site.FromFile("north", Draw("north", bits: 16)), Site.FromFile("south", Draw("south", bits: 8))];
        RunResult result = await RunAsync(Job.ClassifyImages(ModelType.Linear) with { Rounds = 10 }, sites);
        result.Model.Save(PathOf("new.safetensors"));
        string text = Encoding.Latin1.GetString(File.ReadAllBytes(PathOf("new.safetensors")));
        File.WriteAllBytes(PathOf("old.safetensors"), Encoding.Latin1.GetBytes(text.Replace("image-depth", "other-notes")));
        foreach (int shade in (int[])[0x8000, 0x80FF])
        {
            PngFile.Save(PathOf($"new/{shade}.png"), PngFile.Encode([.. Enumerable.Repeat(shade, Side * Side)], Side, bits: 16));
        }

        int CountServed(string file) => Directory.GetFiles(PathOf("new")).Select(File.ReadAllBytes)
            .Select(image => FederatedModel.Load(PathOf(file)).PredictImage(image).Probability).Distinct().Count();
        int CountPrinted(string file) => RunCommand("predict", "--model", file, "--data", "new").Split('\n')
            .Where(line => line.Contains(".png,")).Select(line => line.Split(".png,")[1]).Distinct().Count();

        Assert.Equal(1, result.Scores["accuracy"].Value);
        Assert.Equal((2, 2), (CountServed("new.safetensors"), CountPrinted("new.safetensors")));
        Assert.Equal((1, 1), (CountServed("old.safetensors"), CountPrinted("old.safetensors")));
    }

    [Fact]
    public async Task A_built_in_model_refuses_scans_that_use_a_sliver_of_their_range()
    {
        for (int number = 0; number < Count; number++)
        {
            PngFile.Save(PathOf($"dark/{number % 2}/{number}.png"), PngFile.Encode([1030, 1200 + number], width: 2, bits: 16));
        }

        string[] init = ["init", "--model", "softmax", "--to"];
        Assert.Contains("shades from 1030 to 1239", Refuse([.. init, "one", "a=dark"]));
        Exception refused = await Assert.ThrowsAnyAsync<Exception>(
            () => RunAsync(Job.ClassifyImages(ModelType.Linear), Site.FromFile("a", PathOf("dark"))));
        Assert.Contains("shades from 1030 to 1239", refused.Message);
        Assert.DoesNotContain("shades", RunCommandWithErrors([.. init, "two", $"a={Draw("north", bits: 16)}"]).Errors);
    }

    [Fact]
    public void Init_and_a_node_ask_about_masks_and_the_answer_leaves_them_out()
    {
        string[] init = ["init", $"north={Draw("north", bits: 8)}", "--model", "softmax", "--port", $"{FreePorts.Take()}"];
        RunCommand([.. init, "--to", "earlier"]);
        for (int number = 0; number < Count; number += 2)
        {
            PngFile.Save(PathOf($"north/clear/{number}_mask.png"), PngFile.Encode(new int[Side * Side], Side));
        }

        const string Answer = "data.pictures.ignored = [\"*mask*\"]";
        Assert.Contains(Answer, Refuse([.. init, "--to", "later"]));
        Assert.Contains(Answer, Refuse("node", "--kit", "earlier/kits/north"));
        Assert.Contains($"north, {Count} images", RunCommand([.. init, "--to", "later", "--set", Answer]));
    }

    private string Refuse(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), .. arguments]);
        start.WorkingDirectory = PathOf("");
        using var command = new WatchedProcess(start);
        Assert.NotEqual(0, command.AwaitExit());
        return command.Errors;
    }

    private string Draw(string site, int bits)
    {
        var random = new Random(site[0]);
        for (int number = 0; number < Count; number++)
        {
            int[] shades = [.. Enumerable.Range(0, Side * Side)
                .Select(at => (random.Next(20_000) + (at % 2 == number % 2 ? 40_000 : 0)) >> (16 - bits))];
            string name = number % 2 == 0 ? "clear" : "lesion";
            PngFile.Save(PathOf($"{site}/{name}/{number}.png"), PngFile.Encode(shades, Side, bits: bits));
        }

        return PathOf(site);
    }
}
