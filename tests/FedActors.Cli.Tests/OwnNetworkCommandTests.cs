using FedActors.Core.Vectors;
using FedActors.Data.Schemas;
using FedActors.Federation.Tests.Tasks;
using FedActors.Learning.Models;
using Sdcb.SimdCodecs.Png;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Tests the commands with a user's network on tables and on its own data.</summary>
public sealed class OwnNetworkCommandTests : IDisposable
{
    private const string Init = "init --to study a=a.csv --label y --model My.Networks.dll --set run.rounds=1";
    private const string Up = "up study --exit-when-run-ends";

    private readonly WorkDirectory _directory = new();

    public OwnNetworkCommandTests()
    {
        File.Copy(OwnAssembly.Path, _directory["My.Networks.dll"]);
        File.WriteAllLines(_directory["a.csv"],
            ["x,z,y", .. Enumerable.Range(0, 60).Select(row => $"{row % 7}.5,{row % 11}.25,{(row % 7 > 3 ? "yes" : "no")}")]);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_stated_deviation_of_one_is_kept_with_the_scales_of_the_other_columns()
    {
        Create("data.schema={label=y,classes=[no,yes],"
            + "columns=[{name=z,kind=number,mean=2,deviation=3},{name=x,kind=number,mean=0,deviation=1}]}");
        Run(Up);

        Assert.Equal([("z", 2, 3), ("x", 0, 1)], Scales());
    }

    [Fact]
    public void A_model_that_was_trained_on_raw_numbers_continues_on_raw_numbers_in_a_cluster()
    {
        File.WriteAllText(_directory["raw.conf"], """
            model { kind = module, assembly = My.Networks.dll, class = Small }, run { rounds = 1, cohort = 1 }
            data { source = csv, centres = 1, csv { file = a.csv, label = y, standardise = false } }
            """);
        Run("run raw.conf --out raw");
        Create($"model.from=\"{_directory["raw/model.safetensors"].Replace('\\', '/')}\"");
        Run(Up);

        Assert.Equal([("x", 0, 1), ("z", 0, 1)], Scales());
    }

    [Fact]
    public void A_site_is_warned_if_the_run_scales_columns_against_its_setting()
    {
        Create("data.csv.standardise=false");

        Assert.Contains("standardise = false has no effect", Run(Up));
    }

    [Fact]
    public void A_missing_device_is_not_blamed_on_the_settings_of_a_script()
    {
        Create("run.rounds=1");
        File.AppendAllText(_directory["study/kits/a/node.conf"],
            $"training.device = {(OperatingSystem.IsMacOS() ? "cuda" : "mps")}\n");

        string output = Run(Up, succeeds: false);

        Assert.Contains("is not available here. It needs", output);
        Assert.Contains("its network failed to start", output);
    }

    [Fact]
    public void Group_normalisation_starts_with_the_weights_that_PyTorch_gives_it()
    {
        File.WriteAllLines(_directory["a.csv"], ["a,b,c,d,e,f,g,h,i,j,k,l,y", .. Enumerable.Range(0, 60)
            .Select(row => string.Concat(Enumerable.Range(3, 12).Select(period => $"{row % period}.5,")) + (row % 2))]);
        Run($"{Init} --class Drawn --set model.settings={{width=4,blocks=[numbers,group-norm]}}");

        var file = new WeightsFile(_directory["study/kits/seed-1/first.safetensors"]);
        ModelShape shape = ModelShape.Of([.. file.Stored.Tensors.Select(tensor => (tensor.Name, tensor.Dimensions))]);
        float[] values = file.Read(shape).Values.ToArray();
        Assert.Equal([1f, 1, 1, 1], values.Skip(shape.Find("layers.1.layer.weight")!.Offset).Take(4));
        Assert.Equal([0f, 0, 0, 0], values.Skip(shape.Find("layers.1.layer.bias")!.Offset).Take(4));
    }

    [Theory]
    [InlineData(Init, "init --class")]
    [InlineData("init --to study a --model My.Networks.dll", "loads its own data")]
    public void Init_says_how_to_name_the_network(string command, string advice) =>
        Assert.Contains(advice, Run(command, succeeds: false));

    [Fact]
    public void Predict_names_each_option_that_a_network_with_its_own_data_needs()
    {
        File.WriteAllText(_directory["own.conf"], """
            model { kind = module, assembly = My.Networks.dll, class = Classifier }
            data { source = none, centres = 1 }, run { rounds = 1, cohort = 1 }
            """);
        File.WriteAllBytes(_directory["new.png"], PngWriter.EncodeRgb8(new byte[8 * 8 * 3], 8, 8, new PngWriteOptions()));
        Run("run own.conf --out own");
        const string Predict = "predict --model own --data new.png";

        Assert.Contains("needs your script or module", Run(Predict, succeeds: false));
        string advice = Run($"{Predict} --config own.conf", succeeds: false);
        File.WriteAllText(_directory["schema.json"], advice[advice.IndexOf('{')..(advice.IndexOf('}') + 1)]);
        Assert.Contains("new.png,no,", Run($"{Predict} --config own.conf --schema schema.json"));
    }

    private void Create(string setting) => Run($"{Init} --class Small --port {FreePorts.Take()} --set {setting}");

    private (string, double, double)[] Scales()
    {
        string path = _directory["study/results/study/model.safetensors"];
        Schema schema = ModelCard.Read(new WeightsFile(path).Notes, path).Schema!;
        return [.. schema.Columns.Select(column => (column.Name, column.Mean, column.Deviation))];
    }

    private string Run(string command, bool succeeds = true)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == 0 == succeeds, outcome.Output + outcome.Errors);
        return outcome.Output + outcome.Errors;
    }
}
