#:package FedActors.Torch@*-*
#:property PublishAot=false

using FedActors;
using FedActors.Torch.Custom;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Dataset = TorchSharp.torch.utils.data.Dataset;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

Job job = Job.Train<Segment>() with { Rounds = 25, LearningRate = 0.01, BatchSize = 8 };
switch (args)
{
    case [] or ["local"]:
        Show(await new LocalFederation(Scans.Hospitals.Select(Site.FromLoadData)).RunAsync(job));
        break;
    case ["simulated"]:
        Show(await new SimulatedFederation(
            Site.FromLoadData("north").SlowerBy(10),
            Site.FromLoadData("south").DropsOut(round: 15),
            Site.FromLoadData("east"),
            Site.FromLoadData("west").Joins(round: 5)).RunAsync(job));
        break;
    case ["cluster", string kit]:
        await using (ClusterFederation cluster = await ClusterFederation.ConnectAsync(kit))
        {
            Summarise(await cluster.RunAsync(job));
        }

        break;
    case ["score", string hospital, string file]:
        Console.WriteLine($"{hospital}: Dice {Scans.MeasureDice(FederatedModel.Load(file), hospital):0.00}");
        break;
    default:
        Console.Error.WriteLine("Usage: dotnet run segmentation.cs [local | simulated | cluster KIT | score HOSPITAL MODEL]");
        return 2;
}

return 0;

static void Summarise(RunResult result)
{
    Console.WriteLine($"test Dice {result.Scores["dice"].Value:0.00}");
    foreach (RunFinding finding in result.Findings)
    {
        Console.WriteLine($"{finding.Kind}: {finding.Message}");
    }
}

static void Show(RunResult result)
{
    Summarise(result);
    foreach (string hospital in Scans.Hospitals)
    {
        FederatedModel own = result.GetSiteModel(hospital).Recommended;
        Console.WriteLine($"{hospital}: Dice {Scans.MeasureDice(own, hospital):0.00} with its own model, "
            + $"{Scans.MeasureDice(result.Model, hospital):0.00} with the global one");
    }

    FederatedModel adapted = result.Model.AdaptTo<UNet>(Scans.Draw("island", count: 200, seed: 5).Images.split(8));
    Console.WriteLine($"island, which never trained: Dice {Scans.MeasureDice(adapted, "island"):0.00}");
}

internal sealed class Segment : TorchTrainer<UNet>
{
    public override (Dataset Train, Dataset? Test) LoadData(int site, NetworkContext context) =>
        (new Scans(context.Site!, count: 120, seed: 1), new Scans(context.Site!, count: 40, seed: 2));

    public override void Train(UNet net, SiteTask task)
    {
        using var adam = optim.Adam(net.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            adam.zero_grad();
            task.Backward(1 - Scans.Dice(net.call(batch["image"]).sigmoid(), batch["mask"]));
            adam.step();
        }
    }

    public override void Evaluate(UNet net, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            Tensor lesion = net.call(batch["image"]).sigmoid();
            task.Report("loss", 1 - Scans.Dice(lesion, batch["mask"]));
            task.Report("dice", Scans.Dice(lesion.round(), batch["mask"]));
        }
    }
}

internal sealed class UNet : Layer
{
    private readonly Layer down = Block(1, 8), bottom = Block(8, 16), merge = Block(16, 8);
    private readonly Layer up = ConvTranspose2d(16, 8, 2, stride: 2), head = Conv2d(8, 1, 1);

    public UNet()
        : base(nameof(UNet)) => RegisterComponents();

    public override Tensor forward(Tensor images)
    {
        Tensor fine = down.call(images), coarse = bottom.call(functional.max_pool2d(fine, 2));
        return head.call(merge.call(cat([fine, up.call(coarse)], 1)));
    }

    private static Layer Block(int inputs, int outputs) =>
        Sequential(Conv2d(inputs, outputs, 3, padding: 1, bias: false), BatchNorm2d(outputs), ReLU());
}

/// <summary>Drawn scans, each with one faint lesion. Every hospital's scanner has its own contrast and brightness.</summary>
internal sealed class Scans(string hospital, int count, int seed) : Dataset
{
    public static readonly string[] Hospitals = ["north", "south", "east", "west"];

    private const int Side = 16;

    private readonly (Tensor Images, Tensor Masks) _all = Draw(hospital, count, seed);

    public override long Count => count;

    public static Tensor Dice(Tensor found, Tensor masks) => ((2 * (found * masks).sum()) + 1) / (found.sum() + masks.sum() + 1);

    /// <summary>Scores a model on scans that no run has seen.</summary>
    public static double MeasureDice(FederatedModel model, string hospital)
    {
        using UNet net = model.ToModule<UNet>();
        using IDisposable untracked = no_grad();
        (Tensor images, Tensor masks) = Draw(hospital, count: 200, seed: 3);
        return Dice(net.call(images).sigmoid().round(), masks).item<float>();
    }

    public static (Tensor Images, Tensor Masks) Draw(string hospital, int count, int seed)
    {
        int scanner = Hospitals.Contains(hospital) ? Array.IndexOf(Hospitals, hospital) : Hospitals.Length;
        using var random = new Generator((ulong)((10 * seed) + scanner));
        Tensor Between(double least, double most) => least + ((most - least) * rand([count, 1, 1, 1], generator: random));
        Tensor across = (arange(Side) - Between(3, 12)) / Between(2, 4);
        Tensor along = (arange(Side).view(Side, 1) - Between(3, 12)) / Between(2, 4);
        Tensor masks = (across.square() + along.square()).lt(1).to_type(float32);
        Tensor tissue = (0.5 * masks) + rand([count, 1, Side, Side], generator: random);
        return (((0.5 + (0.3 * scanner)) * tissue) + (0.4 * scanner), masks);
    }

    public override Dictionary<string, Tensor> GetTensor(long index) =>
        new() { ["image"] = _all.Images[index], ["mask"] = _all.Masks[index] };
}
