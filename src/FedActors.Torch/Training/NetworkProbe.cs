using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>
/// Finds out how a network behaves by running it on a few examples, because a TorchScript file or a user's forward function
/// cannot be inspected. Probing can change the module's tensors, so load a model afterwards.
/// </summary>
internal sealed class NetworkProbe(NetworkTensors tensors, IExamples sample)
{
    // Each example is loaded once, because a user's data set may augment it at random.
    private readonly Tensor?[] _inputs = new Tensor?[4];

    /// <summary>The training batch, which no probe exceeds; 0 for all examples, or if it is unknown.</summary>
    public int BatchSize { get; init; }

    /// <summary>
    /// Adapts a network to the examples, so that a mismatch is reported at startup instead of in every task. Images keep their
    /// shape, unless the network accepts only flat rows.
    /// </summary>
    /// <exception cref="ArgumentException">The network does not accept the examples, or cannot be evaluated.</exception>
    public Network Fit(Network network, TrainerMessage.Start start, Action<string> warn)
    {
        if (network.IsBuiltIn)
        {
            return network;
        }

        network.Module.eval();
        network = start.Classes > 0 ? network.Returning(start.Classes, "classes")
            : start.Targets > 0 ? network.Returning(start.Targets, "values") : network;
        Network shaped = PictureShape.Of(start.Picture) is { } picture ? network.Seeing(picture) : network;
        network = FlawOf(shaped, start) is not { } flaw ? shaped
            : FlawOf(network, start) is null ? network : throw new ArgumentException(flaw);
        CheckMode(network, warn);

        float[] first = OutputOfLimited(network, 0, 0, 0), other = OutputOfLimited(network, 0, 1, 2);
        if (start.Classes > 1 && network.Module is not ICustomLoss && first.Min() >= 0 && Math.Abs(first.Sum() - 1) < 1e-4)
        {
            warn("the network's outputs sum to 1, as if a softmax had been applied. The loss applies softmax itself, so return "
                + "the logits instead");
        }

        bool mixes = first.Zip(other).Any(pair => Math.Abs(pair.First - pair.Second) > (1e-6 * Math.Abs(pair.First)) + 1e-7);
        if (mixes)
        {
            warn("the network's prediction for an example depends on the other examples, so all are evaluated as one batch. "
                + "The usual causes are a missing batch_first, and batch normalisation without running statistics");
        }

        return network with { MixesRows = mixes };
    }

    /// <summary>Returns null if the network does not accept the plain examples, because a user's loop prepares them.</summary>
    public Network? TryFit(Network network, TrainerMessage.Start start)
    {
        try
        {
            return Fit(network, start, warn: _ => { }) is { MixesRows: false } fitted ? fitted : null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The user's forward function can throw anything at an input that it was not written for.
            return null;
        }
    }

    /// <summary>Whether the network can train on two examples but not on one, as with batch normalisation.</summary>
    public bool NeedsTwoRows(Network network)
    {
        if (network.IsBuiltIn)
        {
            return false;
        }

        var model = new float[tensors.Length];
        tensors.Save(model);
        return !Trains(1) && Trains(0, 1);

        bool Trains(params int[] rows)
        {
            tensors.Load(model);
            tensors.BeginTraining();
            try
            {
                // Unlike PyTorch, TorchSharp accepts one row, and stores NaN as its variance.
                OutputOf(network, rows);
                return BufferValues().All(float.IsFinite);
            }
            catch (ExternalException)
            {
                return false;
            }
        }
    }

    /// <summary>Returns the output for the first of two examples, or for one if the network trains on no more.</summary>
    public float[] OutputOfPair(Network network) => OutputOfLimited(network, 0, 1);

    /// <summary>A user's loop may take smaller batches than the run's, so it gets only the two rows that reveal mixing.</summary>
    private float[] OutputOfLimited(Network network, params int[] rows) =>
        OutputOf(network, [.. rows.Take(ScoringBatch.Limit(BatchSize)).Take(network.Loop is null ? rows.Length : 2)]);

    /// <summary>Returns the output for the first example of a batch, with a fixed random seed.</summary>
    public float[] OutputOf(Network network, params int[] rows)
    {
        using IDisposable untracked = no_grad();
        using DisposeScope scope = NewDisposeScope();
        Tensor inputs = DatasetItems.Stack(NamedExamples.Inputs, rows.Select(InputOf));
        random.manual_seed(0);
        return [.. HostMemory.Read(network.Run(inputs)[0])];

        Tensor InputOf(int row) => _inputs[row] ??= sample.Load([row % sample.Count]).Inputs[0].DetachFromDisposeScope();
    }

    private string? FlawOf(Network network, TrainerMessage.Start start)
    {
        try
        {
            // Two batch sizes reveal a size that tracing has fixed.
            OutputOfPair(network);
            OutputOfLimited(network, 0, 1, 2);
            return null;
        }
        catch (ShareableException error)
        {
            return error.Message;
        }
        catch (Exception error) when (error is ExternalException or ArgumentException)
        {
            string examples = start.Features == 0 ? "the examples of its data set" : $"examples of {start.Features} features as "
                + $"a tensor of shape [rows, {InvariantText.Join(", ", start.Picture ?? [start.Features])}]";
            return $"the network does not accept {examples}: {TorchError.Describe(error)}";
        }
    }

    private void CheckMode(Network network, Action<string> warn)
    {
        const string Fix = "Save it with torch.jit.script(model) instead of torch.jit.trace";
        using DisposeScope scope = NewDisposeScope();
        float[] buffers = BufferValues();
        OutputOfLimited(network, 1, 2, 3);
        Tensor next = rand(4, device: network.Device);
        random.manual_seed(0);
        bool isRandom = !next.Equals(rand(4, device: network.Device));
        if (network.TracedOperations.Count > 0 && (isRandom || !buffers.SequenceEqual(BufferValues())))
        {
            throw new ArgumentException($"the network was traced in training mode, so its metrics and predictions would be "
                + $"wrong: {string.Join(" and ", network.TracedOperations)} cannot be switched to evaluation mode. {Fix}");
        }

        if (network.TracedOperations.Any(name => name == "batch_norm" || name.EndsWith("dropout", StringComparison.Ordinal)))
        {
            warn("tracing has fixed the network's mode, so it trains without dropout and without updating the statistics of "
                + $"batch normalisation. {Fix}");
        }
        else if (isRandom)
        {
            warn("the network draws random numbers in evaluation mode, so its metrics and predictions are random too. If it "
                + "calls a dropout function, pass the module's training flag");
        }
    }

    private float[] BufferValues()
    {
        using DisposeScope scope = NewDisposeScope();
        return [.. tensors.Buffers.SelectMany(buffer => HostMemory.Read(buffer).ToArray())];
    }
}
