using FedActors.Torch;
using static TorchSharp.torch;

namespace FedActors.TorchJobs;

/// <summary>Scores encoded rows with a TorchSharp network. A user's module may keep state, so calls take turns.</summary>
/// <param name="score">The user's own scores, or null.</param>
internal sealed class TorchScorer(TrainedNetwork network, Schema? schema, Func<Tensor, Tensor>? score) : IFeatureScorer
{
    private readonly Lock _gate = new();

    /// <param name="source">Null for a built-in network.</param>
    public static TrainedNetwork Load(SavedModel model, NetworkSource? source)
    {
        // A constructor draws random weights, which must not disturb a run that trains at the same time.
        using var turn = new TorchTurn(threads: 1);
        try
        {
            return ModelErrors.Translate(() => new TrainedNetwork(model.ReadWeights(), source));
        }
        catch (Exception error) when (error is ArgumentException or ShareableException)
        {
            throw new InvalidModelException(error.Message, error);
        }
    }

    public static FederatedModel Attach(FederatedModel model, TrainedNetwork network, Func<Tensor, Tensor>? score)
    {
        if (score is null && model.Schema?.Label.Name == DataRequest.NoLabel)
        {
            throw new InvalidModelException("The model has no label, so its outputs have no known meaning. Give WithModule a "
                + "function that scores the rows, such as (net, rows) => net.call(rows).");
        }

        var scorer = new TorchScorer(network, model.Schema, score);
        var engine = ModelEngine.ForNetwork(model.Saved.Path, model.Schema, () => scorer);
        return model.WithEngine(score is null ? engine : engine with { Classes = [] });
    }

    public double[] Score(ReadOnlySpan<float> features, int rows)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (score is null)
        {
            return network.Score(features.ToArray(), rows);
        }

        int width = features.Length / rows;
        List<double> scores = [];
        foreach (int[] batch in network.DivideRows(rows))
        {
            scores.AddRange(ScoreBatch(features.Slice(batch[0] * width, batch.Length * width), batch.Length));
        }

        return [.. scores];
    }

    private double[] ScoreBatch(ReadOnlySpan<float> features, int rows)
    {
        using IDisposable untracked = no_grad();
        using var scope = NewDisposeScope();
        long[] shape = schema!.Picture is { } picture ? [rows, picture.Channels, picture.Height, picture.Width] : [rows, -1];
        Tensor scores = score!(network.Prepare(tensor(features.ToArray()).view(shape)));
        if (scores.shape is not [var count, ..] || count != rows)
        {
            throw new InvalidModelException(
                $"The scores of {rows} rows have the shape [{InvariantText.Join(", ", scores.shape)}]; "
                + "expected one or more numbers for each row. Take a mean over dimension 1, not over the whole batch.");
        }

        return scores.to_type(float64).contiguous().data<double>().ToArray();
    }
}

/// <summary><see cref="ModelEngines"/> creates this by its name.</summary>
internal sealed class BuiltInNetworks : INetworkLoader
{
    public IFeatureScorer Load(SavedModel model) =>
        new TorchScorer(TorchScorer.Load(model, source: null), model.Card.Schema, score: null);
}
