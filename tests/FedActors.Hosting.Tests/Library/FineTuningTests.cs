using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json.Nodes;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using FedActors.Torch.Networks;
using Shared;
using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class FineTuningTests : LibraryTest
{
    private const int HeadValues = 2 * (BaseAndHead.Width + 1);

    private static readonly string[] Names = ["north", "south", "east"];

    private readonly WeightedMean _rule = new(update => update.Examples);

    public FineTuningTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        manual_seed(3);
    }

    private int SentValues => _rule.Seen[^1].Updates[0].Values.Length;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_new_head_is_sent_and_the_pretrained_base_stays_as_it_is_with_its_statistics(bool isSimulated)
    {
        Dictionary<string, Tensor> pretrained = Pretrain(outputs: 7);
        Job job = From<TuneHead>(pretrained);

        RunResult result = await Create(isSimulated, DrawSites()).RunAsync(job, Cancellation);

        Assert.Equal(HeadValues, SentValues);
        Assert.Equal(["head.bias", "head.weight"], ListChanged(pretrained, Read(result)));
        Assert.Contains("head.weight[2, 16] (the file has [7, 16])", Assert.Single(Log.Warnings));
        Assert.True(result.Rounds[^1].TrainingLoss < result.Rounds[0].TrainingLoss);
    }

    [Fact]
    public async Task A_frozen_base_gives_the_model_that_sending_it_gives_and_its_new_statistics_are_averaged()
    {
        RunResult frozen = await TuneAsync(Plain<FreezeAgain>());
        int sent = SentValues;
        RunResult whole = await TuneAsync(Plain<FreezeAgain>().With("training.parameters", (string[])["*"]));

        Assert.Equal(HeadValues + (2 * BaseAndHead.Width), sent);
        Assert.InRange(SentValues, 5 * sent, int.MaxValue);
        Assert.Empty(ListChanged(Read(whole), Read(frozen)));
        Assert.NotEqual(0, Read(frozen)["body.1.running_mean"].abs().sum().item<float>());
    }

    [Fact]
    public async Task A_loop_that_unfreezes_the_base_in_a_later_round_trains_it_from_then_on()
    {
        Dictionary<string, Tensor> pretrained = Pretrain(outputs: 2);
        Job listed = From<UnfreezeByReflection>(pretrained).With("training.parameters", (string[])["*"]);

        Dictionary<string, Tensor> expected = Read(await TuneAsync(listed));

        Assert.Contains("body.0.weight", ListChanged(pretrained, expected));
        Assert.Empty(ListChanged(expected, Read(await TuneAsync(From<UnfreezeByHelper>(pretrained)))));
        Assert.Empty(ListChanged(expected, Read(await TuneAsync(From<UnfreezeInLambda>(pretrained)))));
        Assert.Contains(Log.Warnings, line => line.Contains("frozen now are sent too", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_change_of_a_tensor_that_is_not_sent_ends_the_run_with_the_fix()
    {
        var error = await Assert.ThrowsAsync<RunFailedException>(() => TuneAsync(Plain<UnfreezeByReflection>()));

        Assert.Contains("body.0.weight is frozen and is not sent", error.Message);
        Assert.Contains("training.parameters", error.Message);
    }

    [Fact]
    public async Task A_base_without_a_head_is_loaded_and_what_is_missing_or_unused_is_listed()
    {
        Dictionary<string, Tensor> pretrained = Rename(Pretrain(outputs: 7), name => name.Replace("head", "fc"));

        RunResult result = await TuneAsync(From<WhollyTrained>(pretrained) with { Rounds = 1, LearningRate = 1e-6 });

        Assert.True(Read(result)["body.3.weight"].allclose(pretrained["body.3.weight"], atol: 1e-4));
        Assert.Collection(Log.Warnings,
            line => Assert.EndsWith("keep their initial ones: head.bias, head.weight", line),
            line => Assert.EndsWith("are not used: fc.bias, fc.weight", line));
    }

    [Theory]
    [InlineData("other width", "body.1.bias[16] (the file has [9])")]
    [InlineData("other inputs", "body.0.weight[16, 12] (the file has [16, 5])")]
    [InlineData("other names", "the file has module.body.0.bias")]
    [InlineData("archive", "safetensors.torch.save_file")]
    [InlineData("pickle", "safetensors.torch.save_file")]
    [InlineData("TorchSharp", "save_safetensors")]
    public async Task A_file_that_is_no_base_of_the_network_is_named_with_the_fix(string kind, string advice)
    {
        string path = PathOf("base.safetensors");
        Job job = From<WhollyTrained>(kind switch
        {
            "other width" => Pretrain(outputs: 2, width: 9),
            "other inputs" => Pretrain(outputs: 2, inputs: 5),
            _ => Rename(Pretrain(outputs: 2), name => name == "head.bias" ? name : $"module.{name}"),
        });
        Overwrite(path, kind);

        var error = await Assert.ThrowsAsync<RunFailedException>(() => TuneAsync(job));

        Assert.All([path, advice], part => Assert.Contains(part, error.Message));
    }

    [Fact]
    public async Task A_model_file_has_the_whole_state_dict_with_its_types_and_an_earlier_file_still_loads()
    {
        RunResult result = await TuneAsync(Plain<TuningLoop<Assorted>>());
        Dictionary<string, Tensor> saved = Read(result);
        using var plain = new Assorted();
        Tensor rows = randn(5, BaseAndHead.Inputs);

        plain.load_state_dict(saved, strict: true);
        plain.eval();

        Assert.All(plain.state_dict(), own => Assert.Equal(own.Value.dtype, saved[own.Key].dtype));
        using Assorted loaded = FederatedModel.Load(PathOf("model.safetensors")).ToModule<Assorted>();
        Assert.True(plain.call(rows).equal(loaded.call(rows)).all().item<bool>());
        string[] added = ["order", "mask", "scale", "used", "norm.num_batches_tracked", "second.weight"];
        JsonObject notes = PlainSafetensors.ReadHeader(PathOf("model.safetensors"))["__metadata__"]!.DeepClone().AsObject();
        Assert.True(notes.Remove("fedactors.tensors") && notes.Remove("fedactors.digest"));
        PlainSafetensors.Write(PathOf("earlier.safetensors"), saved.ExceptBy(added, pair => pair.Key).ToDictionary(), notes);
        using Assorted earlier = FederatedModel.Load(PathOf("earlier.safetensors")).ToModule<Assorted>();
        Assert.True(earlier.state_dict()["second.weight"].allclose(saved["first.weight"], 0, 0));
    }

    [Fact]
    public async Task PyTorch_loads_a_model_file_strictly_and_gives_the_same_outputs()
    {
        const string Script = """
            import sys, torch
            from safetensors.torch import load_file
            from torch import nn
            net = nn.ModuleDict(
                dict(first=nn.Linear(12, 12), second=nn.Linear(12, 12), head=nn.Linear(12, 3), norm=nn.BatchNorm1d(12)))
            net.second.weight = net.first.weight
            for name, value in dict(order=torch.arange(12), mask=torch.ones(3), scale=torch.ones(1).double()).items():
                net.register_buffer(name, value)
            net.register_buffer("used", torch.ones(12).bool())
            net.load_state_dict(load_file(sys.argv[1]), strict=True)
            rows = (torch.arange(12.0)[None] / 12)[:, net.order] * net.used * net.scale.float()
            print(net.head(net.second(net.eval().norm(net.first(rows)).tanh()))[0, 1].item())
            """;
        string? python = Environment.GetEnvironmentVariable("FEDACTORS_PYTHON");
        Assert.SkipWhen(string.IsNullOrEmpty(python), "FEDACTORS_PYTHON names no Python with PyTorch");
        RunResult result = await TuneAsync(Plain<TuningLoop<Assorted>>());
        result.Model.Save(PathOf("model.safetensors"));

        using var process = new WatchedProcess(new ProcessStartInfo(python, ["-c", Script, PathOf("model.safetensors")]));

        Assert.True(process.AwaitExit() == 0, process.Errors);
        using Assorted loaded = result.Model.ToModule<Assorted>();
        float expected = loaded.call(arange(12f).view(1, 12) / 12)[0, 1].item<float>();
        Assert.Equal(expected, float.Parse(process.Output, System.Globalization.CultureInfo.InvariantCulture), 1e-5);
    }

    [Fact]
    public void Tied_weights_stay_one_tensor_when_a_module_moves()
    {
        using var meta = new Assorted();

        Torch.Networks.Network.Of(meta, META);

        Dictionary<string, Tensor> moved = meta.state_dict();
        Assert.Same(moved["first.weight"], moved["second.weight"]);
        Assert.All(moved.Values, tensor => Assert.Equal(DeviceType.META, tensor.device_type));
        Assert.True(moved["first.weight"].requires_grad);
    }

    [Fact]
    public void A_moved_tied_weight_gets_the_gradients_of_both_layers()
    {
        TorchSharp.Modules.Linear first = nn.Linear(1, 1, hasBias: false), second = nn.Linear(1, 1, hasBias: false);
        second.weight = first.weight;
        nn.init.constant_(first.weight, 3);
        using var pair = nn.Sequential(first, second);

        SharedTensors.Convert(pair, tensor => tensor.to(float64));
        pair.to(float64).call(ones(1, 1, float64)).sum().backward();

        Assert.Equal(6, Assert.Single(pair.parameters()).grad!.item<double>());
    }

    private static Site[] DrawSites()
    {
        manual_seed(1);
        return Array.ConvertAll(Names, name =>
        {
            Tensor rows = randn(40, BaseAndHead.Inputs);
            return Site.FromDataset(name, utils.data.TensorDataset(rows, (rows.sum(1) > 0).to(int64)));
        });
    }

    /// <summary>Returns the tensors of a network whose normalisation has seen examples.</summary>
    private static Dictionary<string, Tensor> Pretrain(
        int outputs, int inputs = BaseAndHead.Inputs, int width = BaseAndHead.Width)
    {
        using var network = new BaseAndHead(inputs, width, outputs);
        network.call(randn(50, inputs) + 1);
        return network.state_dict().ToDictionary(pair => pair.Key, pair => pair.Value.detach().clone());
    }

    private static Dictionary<string, Tensor> Rename(Dictionary<string, Tensor> tensors, Func<string, string> rename) =>
        tensors.ToDictionary(pair => rename(pair.Key), pair => pair.Value);

    private static string[] ListChanged(Dictionary<string, Tensor> before, Dictionary<string, Tensor> after) =>
        [.. before.Keys.Where(name => !before[name].bytes.SequenceEqual(after[name].bytes)).Order(StringComparer.Ordinal)];

    private static void Overwrite(string path, string format)
    {
        switch (format)
        {
            case "archive":
                using (var archive = new ZipArchive(File.Create(path), ZipArchiveMode.Create))
                {
                    archive.CreateEntry("base/data.pkl");
                }

                break;
            case "pickle":
                // The first bytes of what torch.save wrote before PyTorch 1.6.
                File.WriteAllBytes(path, Convert.FromHexString("80028a0a6cfc9c46f9206aa850192e80024de9032e"));
                break;
            case "TorchSharp":
                using (var network = new Assorted())
                {
                    network.save(path);
                }

                break;
        }
    }

    private Job Plain<TNetwork>() =>
        Job.Train<TNetwork>().WithRule(_rule) with { Rounds = 4, LearningRate = 0.1, Deadline = TimeSpan.FromHours(1) };

    private Job From<TNetwork>(Dictionary<string, Tensor> tensors) => Plain<TNetwork>().With("model.from", Save(tensors));

    private string Save(Dictionary<string, Tensor> tensors)
    {
        PlainSafetensors.Write(PathOf("base.safetensors"), tensors, []);
        return PathOf("base.safetensors");
    }

    private Task<RunResult> TuneAsync(Job job) => RunAsync(job, DrawSites());

    private Dictionary<string, Tensor> Read(RunResult result)
    {
        result.Model.Save(PathOf("model.safetensors"));
        return PlainSafetensors.Read(PathOf("model.safetensors"));
    }
}
