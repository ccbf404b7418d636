#:package FedActors.Torch@*-*
#:property PublishAot=false

using FedActors;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

var plants = new LocalFederation(
    Site.From("north", Reading.Draw(seed: 1)),
    Site.From("south", Reading.Draw(seed: 2)),
    Site.From("east", Reading.Draw(seed: 3)));
RunResult result = await plants.RunAsync(Job.Train<Reconstruct>() with { Rounds = 20, LearningRate = 0.01 });

FederatedModel detector = result.Model.WithModule<AutoEncoder>((net, rows) => (net.call(rows) - rows).square().mean([1]));
Console.WriteLine($"{result.Rounds[^1]}; test loss {result.Scores["loss"].Value:0.00}");
Console.WriteLine($"error of a usual reading: {detector.Predict(new Reading(70, 55, 140)).Value:0.0}");
Console.WriteLine($"error of a hot motor:     {detector.Predict(new Reading(30, 65, 60)).Value:0.0}");

internal sealed class Reconstruct : TorchTrainer<AutoEncoder>
{
    public override void Train(AutoEncoder net, SiteTask task)
    {
        using var adam = optim.Adam(net.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            adam.zero_grad();
            task.Backward(functional.mse_loss(net.call(batch["data"]), batch["data"]));
            adam.step();
        }
    }

    public override void Evaluate(AutoEncoder net, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            task.Report("loss", functional.mse_loss(net.call(batch["data"]), batch["data"]));
        }
    }
}

internal sealed class AutoEncoder : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layers;

    public AutoEncoder(int features)
        : base(nameof(AutoEncoder))
    {
        _layers = Sequential(Linear(features, 8), Tanh(), Linear(8, 1), Linear(1, features));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => _layers.call(input);
}

/// <summary>A motor's generated readings. Its temperature and current follow its load.</summary>
internal sealed record Reading(double Load, double Temperature, double Current)
{
    public static List<Reading> Draw(int seed)
    {
        var random = new Random(seed);
        return
        [
            .. from _ in Enumerable.Range(0, 400)
               let load = 20 + (80 * random.NextDouble())
               select new Reading(load, 20 + (0.5 * load) + random.NextDouble(), (2 * load) + random.NextDouble()),
        ];
    }
}
