using System.Collections.Immutable;

namespace FedActors.Learning.Models;

/// <summary>The tensors of a model that a run trains, where it does not train all. Only they are in its vectors; the others stay as the first model has them.</summary>
internal sealed class ModelPart
{
    private readonly ModelVector _first;
    private readonly ImmutableArray<(TensorShape Whole, TensorShape Own)> _tensors;

    /// <summary>Chooses tensors.</summary>
    /// <param name="first">The first model, whole; not to be changed any more.</param>
    /// <param name="patterns">Which are trained, as <see cref="TensorPatterns"/> reads them.</param>
    /// <exception cref="ArgumentException">A pattern fits none; the message names those that there are, without its end.</exception>
    public ModelPart(ModelVector first, IReadOnlyList<string> patterns)
    {
        if (TensorPatterns.FlawOf(patterns, first.Shape) is { } flaw)
        {
            throw new ArgumentException(flaw);
        }

        _first = first;
        TensorShape[] trained = [.. TensorPatterns.Choose(patterns, first.Shape)];
        Shape = ModelShape.Pack(trained);
        _tensors = [.. trained.Zip(Shape.Tensors)];
    }

    public ModelShape Shape { get; }

    public ModelVector Whole => _first;

    public ModelVector First()
    {
        var own = new ModelVector(Shape);
        Take(_first.Values, own.Values);
        return own;
    }

    /// <summary>The tensors that are not trained. Sites whose networks differ there would train other models.</summary>
    public ModelRest Rest(TensorRoles? roles = null)
    {
        StoredTensor[] rest = [.. TensorFile.Of(_first).Tensors.Where(tensor => Shape.Find(tensor.Name) is null)];
        return new ModelRest(() => rest, roles) { FrozenDigests = rest.Take(1).Select(_ => new TensorFile(rest).Digest()) };
    }

    /// <summary>A model with its trained part and the rest of the first one.</summary>
    /// <param name="part">The trained part; what follows it in the vector is not the model's.</param>
    public ModelVector Join(ReadOnlySpan<float> part)
    {
        ModelVector whole = _first.Copy();
        Put(part, whole.Values);
        return whole;
    }

    /// <summary>Copies the part into a whole vector and leaves the rest of it.</summary>
    public void Put(ReadOnlySpan<float> part, Span<float> whole)
    {
        foreach ((TensorShape there, TensorShape here) in _tensors)
        {
            part.Slice(here.Offset, here.Length).CopyTo(whole[there.Offset..]);
        }
    }

    public void Take(ReadOnlySpan<float> whole, Span<float> part)
    {
        foreach ((TensorShape there, TensorShape here) in _tensors)
        {
            whole.Slice(there.Offset, there.Length).CopyTo(part[here.Offset..]);
        }
    }
}
