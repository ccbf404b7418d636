using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Trains a TorchSharp network on the examples that FedActors sends.</summary>
/// <param name="source">Creates the network.</param>
internal sealed class NetworkTrainer(NetworkSource source) : ITrainerProgram
{
    private readonly Dictionary<int, Examples> _sets = [];
    private TrainerMessage.Start? _start;
    private Network? _network;
    private NetworkTensors? _tensors;

    private Network Network => _network ?? throw new InvalidOperationException(
        "The trainer must receive Start before any other request.");

    public (TrainerMessage.Ready Ready, float[] First) Start(TrainerMessage.Start start)
    {
        random.manual_seed(start.Seed);
        _start = start;
        _network = Fitting(source.Create(start), start);
        _tensors = new NetworkTensors(_network.Module);
        var first = new float[_tensors.Length];
        _tensors.Save(first);
        float[] answer = AnswerOf(_network, start);
        if (start.Classes > 1 && answer.Min() >= 0 && Math.Abs(answer.Sum() - 1) < 1e-4)
        {
            Console.Error.WriteLine(
                "the network's outputs sum to 1, as if a softmax had been applied. The loss applies softmax itself, so return "
                + "the logits instead");
        }

        var ready = new TrainerMessage.Ready
        {
            Protocol = TrainerMessage.Protocol, Software =
                $"TorchSharp {typeof(torch).Assembly.GetName().Version?.ToString(3)} on the CPU", Parameters = _tensors.Shapes,
            ExamplePrivacyFlaw = PrivacyFlaw(),
        };
        return (ready, first);
    }

    public string? TrainOnly(IReadOnlyList<string> trained, float[] first)
    {
        _tensors = Load(first).Only(trained);
        return PrivacyFlaw();
    }

    public void Take(TrainerMessage.Examples about, float[] features, float[] answers) => _sets[about.Set] = new Examples(about, features, answers);

    public TrainerMessage.Trained Train(TrainerMessage.Train task, float[] model, float[] anchor, float[]? correction, Span<float> result, TrainerTurn turn)
    {
        NetworkTensors tensors = Load(model);
        Network.Module.train();
        tensors.KeepRest();

        // Seed the network's own randomness, such as dropout, with the task's random seed.
        random.manual_seed(task.Seed);
        try
        {
            if (task.ExamplePrivacy is not null)
            {
                using var hidden = new PrivateTraining(Network, tensors, _sets[task.Set], task);
                return hidden.Run(result, turn);
            }

            using var training = new LocalSteps(Network, tensors, _sets[task.Set], task, anchor, correction);
            return training.Run(result, turn);
        }
        catch (ExternalException error)
        {
            throw new InvalidOperationException($"libtorch: {FirstLine.Of(error)}");
        }
    }

    public (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(TrainerMessage.Evaluate asked, float[] model)
    {
        Load(model);
        Network.Module.eval();
        return Measurement.Of(Network, _sets[asked.Set], asked.WantsAnswers);
    }

    /// <summary>
    /// Runs the network on one example, so that a size mismatch is reported at startup instead of in every task. Images keep
    /// their shape, unless the network accepts only flat rows.
    /// </summary>
    private static Network Fitting(Network network, TrainerMessage.Start start)
    {
        Network? seeing = PictureShape.Of(start.Picture) is { } picture ? network.Seeing(picture) : null;
        string? flaw = FlawOf(seeing ?? network, start);
        return flaw is null ? seeing ?? network : seeing is not null && FlawOf(network, start) is null ? network : throw new ArgumentException(flaw);
    }

    /// <summary>Returns the network's output for one example whose features are all zero.</summary>
    private static float[] AnswerOf(Network network, TrainerMessage.Start start)
    {
        var one = new Examples(new TrainerMessage.Examples(0, 1, start.Features, start.Classes, start.Targets), new float[start.Features], new float[Math.Max(1, start.Targets)]);
        using IDisposable isMeasured = no_grad();
        using DisposeScope scope = NewDisposeScope();
        network.Module.eval();
        return [.. NetworkTensors.ValuesOf(one.Ask(network, one.Load([0]).Features).contiguous())];
    }

    private static string? FlawOf(Network network, TrainerMessage.Start start)
    {
        try
        {
            AnswerOf(network, start);
            return null;
        }
        catch (ShareableException error)
        {
            return error.Message;
        }
        catch (ExternalException error)
        {
            return $"the network does not accept examples of {start.Features} features as a tensor of shape [rows, "
                + $"{string.Join(", ", start.Picture ?? [start.Features])}]: {FirstLine.Of(error)}";
        }
    }

    private string? PrivacyFlaw() => ClippedGradients.FlawOf(Network, _tensors!, () => FlawOf(Network, _start!));

    private NetworkTensors Load(float[] model)
    {
        NetworkTensors tensors = _tensors!;
        if (model.Length != tensors.Length)
        {
            throw new ShareableException($"received a model with {model.Length} values, but the network expects "
                + $"{tensors.Length}");
        }

        tensors.Load(model);
        return tensors;
    }
}
