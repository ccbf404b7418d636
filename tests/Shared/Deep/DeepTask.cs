using FedActors;
using Microsoft.Extensions.Logging.Abstractions;
using TorchSharp;
using static TorchSharp.torch;

namespace Shared.Deep;

/// <summary>How a network's outputs are scored. Accuracy and Dice are in percent.</summary>
internal enum DeepMeasure { Accuracy, Dice, Loss }

/// <summary>A network, its loop and its examples.</summary>
internal abstract record DeepTask(string Name, DeepMeasure Measure, Func<DeepData, DeepExample> Draw)
{
    public static readonly DeepTask UNet = new DatasetTask<SmallUNet, UNetLoop>("unet", DeepMeasure.Dice, data => data.DrawScan())
    {
        Examples = 120, LearningRate = 0.01, Situations = [Situation.Alike, Situation.Instruments],
    };

    public static readonly DeepTask Lstm = new DatasetTask<SmallLstm, LstmLoop>("lstm", DeepMeasure.Loss, data => data.DrawText())
    {
        LearningRate = 0.01, Situations = [Situation.Alike, Situation.Instruments],
    };

    public static readonly DeepTask Signals = new SignalTask();

    /// <summary>The examples of each site.</summary>
    public int Examples { get; init; } = 240;

    /// <summary>A rate that suits the loop on pooled examples.</summary>
    public double LearningRate { get; init; } = 0.003;

    /// <summary>The last one is also run with faults.</summary>
    public Situation[] Situations { get; init; } = Enum.GetValues<Situation>();

    public abstract Job Job { get; }

    public static DeepTask CreateResNet(Func<DeepData, DeepExample> drawImage) =>
        new DatasetTask<SmallResNet, ResNetLoop>("resnet", DeepMeasure.Accuracy, drawImage);

    public static DeepTask CreateFrozenBase(Func<DeepData, DeepExample> drawImage) =>
        new DatasetTask<FrozenBase, FrozenLoop>("frozen", DeepMeasure.Accuracy, drawImage);

    public static string NameSite(int site) => $"site-{site}";

    /// <summary>Returns how much worse a score is than another: in points, or for a loss in percent.</summary>
    public double ComputeGap(double score, double reference) =>
        Measure == DeepMeasure.Loss ? 100 * ((score / reference) - 1) : reference - score;

    public abstract DeepNetwork CreateNetwork();

    public abstract Tensor Predict(FederatedModel model, DeepExample[] examples);

    public DeepExample[][] DrawSites(Random random, Situation situation, int count) =>
    [
        .. Enumerable.Range(0, DeepData.Sites).Select(site => new DeepData(random, situation, site))
            .Select(data => Enumerable.Range(0, count).Select(_ => Draw(data)).ToArray()),
    ];

    /// <summary>Fresh examples come from each site's instrument, but have all classes in equal shares.</summary>
    public DeepExample[][] DrawFresh(Random random, Situation situation, int count) =>
        DrawSites(random, situation == Situation.Instruments ? situation : Situation.Alike, count);

    /// <param name="script">Adds what happens to the site with this number.</param>
    public RunResult Simulate(Job job, DeepExample[][] examples, Func<Site, int, Site>? script = null)
    {
        IEnumerable<Site> sites = examples.Select((own, site) => CreateSite(NameSite(site), own));
        var federation = new SimulatedFederation(script is null ? sites : sites.Select(script)) { Logger = NullLogger.Instance };
        return federation.RunAsync(job).GetAwaiter().GetResult();
    }

    /// <summary>Returns the mean over the sites of the score on each one's examples.</summary>
    /// <param name="predict">Returns the outputs for the examples of the site with this number.</param>
    public double Score(DeepExample[][] fresh, Func<int, Tensor> predict)
    {
        using IDisposable untracked = no_grad(), scope = NewDisposeScope();
        return fresh.Index().Average(site => Score(predict(site.Index), DeepExample.Stack(site.Item).Targets));
    }

    protected abstract Site CreateSite(string name, DeepExample[] examples);

    private double Score(Tensor outputs, Tensor targets)
    {
        Tensor found = outputs.argmax(1);
        return Measure switch
        {
            DeepMeasure.Accuracy => 100.0 * found.eq(targets).sum().ToInt64() / targets.numel(),
            DeepMeasure.Dice => 200.0 * (found * targets).sum().ToInt64() / (found + targets).sum().ToInt64(),
            _ => nn.functional.cross_entropy(outputs, targets).ToDouble(),
        };
    }
}

internal sealed record DatasetTask<TNetwork, TLoop>(string Name, DeepMeasure Measure, Func<DeepData, DeepExample> Draw)
    : DeepTask(Name, Measure, Draw)
    where TNetwork : DeepNetwork, new()
{
    public override Job Job => Job.Train<TLoop>();

    public override DeepNetwork CreateNetwork() => new TNetwork();

    public override Tensor Predict(FederatedModel model, DeepExample[] examples)
    {
        using TNetwork network = model.ToModule<TNetwork>();
        return network.call(DeepExample.Stack(examples).Inputs);
    }

    protected override Site CreateSite(string name, DeepExample[] examples)
    {
        (Tensor inputs, Tensor targets) = DeepExample.Stack(examples);
        return Site.FromDataset(name, utils.data.TensorDataset(inputs, targets));
    }
}

/// <summary>Its sites have objects instead of a data set, so FedActors scales the signals.</summary>
internal sealed record SignalTask() : DeepTask("signals", DeepMeasure.Accuracy, data => data.DrawSignal())
{
    public override Job Job => Job.Classify(nameof(Burst.Kind)).WithNetwork<SignalLoop>();

    public override DeepNetwork CreateNetwork() => new SignalCnn();

    public override Tensor Predict(FederatedModel model, DeepExample[] examples)
    {
        long[] kinds = [.. model.WithModule<SignalCnn>().PredictAll(ListRows(examples)).Select(answer => answer.Class![0] - 'a')];
        return nn.functional.one_hot(tensor(kinds), SignalCnn.Classes);
    }

    protected override Site CreateSite(string name, DeepExample[] examples) => Site.From(name, ListRows(examples));

    private static Burst[] ListRows(DeepExample[] examples) =>
        [.. examples.Select(each => new Burst(each.Input, $"{(char)('a' + each.Target[0])}"))];

    private sealed record Burst(float[] Signal, string Kind);
}
