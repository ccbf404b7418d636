using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch;

/// <summary>
/// A network with the weights of a FedActors model file, on the CPU. It needs <c>fedactors install-trainer</c>, and is not
/// thread-safe.
/// </summary>
public sealed class TrainedNetwork : IDisposable
{
    private readonly Network _network;
    private readonly Schema? _schema;

    private TrainedNetwork(string path, NetworkSource? source, object? settings = null)
        : this(new WeightsFile(Directory.Exists(path) ? Path.Combine(path, "model.safetensors") : path), source, settings)
    {
    }

    internal TrainedNetwork(WeightsFile file, NetworkSource? source, object? settings = null)
    {
        TorchLibrary.Load();
        string path = file.Path;
        ModelCard card = ModelCard.Read(file.Notes, path);
        source ??= card.Architecture is not { } built ? null
            : NetworkSource.Parse(built.Kind == "cnn" ? ["cnn", .. built.Layers ?? ConvolutionalNetwork.Usual] : [built.Kind]);
        _schema = card.Schema;
        TrainerMessage.Start start = (_schema is null ? StartOf(file, card) : NetworkScores.StartOf(_schema)) with
        {
            Settings = NetworkSettings.Merge(card.Settings, settings),
            BatchSize = card.BatchSize,
        };
        var context = new NetworkContext(start);
        _network = source?.Create(start, context, CPU).Following(card.BatchSize) ?? throw new ArgumentException(
            $"{path} does not hold a cnn, resnet18 or lstm. For your own network, use Load<TModule> or LoadScript.");
        if (context.HasReadSettings && card.Settings is null && settings is null)
        {
            Console.Error.WriteLine($"fedactors: warning: {path} does not record model.settings, so the network uses its "
                + "fallback values. If the run set any, pass them to Load.");
        }

        var tensors = new NetworkTensors(Module);
        _network = ColourProbe.Fit(_network, start.Picture);
        if (_schema is { Label.IsAbsent: false } && Module is nn.Module<Tensor, Tensor>)
        {
            _network = new NetworkProbe(tensors, SentExamples.Sample(start)) { BatchSize = card.BatchSize }
                .Fit(_network, start, Console.Error.WriteLine);
        }

        new ModuleState(Module).LoadModel(file);
        Module.eval();
    }

    /// <summary>The TorchSharp module, in evaluation mode.</summary>
    public nn.Module Module => _network.Module;

    /// <summary>The name of each output's class; empty for regression, or if the file has no names.</summary>
    public IReadOnlyList<string> Classes => _schema?.Label.Classes ?? [];

    /// <summary>Loads a built-in network: cnn, resnet18 or lstm.</summary>
    /// <param name="path">A model file, or the directory of a run's results.</param>
    public static TrainedNetwork Load(string path) => new(path, null);

    /// <summary>Loads your own network, with the <c>model.settings</c> that the file records.</summary>
    /// <param name="path">A model file, or the directory of a run's results.</param>
    /// <param name="settings">Further values, as in a site's <c>trainer.settings</c>: <c>new { folder = "scans" }</c>.</param>
    public static TrainedNetwork Load<TModule>(string path, object? settings = null)
        where TModule : nn.Module<Tensor, Tensor> => new(path, NetworkSource.Of(() => typeof(TModule)), settings);

    /// <summary>Loads the trained weights into the TorchScript file that the run started with.</summary>
    public static TrainedNetwork LoadScript(string path, string script) =>
        new(path, NetworkSource.Parse(["torchscript", script]));

    /// <summary>Returns the network's outputs for a batch that is already encoded and scaled.</summary>
    public Tensor Run(Tensor input)
    {
        using IDisposable untracked = no_grad();
        using DisposeScope scope = NewDisposeScope();

        // A caller that knows the module passes three channels itself.
        bool isPrepared = _network.ExpandsGrey && input.shape is [_, 3, _, _];
        return (isPrepared ? ((nn.Module<Tensor, Tensor>)Module).call(input) : _network.Run(input)).MoveToOuterDisposeScope();
    }

    /// <summary>Predicts for an image, a folder of images or a table, as <c>fedactors predict</c> does.</summary>
    /// <exception cref="InvalidOperationException">The model was not trained on a table or on image folders.</exception>
    public IReadOnlyList<NetworkPrediction> Predict(string path)
    {
        var scores = new NetworkScores(
            _schema ?? throw new InvalidOperationException("The model file does not describe its inputs. Pass tensors to Run."),
            Evaluate, _network.MixesRows);
        return [.. NetworkInputs.Open(scores, path).Run().Select(row => new NetworkPrediction(
            row.Kept is [var name] ? name : $"line {row.Line}", row.Class < 0 ? null : Classes[row.Class], row.Scores,
            row.Problem))];
    }

    /// <summary>Frees the module's tensors.</summary>
    public void Dispose() => Module.Dispose();

    /// <inheritdoc cref="NetworkBatches.DivideRows"/>
    internal IEnumerable<int[]> DivideRows(int count) => _network.DivideRows(count);

    /// <summary>Returns each encoded row's class probabilities, or its value in the label's units.</summary>
    internal double[] Score(float[] features, int rows)
    {
        var scores = new double[rows * _schema!.OutputCount];
        new NetworkScores(_schema, Evaluate, _network.MixesRows).Score(features, scores);
        return scores;
    }

    /// <summary>Without a schema, the size of an lstm's alphabet follows from its tensors.</summary>
    /// <summary>Returns a batch of inputs as the module itself takes them.</summary>
    internal Tensor Prepare(Tensor inputs) => _network.ExpandsGrey ? ColourProbe.Expand(inputs) : inputs;

    private static TrainerMessage.Start StartOf(WeightsFile file, ModelCard card) => new()
    {
        Seed = 0,
        Centres = 1,
        Classes = card.Architecture?.Kind == "lstm"
            ? file.Stored.Tensors.Single(each => each.Name == "fc.bias").Dimensions[0] : 0,
    };

    private float[] Evaluate(ExampleSet set)
    {
        var about = new TrainerMessage.Examples(0, set.Count, set.FeatureCount, set.ClassCount, set.TargetCount);
        return Measurement.Of(_network, new SentExamples(about, set.Features.ToArray(), new float[set.Count]), true).Answers;
    }
}

/// <summary>A prediction for one image or row.</summary>
/// <param name="Source">The image's file name, or the row's line.</param>
/// <param name="Class">The most probable class; null for regression, or if there is a problem.</param>
/// <param name="Scores">The probability of each class, or the value in the label's units.</param>
/// <param name="Problem">Why the example could not be scored; null if it was.</param>
public sealed record NetworkPrediction(string Source, string? Class, IReadOnlyList<double> Scores, string? Problem);
